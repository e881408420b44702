package manager

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
)

// awaitCurrent waits, for as long as a proposal would, until the replica leads, or has all that its leader has confirmed.
// A dry run does not wait for a leader to be elected.
func awaitCurrent(ctx context.Context, m *Manager, dryRun bool) error {
	ses, err := m.session()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	for ; ctx.Err() == nil; sleep(ctx, 2*time.Millisecond) {
		if halted := ses.halted.Load(); halted != nil && dryRun {
			return nil
		} else if halted != nil {
			return haltedError(halted)
		}
		leader, known := ses.raft.Leader()
		follows := known && leader != ses.raft.Member()
		acts := ses.raft.Acting()
		switch {
		case dryRun && (acts || !known):
			return nil
		case acts && ses.raft.VerifyRead(ctx) == nil: // a deposed leader may not know it yet
			return nil
		case follows && catchUp(ctx, m, ses, leader):
			return nil
		}
		if follows || acts {
			sleep(ctx, serve.ChangePause)
		}
	}
	return futago.Errorf(futago.CodeUnavailable, "no leader accepted the change in time; nothing was changed").
		WithAction("see futago status for what is missing, then repeat")
}
