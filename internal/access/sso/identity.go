package sso

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/oauth2"

	"github.com/futago/futago/internal/access"
)

// identity is what the provider says about a user.
type identity struct {
	subject, nonce string
	// user is in lower case, without the provider's name.
	user string
	// groups has only those that give a role.
	groups []string
	// groupsInToken says that the ID token had the claim of groups.
	groupsInToken bool
	// arrived describes the whole claim of groups, for the audit trail.
	arrived string
}

// claims are the members of an ID token or of a UserInfo reply.
type claims map[string]json.RawMessage

// values returns a claim that is a string or a list of strings. A name with dots may be a path.
func (c claims) values(name string) []string {
	raw, found := c[name]
	if !found {
		var nested claims
		first, rest, isPath := strings.Cut(name, ".")
		if !isPath || json.Unmarshal(c[first], &nested) != nil {
			return nil
		}
		return nested.values(rest)
	}
	var list []string
	if json.Unmarshal(raw, &list) == nil {
		return list
	}
	var one string
	if json.Unmarshal(raw, &one) == nil {
		return []string{one}
	}
	return nil
}

// identify verifies the provider's tokens. renewed is the session that they renew, or nil
// at a sign-in. Only a renewal may lack an ID token.
func (c *client) identify(ctx context.Context, t *oauth2.Token, renewed *session) (identity, error) {
	renewed = cmp.Or(renewed, &session{})
	subject := renewed.Subject
	who, said := identity{subject: subject}, claims{}
	raw, _ := t.Extra("id_token").(string)
	if raw != "" || subject == "" {
		token, err := c.verifier.Verify(ctx, raw)
		if err != nil {
			return who, err
		}
		if err := token.Claims(&said); err != nil {
			return who, err
		}
		who.subject, who.nonce = token.Subject, token.Nonce
	}
	party := said.values("azp")
	switch {
	case who.subject == "" || subject != "" && who.subject != subject:
		return who, errors.New("the ID token has no subject, or that of another user")
	case party != nil && !slices.Contains(party, c.ClientID):
		return who, errors.New("the ID token was issued to another client")
	}
	who.groupsInToken = said.values(c.groupsClaim()) != nil
	// A provider omits the claim for a user without groups. Only UserInfo can then still say otherwise.
	lostGroups := raw != "" && renewed.GroupsInToken && !who.groupsInToken
	if said.values(c.userClaim()) == nil || !who.groupsInToken {
		err := c.addUserInfo(ctx, t, who.subject, said)
		if err != nil && lostGroups {
			who.arrived = "the ID token no longer has the claim " + c.groupsClaim()
			return who, nil
		}
		if err != nil {
			return who, err
		}
	}
	names := said.values(c.userClaim())
	switch {
	case len(names) != 1 || !access.ValidUser(names[0]):
		return who, fmt.Errorf("the claim %s is missing, or not a valid user name", c.userClaim())
	case c.userClaim() == "email" && strings.Trim(string(said["email_verified"]), `"`) == "false":
		return who, errors.New("the provider has not verified the mail address")
	}
	who.user = strings.ToLower(names[0])
	groups := said.values(c.groupsClaim())
	who.arrived = fmt.Sprintf("the claim %s has %.100q", c.groupsClaim(), groups[:min(len(groups), 20)])
	if groups == nil && said.values("_claim_names."+c.groupsClaim()) != nil {
		who.arrived = "the provider has left out the claim " + c.groupsClaim() + " (_claim_names), as Entra ID does above 200 groups"
	}
	for _, g := range c.Groups {
		if slices.Contains(groups, g.Name) {
			who.groups = append(who.groups, g.Name)
		}
	}
	return who, nil
}

// addUserInfo adds the claims that a provider keeps out of its ID tokens.
func (c *client) addUserInfo(ctx context.Context, t *oauth2.Token, subject string, said claims) error {
	if c.remote.UserInfoEndpoint() == "" {
		return nil
	}
	info, err := c.remote.UserInfo(c.context(ctx), oauth2.StaticTokenSource(t))
	if err != nil {
		return fmt.Errorf("UserInfo: %w", err)
	}
	if info.Subject != subject {
		return errors.New("UserInfo describes another user")
	}
	signed := maps.Clone(said)
	err = info.Claims(&said)
	maps.Copy(said, signed)
	return err
}
