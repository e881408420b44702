// Package sso signs users in through an OpenID Connect provider, and keeps their sessions.
// See ../DESIGN.md.
package sso

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/trust"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// maxListed bounds each list of a provider.
const maxListed = 100

// Provider is an OpenID Connect provider whose users may sign in.
type Provider struct {
	Name           string          `json:"name" doc:"Its users are called USER@NAME."`
	Issuer         string          `json:"issuer" doc:"The provider's https URL, exactly as in its tokens."`
	CA             string          `json:"ca,omitempty" doc:"PEM. Default: the system's CAs."`
	ClientID       string          `json:"client_id" doc:"Register it with the redirect URI https://HOST:PORT/sign-in/oidc/callback for each address of the console."`
	ClientSecret   resource.Secret `json:"client_secret,omitempty" doc:"Omit it for a public client."`
	Scopes         []string        `json:"oauth_scopes,omitzero" doc:"Besides openid. Default: those of profile, email, groups and offline_access that the provider offers, but no offline_access with Keycloak."`
	UserClaim      string          `json:"user_claim,omitempty" doc:"Default preferred_username. Users must not be able to change it."`
	GroupsClaim    string          `json:"groups_claim,omitempty" doc:"Default groups. Dots select a nested claim, such as realm_access.roles."`
	Groups         []GroupRole     `json:"groups" doc:"The first group that has the user decides the role."`
	Required       bool            `json:"required,omitempty" doc:"Refuse passwords, except those of the emergency users."`
	EmergencyUsers []string        `json:"emergency_users,omitzero" doc:"Local users who may always sign in with a password."`
	AskConsent     bool            `json:"ask_consent,omitzero" doc:"Ask for consent at each sign-in, for a provider that otherwise issues no refresh token."`
	SkipTest       bool            `json:"skip_test,omitempty" doc:"Save it even if the provider does not pass its test."`
}

// GroupRole gives a role to the members of one of the provider's groups.
type GroupRole struct {
	Name string      `json:"name" doc:"A value of the groups claim."`
	Role futago.Role `json:"role"`
}

// Providers declares the kind.
var Providers = resource.Declare(resource.Declaration[Provider]{
	Name: "oidc", Plural: "oidc-providers", Class: access.ClassProvider, Write: futago.RoleAdmin, Limit: 1,
	Doc:      "The OpenID Connect provider for single sign-on. A cluster has at most one.",
	Example:  "name: sso\nissuer: https://login.example.com\nclient_id: futago\nclient_secret: secret\ngroups:\n- {name: ops, role: operator}",
	Validate: (*Provider).validate,
	Check: func(ctx context.Context, r record.Reader, _, next *Provider) error {
		if next == nil {
			return nil
		}
		return access.CheckRealm(ctx, r, next.Name, access.ClassDirectory)
	},
	References: func(p *Provider) (refs []resource.Ref) {
		for _, g := range p.Groups {
			refs = append(refs, access.RoleRefs("groups", g.Role)...)
		}
		return append(refs, resource.Each(resource.Ref{Field: "emergency_users", Class: access.ClassUser}, &p.EmergencyUsers)...)
	},
	Columns: []string{"issuer", "required"},
	Row:     func(p *Provider) []string { return []string{p.Issuer, strconv.FormatBool(p.Required)} },
})

func (p *Provider) validate() error {
	issuer, err := url.Parse(p.Issuer)
	validIssuer := err == nil && issuer.Scheme == "https" && issuer.Hostname() != "" && issuer.User == nil && !strings.ContainsAny(p.Issuer, "?#")
	switch {
	case strings.Contains(p.Name, "@"):
		return errors.New("name: must not contain @")
	case !validIssuer:
		return errors.New("issuer: use https://HOST[:PORT][/PATH]")
	case p.ClientID == "":
		return errors.New("client_id: is required")
	case len(p.Groups) < 1 || len(p.Groups) > maxListed:
		return fmt.Errorf("groups: list 1 to %d groups", maxListed)
	case len(p.Scopes) > maxListed || slices.Contains(p.Scopes, ""):
		return fmt.Errorf("oauth_scopes: list at most %d names", maxListed)
	case len(p.EmergencyUsers) > maxListed || slices.Contains(p.EmergencyUsers, ""):
		return fmt.Errorf("emergency_users: list at most %d names", maxListed)
	case p.Required && len(p.EmergencyUsers) == 0:
		return errors.New("emergency_users: name a local user, who can sign in while the provider is down")
	}
	for i, g := range p.Groups {
		if g.Name == "" || g.Role == "" {
			return fmt.Errorf("groups[%d]: needs a name and a role", i)
		}
	}
	if err := trust.Check(p.CA); err != nil {
		return fmt.Errorf("ca: %w", err)
	}
	return nil
}

// AllowsPassword reports whether a user may sign in with a password. p may be nil.
func (p *Provider) AllowsPassword(user string) bool {
	return p == nil || !p.Required || slices.Contains(p.EmergencyUsers, user)
}

// roleOf returns "" for a user who is in none of the groups.
func (p *Provider) roleOf(groups []string) futago.Role {
	for _, g := range p.Groups {
		if slices.Contains(groups, g.Name) {
			return g.Role
		}
	}
	return ""
}

func (p *Provider) userClaim() string   { return cmp.Or(p.UserClaim, "preferred_username") }
func (p *Provider) groupsClaim() string { return cmp.Or(p.GroupsClaim, "groups") }

// fingerprint covers the settings that give a session's user and groups their meaning.
func (p *Provider) fingerprint() string {
	return resource.Revision(fmt.Appendf(nil, "%q", []string{p.Name, p.Issuer, p.ClientID, p.userClaim(), p.groupsClaim()}))
}
