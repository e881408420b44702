package httpapi

import (
	"context"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

// awaitEqual lets requests with the same name and password pass one at a time, so that the first
// one's check serves the others. A request that has waited too long takes its own turn.
func (a *authenticator) awaitEqual(ctx context.Context, sum [32]byte) (done func()) {
	ctx, cancel := context.WithTimeout(ctx, hashTimeout)
	defer cancel()
	for ctx.Err() == nil && !a.recall(sum) {
		a.mu.Lock()
		finished, busy := a.checking[sum]
		if !busy {
			finished = make(chan struct{})
			a.checking[sum] = finished
		}
		a.mu.Unlock()
		if !busy {
			return func() {
				a.mu.Lock()
				defer a.mu.Unlock()
				delete(a.checking, sum)
				close(finished)
			}
		}
		select {
		case <-finished:
		case <-ctx.Done():
		}
	}
	return func() {}
}

// checkEnd records the use of a token that has an end date, and refuses it after that.
func (a *authenticator) checkEnd(ctx context.Context, t futago.Token) error {
	if t.ExpiresAt.IsZero() {
		return nil
	}
	a.o.Services.Accounts.NoteToken(ctx, t)
	if a.o.Now().Before(t.ExpiresAt) {
		return nil
	}
	draftOf(ctx).Who = access.TokenCaller(t)
	return alertfact.TokenExpired.Error(futago.CodeUnauthorized, t.Name, t.ID, t.ExpiresAt.UTC().Format(time.RFC3339))
}
