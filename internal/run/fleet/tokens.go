package fleet

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base32"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Limits of enrolment tokens.
const (
	MaxTokenLife = 5 * 365 * 24 * time.Hour
	maxTokens    = 5000
)

// Tokens has the enrolment tokens that are valid. Revoking one deletes it.
const Tokens record.Class[futago.AgentToken] = "enrolment token"

// storedIDLength tells stored tokens from those of cluster version 2, which are only signed.
const storedIDLength = 12

// Stored reports whether a token is valid only while it is in [Tokens].
func Stored(t futago.AgentToken) bool { return len(t.ID) == storedIDLength }

// NewTokenID returns the ID of a token that will be stored.
func NewTokenID() string { return strings.ToLower(rand.Text()[:storedIDLength]) }

// TokenIDOf is NewTokenID for a request that can be repeated. It takes 8 or more random bytes.
func TokenIDOf(random []byte) string {
	return strings.ToLower(base32.StdEncoding.EncodeToString(random)[:storedIDLength])
}

// AddToken stores a token, and deletes some that expired before a time.
func AddToken(ctx context.Context, r record.Reader, b *record.Batch, t futago.AgentToken, expiry time.Time) error {
	all, err := Tokens.Scan(ctx, r, record.Range{})
	for _, old := range all {
		if old.ExpiresAt.Before(expiry) && len(b.Writes) < 100 {
			Tokens.Delete(b, old.ID)
		}
	}
	if len(all)-len(b.Writes) >= maxTokens {
		return futago.Errorf(futago.CodeInvalid, "%d enrolment tokens have not expired, which is the limit", maxTokens).WithAction("revoke some, or use one for many hosts (--agents)")
	}
	return cmp.Or(err, Tokens.Put(b, t.ID, t))
}

// EnrolmentToken is a token without its secret.
type EnrolmentToken struct {
	futago.AgentToken
	Used int `json:"used" doc:"Number of agents that have enrolled with it."`
}

// ListTokens returns those that have not expired.
func ListTokens(ctx context.Context, r record.Reader, now time.Time) ([]EnrolmentToken, error) {
	const uses record.Class[futago.AgentToken] = "agent token" // apply counts them in Agents
	all, err := Tokens.Scan(ctx, r, record.Range{})
	list := []EnrolmentToken{}
	for _, t := range all {
		if use, _, failed := uses.Get(ctx, r, t.ID); t.ExpiresAt.After(now) {
			list, err = append(list, EnrolmentToken{t, use.Agents}), cmp.Or(err, failed)
		}
	}
	return list, err
}
