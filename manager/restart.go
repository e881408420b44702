package manager

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/replica/clusterversion"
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
	if ses.machine.Version(private.Key{}) < clusterversion.V4 {
		s.Cause, s.Detail = futago.CauseSilent, "it restarted"
	}
	if !m.ledBefore.IsZero() {
		s.Detect = futago.Duration(max(0, r.Campaign.Sub(m.ledBefore)))
	}
}
