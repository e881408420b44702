package agent

import (
	"context"
	"time"

	"github.com/futago/futago/agent/internal/changes"
)

// identityInterval is how soon the agent notices that its host was enrolled again.
const identityInterval = 2 * time.Second

// awaitReenrolment returns when the agent's identity has been replaced or has gained addresses, or ctx ends.
func (a *agent) awaitReenrolment(ctx context.Context) {
	enrolledAgain := func() bool { return a.id.Replaced() || a.id.Readdressed() }
	if changes.Await(ctx, changes.File(a.id.Path()), identityInterval, enrolledAgain) {
		a.log.Info("the host was enrolled again; reconnecting with the new identity")
	}
}
