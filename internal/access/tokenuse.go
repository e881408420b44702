package access

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// TokenUse says that an API token with an end date is in use. It is stored by the token's ID.
type TokenUse struct {
	// Accepted is a time on the last day on which a request had it.
	Accepted time.Time `json:"accepted,omitzero"`
	// Refused is when a request first had it after its end.
	Refused time.Time `json:"refused,omitzero"`
}

// TokenUses is written in TokenSequence.
const (
	TokenUses     record.Class[TokenUse] = "token use"
	TokenSequence string                 = "token uses"
)

// NoteToken adds a request with a token to a batch, if it is news.
func NoteToken(ctx context.Context, r record.Reader, b *record.Batch, t futago.Token, now time.Time) error {
	use, _, err := TokenUses.Get(ctx, r, t.ID)
	expired := !now.Before(t.ExpiresAt)
	switch {
	case err != nil:
		return err
	case expired && use.Refused.IsZero():
		use.Refused = now.UTC()
	case !expired && now.Sub(use.Accepted) > 24*time.Hour:
		use.Accepted = now.UTC()
	default:
		return nil
	}
	return TokenUses.Put(b, t.ID, use)
}

// TokenCaller is the name of the caller that sends a token.
func TokenCaller(t futago.Token) string { return "token " + t.Name }
