package monitors_test

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimTestOfANodeWithoutAgent(t *testing.T) {
	const mismatch = "agent x is connected, but does not match node r1"
	tasktest.Run(t, func(s *tasktest.Sim) {
		b, m := newBranch(s, "r2"), monitoringtest.Parse(t, "cpu: {}")
		m.On = "r1"
		for _, c := range []struct {
			presence monitoring.Presence
			want     string
			after    time.Duration
		}{
			{monitoring.Presence{Expected: true, Mismatch: mismatch}, "no agent serves the node: " + mismatch, 0},
			{monitoring.Presence{Mismatch: mismatch}, "no agent serves the node: " + mismatch, 0},
			{monitoring.Presence{Expected: true}, "no agent is connected; see futago agents", 13 * time.Second},
			{monitoring.Presence{Connected: true, Capable: true}, "the agent did not reply in time; see futago agents", 13 * time.Second},
		} {
			b.change("r1", func(a *simAgent) { a.cut, a.absence = true, c.presence })
			engine, start := s.Leader().Monitors, time.Now()
			list, err := engine.Test(s.Context(), m)
			s.Must(err)
			if got, took := list[0].Items[0].Message, time.Since(start).Round(time.Second); got != c.want || took != c.after {
				s.Errorf("%+v: got %q after %s", c.presence, got, took)
			}
		}
		slow := monitoringtest.Parse(t, "cpu: {}, timeout: 30s")
		slow.On = m.On
		list, err := s.Leader().Monitors.Test(s.Context(), slow)
		s.Must(err)
		if !strings.Contains(list[0].Items[0].Message, "a test allows only 10s") {
			s.Errorf("a longer timeout: %+v", list)
		}
	})
}
