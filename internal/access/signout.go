package access

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
)

// SignOut is a password's session that was ended early. Such sessions are signed, and not stored,
// so it is kept until the session would have expired.
type SignOut struct {
	// Session is the session's signature.
	Session string    `json:"session"`
	User    string    `json:"user"`
	Expires time.Time `json:"expires"`
}

const (
	signOuts record.Class[SignOut] = "sign-out"
	// SignOutSequence orders the writes of sign-outs.
	SignOutSequence = "sign-outs"
	// maxUserSignOuts is how many unexpired sign-outs one user can have.
	maxUserSignOuts = 1000
)

// IsSignedOut reports whether the session with a signature was ended.
func IsSignedOut(ctx context.Context, r record.Reader, session string) (bool, error) {
	_, found, err := signOuts.Get(ctx, r, session)
	return found, err
}

// Put adds the sign-out to a batch, and removes those that have expired.
func (s SignOut) Put(ctx context.Context, r record.Reader, b *record.Batch, now time.Time) error {
	all, err := signOuts.Scan(ctx, r, record.Range{})
	if err != nil {
		return err
	}
	ofUser := 0
	for _, old := range all {
		switch {
		case old.Expires.Before(now) && len(b.Writes) < maxUserSignOuts:
			signOuts.Delete(b, old.Session)
		case old.User == s.User:
			ofUser++
		}
	}
	if ofUser >= maxUserSignOuts {
		return futago.Errorf(futago.CodeConflict, "%s has signed out %d times in 12 hours", s.User, ofUser).
			WithAction("change the password, which ends every session")
	}
	b.Require(clusterversion.V9)
	return signOuts.Put(b, s.Session, s)
}
