package httpapi

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

const (
	revokeTokens = "revoke_tokens"
	keepTokens   = "keep_tokens"
	// maxNamedTokens is how many tokens a refusal names.
	maxNamedTokens = 10
)

// tokenChoices are the options that say what becomes of the API tokens of a user who loses access.
func tokenChoices() []*huma.Param {
	return []*huma.Param{
		{Name: revokeTokens, Schema: &huma.Schema{Type: huma.TypeBoolean}, Description: "Also remove the API tokens that the user created."},
		{Name: keepTokens, Schema: &huma.Schema{Type: huma.TypeBoolean}, Description: "Keep the API tokens that the user created."},
	}
}

func removeUser(ctx context.Context, w write) error {
	var own []futago.Token
	readOwn := func(ctx context.Context) (_ resource.Object, err error) {
		own, err = w.ownTokens(ctx)
		return resource.Object{Revision: fmt.Sprint(tokenTargets(own))}, err
	}
	return w.amend(ctx, readOwn, func(ctx context.Context) error {
		if _, err := w.to.Accounts.User(ctx, w.name); err != nil {
			own = nil // the removal reports that
		}
		if err := w.settleTokens(ctx, own); err != nil {
			return err
		}
		return w.to.Accounts.DeleteUser(ctx, w.who, w.name)
	})
}

// settleTokens has the change of a user revoke or keep some tokens, as the request says. One that says neither is refused.
func (w write) settleTokens(ctx context.Context, own []futago.Token) error {
	revoke, keep := flagOf(ctx, revokeTokens), flagOf(ctx, keepTokens)
	if revoke && keep {
		return futago.Errorf(futago.CodeInvalid, "revoke_tokens and keep_tokens exclude each other")
	}
	request := resource.RequestOf(ctx)
	request.RemovedToo = nil // of an earlier attempt
	outcome := "is revoked"
	if request.DryRun {
		outcome = "would be revoked"
	}
	var names []string
	for _, t := range own {
		if !revoke {
			outcome = "stays valid until futago token remove " + t.ID
		}
		names = append(names, t.Name)
		request.Notes = append(request.Notes, fmt.Sprintf("the user's API token %q with the role %s %s", t.Name, t.Role, outcome))
	}
	switch {
	case revoke:
		request.RemovedToo = tokenTargets(own)
	case !keep && len(own) > 0:
		request.Notes = nil
		return inputfact.TokensNeedChoice.Error(futago.CodeInvalid, w.name, strings.Join(names[:min(len(names), maxNamedTokens)], ", "))
	}
	return nil
}

func tokenTargets(tokens []futago.Token) (list []resource.Target) {
	for _, t := range tokens {
		list = append(list, resource.Target{Class: kinds.Tokens.Class, Name: t.ID})
	}
	return list
}

// ownTokens returns the unexpired tokens that the user has created.
func (w write) ownTokens(ctx context.Context) ([]futago.Token, error) {
	all, err := w.to.Accounts.Tokens(ctx)
	return unexpired(tokensOf(w.name, all), w.o.Now()), err
}

func unexpired(tokens []futago.Token, now time.Time) []futago.Token {
	return slices.DeleteFunc(tokens, func(t futago.Token) bool { return !t.ExpiresAt.IsZero() && t.ExpiresAt.Before(now) })
}

// tokensOf returns the tokens that a user has created, also by way of such a token. A token
// records only its creator's name, so those of a namesake count too.
func tokensOf(user string, all []futago.Token) (own []futago.Token) {
	creators := []string{user}
	for i := 0; i < len(creators); i++ {
		for _, t := range all {
			if t.CreatedBy != creators[i] {
				continue
			}
			own = append(own, t)
			if t.Role == futago.RoleAdmin && !slices.Contains(creators, "token "+t.Name) { // only admins create tokens
				creators = append(creators, "token "+t.Name)
			}
		}
	}
	return own
}
