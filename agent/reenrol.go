package agent

import (
	"context"
	"time"

	"github.com/futago/futago/internal/private"
)

// identityInterval is how often the agent checks whether its host was enrolled again.
const identityInterval = 2 * time.Second

// awaitReenrolment returns when the agent's identity has been replaced or has gained addresses, or ctx ends.
func (a *agent) awaitReenrolment(ctx context.Context) {
	for !a.id.Replaced(private.Key{}) && !a.id.Readdressed(private.Key{}) {
		select {
		case <-ctx.Done():
			return
		case <-time.After(identityInterval):
		}
	}
	a.log.Info("the host was enrolled again; reconnecting with the new identity")
}
