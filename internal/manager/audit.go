package manager

import (
	"context"
	"time"

	"github.com/futago/futago/internal/host/beat"
)

const (
	// auditPause lets a burst of requests share one log entry.
	auditPause = 50 * time.Millisecond
	// auditPatience bounds a flush that a reader or a shutdown waits for.
	auditPatience = 500 * time.Millisecond
)

// flushAudit leaves the entries queued if the log cannot take them now.
func (m *Manager) flushAudit(ctx context.Context, timeout time.Duration) {
	ses, err := m.session()
	if err != nil {
		return
	}
	if _, known := ses.raft.Leader(); !known {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := m.trail.Flush(ctx, m.taskEnv().RecordLog(ses.replica), m.now()); err != nil {
		m.log.Debug("audit entries stay queued", "err", err)
	}
}

func (m *Manager) writeAudit(ctx context.Context) {
	for ; ctx.Err() == nil; sleep(ctx, auditPause) {
		m.flushAudit(ctx, proposeTimeout)
		select {
		case <-m.trail.Wake():
		case <-beat.After(time.Second):
		case <-ctx.Done():
		}
	}
}
