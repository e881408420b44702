package httpapi

import (
	"context"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// removeUser removes a user, and reports the API tokens that the user created, or revokes them in the same entry.
func removeUser(ctx context.Context, w write) error {
	revoke := flagOf(ctx, "revoke_tokens")
	request := resource.RequestOf(ctx)
	var own []futago.Token
	readOwn := func(ctx context.Context) (resource.Object, error) {
		all, err := w.to.Accounts.Tokens(ctx)
		own = tokensOf(w.name, all)
		return resource.Object{Revision: fmt.Sprint(tokenTargets(own))}, err
	}
	remove := func(ctx context.Context) error {
		if revoke {
			request.RemovedToo = tokenTargets(own)
		}
		return w.to.Accounts.DeleteUser(ctx, w.who, w.name)
	}
	if err := w.amend(ctx, readOwn, remove); err != nil {
		return err
	}
	for _, t := range own {
		outcome := "stays valid until futago token remove " + t.ID
		if revoke && request.DryRun {
			outcome = "would be revoked"
		} else if revoke {
			outcome = "is revoked"
		}
		request.Notes = append(request.Notes, fmt.Sprintf("the user's API token %q with the role %s %s", t.Name, t.Role, outcome))
	}
	return nil
}

func tokenTargets(tokens []futago.Token) (list []resource.Target) {
	for _, t := range tokens {
		list = append(list, resource.Target{Class: kinds.Tokens.Class, Name: t.ID})
	}
	return list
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
