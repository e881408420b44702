package httpapi

import (
	"cmp"
	"context"
	"crypto/sha256"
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
		{Name: revokeTokens, Schema: &huma.Schema{Type: huma.TypeBoolean}, Description: "Also remove the API and enrolment tokens that the user created."},
		{Name: keepTokens, Schema: &huma.Schema{Type: huma.TypeBoolean}, Description: "Keep the API and enrolment tokens that the user created."},
	}
}

// issued is what a user has created, and what still gives access.
type issued struct {
	api       []futago.Token
	enrolment []string // IDs
}

func removeUser(ctx context.Context, w write) error {
	var own issued
	readOwn := func(ctx context.Context) (_ resource.Object, err error) {
		own, err = w.ownTokens(ctx)
		return resource.Object{Revision: fmt.Sprint(tokenTargets(own.api))}, err
	}
	err := w.amend(ctx, readOwn, func(ctx context.Context) error {
		if _, err := w.to.Accounts.User(ctx, w.name); err != nil {
			own = issued{} // the removal reports that
		}
		if err := w.settleTokens(ctx, own); err != nil {
			return err
		}
		return w.to.Accounts.DeleteUser(ctx, w.who, w.name)
	})
	if err != nil {
		return err
	}
	return w.revokeEnrolment(ctx, own)
}

// revokeEnrolment revokes a user's enrolment tokens after the user's change, if the request asks for that.
func (w write) revokeEnrolment(ctx context.Context, own issued) error {
	if !flagOf(ctx, revokeTokens) || w.who.Request.DryRun {
		return nil
	}
	for _, id := range own.enrolment {
		who := w.who // each revocation is a proposal of its own
		sum := sha256.Sum256(append(who.Proposal[:], id...))
		copy(who.Proposal[:], sum[:])
		if err := w.to.Agents.RevokeEnrolmentToken(ctx, who, id); err != nil {
			return fmt.Errorf("the user is changed, but enrolment token %s is still valid: %w", id, err)
		}
	}
	return nil
}

// settleTokens has the change of a user revoke or keep some tokens, as the request says. One that says neither is refused.
func (w write) settleTokens(ctx context.Context, own issued) error {
	revoke, keep := flagOf(ctx, revokeTokens), flagOf(ctx, keepTokens)
	if revoke && keep {
		return futago.Errorf(futago.CodeInvalid, "revoke_tokens and keep_tokens exclude each other")
	}
	request := w.who.Request
	request.RemovedToo = nil // of an earlier attempt
	outcome := "is revoked"
	if request.DryRun {
		outcome = "would be revoked"
	}
	var names []string
	for _, t := range own.api {
		if !revoke {
			outcome = "stays valid until futago token remove " + t.ID
		}
		names = append(names, t.Name)
		request.Notes = append(request.Notes, fmt.Sprintf("the user's API token %q with the role %s %s", t.Name, t.Role, outcome))
	}
	names = append(names, own.enrolment...)
	switch {
	case revoke:
		request.RemovedToo = tokenTargets(own.api)
	case !keep && len(names) > 0:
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
func (w write) ownTokens(ctx context.Context) (issued, error) {
	all, errAPI := w.to.Accounts.Tokens(ctx)
	created, creators := tokensOf(w.name, all)
	own := issued{api: unexpired(created, w.o.Now())}
	forAgents, err := w.to.Agents.EnrolmentTokens(ctx)
	for _, t := range forAgents {
		if slices.Contains(creators, t.CreatedBy) && t.Used < t.Agents {
			own.enrolment = append(own.enrolment, t.ID)
		}
	}
	return own, cmp.Or(errAPI, err)
}

func unexpired(tokens []futago.Token, now time.Time) []futago.Token {
	return slices.DeleteFunc(tokens, func(t futago.Token) bool { return !t.ExpiresAt.IsZero() && t.ExpiresAt.Before(now) })
}

// tokensOf returns the tokens that a user has created, also by way of such a token, and the names of those creators.
// A token records only its creator's name, so those of a namesake count too.
func tokensOf(user string, all []futago.Token) (own []futago.Token, creators []string) {
	creators = []string{user}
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
	return own, creators
}
