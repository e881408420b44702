package manager

import (
	"log/slog"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

func TestRecordSwitch_DetectionIsNeverNegative(t *testing.T) {
	m := &Manager{log: slog.New(slog.DiscardHandler), now: time.Now}
	m.reports = newReporter(m)
	const ms = futago.Duration(time.Millisecond)
	for estimate, want := range map[futago.Duration]futago.Duration{-7 * ms: 0, 7 * ms: 7 * ms} {
		m.recordSwitch(futago.Switch{Term: 2, Detect: estimate})
		if got := (<-m.reports.queue).(*command.RecordSwitch).Switch.Detect; got != want {
			t.Errorf("an estimate of %v is recorded as %v, want %v", estimate, got, want)
		}
	}
}
