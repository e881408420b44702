package manager

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm"
)

// ledFile is an empty file, whose modification time is when this manager last led.
const ledFile = "led"

// lastLed returns the zero time if the manager has never led.
func lastLed(path string) time.Time {
	info, err := os.Stat(path)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// stampLeadership keeps ledFile current until ctx ends, so that a later process can tell how long nobody led.
func stampLeadership(ctx context.Context, m *Manager) {
	path := m.dir.Path(ledFile)
	for ; ctx.Err() == nil; nextBeat(ctx, time.Second) {
		if !m.acting() {
			continue
		}
		err := os.Chtimes(path, time.Time{}, time.Now())
		if errors.Is(err, fs.ErrNotExist) {
			err = os.WriteFile(path, nil, 0o600)
		}
		if err != nil {
			m.log.Debug("cannot note that this manager leads", "err", err)
		}
	}
}

// explainRestart describes the outage of a manager that led before its controller started, while the other is away.
func explainRestart(m *Manager, ses *session, s *futago.Switch, r raftfsm.Reign) {
	s.From, s.Cause = s.To, futago.CauseRestarted
	if !m.ledBefore.IsZero() {
		s.Detect = futago.Duration(max(0, r.Campaign.Sub(m.ledBefore)))
	}
}

// runningFile is an empty file that exists from a manager's start until it is shut down in order.
const runningFile = "running"

// markRunning creates runningFile, and reports whether an earlier process has left it behind.
func markRunning(m *Manager) (wasLost bool) {
	path := m.dir.Path(runningFile)
	_, err := os.Stat(path)
	wasLost = err == nil
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		m.log.Warn("cannot note that this manager runs", "err", err)
	}
	return wasLost
}

func markShutDown(m *Manager) {
	if err := os.Remove(m.dir.Path(runningFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		m.log.Warn("cannot note that this manager was shut down", "err", err)
	}
}

// explainLossOfAll describes an outage in which no manager ran, and which this one did not begin with a shutdown.
func explainLossOfAll(m *Manager, ses *session, s *futago.Switch, r raftfsm.Reign, lastLeader futago.MemberID) {
	if lastLeader == m.node.Member {
		explainRestart(m, ses, s, r)
	} else {
		s.From, s.Cause = lastLeader, futago.CauseSilent
	}
	s.Detail = "no manager was running, and this one had not been shut down"
}
