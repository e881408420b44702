package httpapi

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/resource"
)

// removeUser removes a user, and reports or revokes the API tokens that the user created.
func removeUser(ctx context.Context, w write) error {
	revoke, _ := strconv.ParseBool(optionOf(ctx)) // false without the option
	if err := w.to.DeleteUser(ctx, w.who, w.name); err != nil {
		return err
	}
	tokens, err := w.to.Tokens(ctx)
	if err != nil {
		return futago.Errorf(futago.CodeUnknown, "the user was removed, but the API tokens could not be read").Wrap(err)
	}
	request := resource.RequestOf(ctx)
	request.Precondition = nil // it was the user's
	for _, t := range tokensOf(w.name, tokens) {
		outcome := "stays valid until futago token remove " + t.ID
		switch {
		case revoke && request.DryRun:
			outcome = "would be revoked"
		case revoke:
			outcome = "is revoked"
			part, sum := w.who, sha256.Sum256(append(w.who.Proposal[:], t.ID...))
			copy(part.Proposal[:], sum[:])
			if err := w.to.DeleteToken(ctx, part, t.ID); err != nil {
				return futago.Errorf(futago.CodeUnknown, "the user was removed, but API token %s may still be valid", t.ID).Wrap(err)
			}
		}
		request.Notes = append(request.Notes, fmt.Sprintf("the user's API token %q with the role %s %s", t.Name, t.Role, outcome))
	}
	return nil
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
