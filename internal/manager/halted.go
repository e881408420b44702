package manager

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/applyfault"
)

// skipInterval is how often a halted member checks for a decision to skip its entry.
const skipInterval = 250 * time.Millisecond

// serveHalted closes Raft after a panic in apply and keeps the database open for reads. It
// returns when an operator has chosen, on any member, to skip the entry.
func (m *Manager) serveHalted(ctx context.Context, s *session, p *applyfault.PanicError) {
	s.halted.Store(p)
	m.setStopped(futago.CodeInternal, haltedError(p))
	if err := s.raft.Close(); err != nil { //nolint:contextcheck // closing has its own timeout
		m.log.Warn("cannot close Raft", "err", err)
	}
	m.absent(ctx, func(ctx context.Context) {
		for ctx.Err() == nil && !m.adoptSkip(ctx, p.Entry) {
			sleep(ctx, skipInterval)
		}
	})
}

func haltedError(p *applyfault.PanicError) error {
	return futago.Errorf(futago.CodeUnavailable, "this manager is read-only because %v", p).WithAction("run futago recover on its host")
}

// adoptSkip reports whether any member skips the entry, and stores that decision here.
func (m *Manager) adoptSkip(ctx context.Context, e applyfault.Entry) bool {
	for _, a := range m.askAll(ctx, nil) {
		if slices.Contains(a.local.Skipped, e) {
			err := applyfault.Skip(m.dir.Path(), e)
			if err != nil {
				m.log.Error("cannot store the decision to skip an entry", "index", e.Index, "err", err)
			}
			return err == nil
		}
	}
	return false
}

// faultStatus reports the entries at which this member has halted. s may be nil.
func (m *Manager) faultStatus(s *session) (st applyfault.Status) {
	if s == nil {
		return st
	}
	st.Halted, st.Skipped = s.halted.Load(), s.skipped
	if st.Halted != nil {
		st.Skipped, _ = applyfault.Skipped(m.dir.Path()) // recover reports an unreadable file
	}
	return st
}

// replicating returns the replica if its Raft member runs, otherwise nil. s may be nil.
func (s *session) replicating() *session {
	if s == nil || s.halted.Load() != nil {
		return nil
	}
	return s
}
