package manager

import (
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// The time until the floating addresses were taken belongs to the switch, whether it is
// told before the switch is explained or after; what comes later does not.
func TestReigns_AddressTaken(t *testing.T) {
	m := &Manager{log: slog.New(slog.DiscardHandler), now: time.Now}
	m.reports = newReporter(m)
	acting := time.Now().Add(-time.Second)
	at := controllerlink.Now().Before(900 * time.Millisecond) // 100 ms later
	explained := func(term uint64) futago.Switch {
		m.reigns.mu.Lock()
		defer m.reigns.mu.Unlock()
		m.reigns.taken, m.reigns.acting = futago.Switch{Term: term}, acting
		return m.reigns.record()
	}
	near := func(d futago.Duration) bool { return d.D() > 90*time.Millisecond && d.D() < 110*time.Millisecond }

	m.addressTaken(controllerlink.Taken{Term: 3, At: at})
	if n := len(m.reports.queue); n != 0 {
		t.Errorf("%d records of a switch that is not explained", n)
	}
	if s := explained(3); !near(s.Address) {
		t.Errorf("told before: %s", s)
	}
	m.addressTaken(controllerlink.Taken{Term: 3, At: controllerlink.Now()}) // lost, and taken again
	if n := len(m.reports.queue); n != 0 {
		t.Error("the switch is recorded once more")
	}
	if s := explained(4); s.Address != 0 {
		t.Errorf("not told: %s", s)
	}
	m.addressTaken(controllerlink.Taken{Term: 4, At: at})
	if n := len(m.reports.queue); n != 1 || !near(m.reigns.taken.Address) {
		t.Errorf("told after: %d records, %s", n, m.reigns.taken)
	}
}

// A process that dies twice in a row explains the switch by its first death.
func TestReigns_Stand(t *testing.T) {
	var g reigns
	first := controllerlink.Campaign{Term: 2, Leader: futago.MemberA, Cause: futago.CauseDied}
	if err := g.stand(first, func() error { return nil }); err != nil {
		t.Fatal(err)
	}
	again := controllerlink.Campaign{Leader: futago.MemberA, Cause: futago.CauseHung}
	if err := g.stand(again, func() error { return errors.New("a candidate already") }); err == nil || g.campaign != first {
		t.Errorf("%v, and the switch would be explained by %+v", err, g.campaign)
	}
}
