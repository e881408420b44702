package alert_test

import (
	"slices"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/replica/record"
)

func (w *world) event(id uint64, text string) {
	subject := alert.Subject{Source: alert.FromRule, Name: "errors", Node: "a"}
	w.Accept(w.now, alert.Input{Signals: []alert.Signal{{Subject: subject, Priority: alert.Critical, Message: text, Event: id}}})
}

func (w *world) statusOf(name string) string {
	alerts := must(alert.Live.Scan(w.t.Context(), &w.log, record.Range{}))
	a := must(alert.Explain(w.t.Context(), &w.log, alerts[slices.IndexFunc(alerts, func(a alert.Alert) bool { return a.Name == name })].ID))
	return a.Status()
}

func TestEventShowsThatItsNodeIsUp(t *testing.T) {
	w := newWorld(t, `
routes: [{name: r, channels: [ops], group_wait: 30s}]
dependencies: [{name: host, on: [a], parents: [a], alerts: [ping]}]`)
	w.event(1, "last words")
	w.step("1s")
	w.step("a=critical")
	w.step("5m")
	if got := w.statusOf("errors"); got != "withheld: dependency host: a is down" {
		t.Errorf("before the cause: got %q", got)
	}
	w.event(2, "I/O error")
	w.step("5m")
	w.failover()
	w.step("5m")
	if got := w.statusOf("errors"); got != "notified" {
		t.Errorf("after the cause: got %q", got)
	}
}

func TestUnsentTextIsNotShownAsNotified(t *testing.T) {
	w := newWorld(t, `routes: [{name: r, channels: [ops], group_wait: 0s}]`)
	for i, c := range [][2]string{{"no servers", "notified"}, {"no servers", "notified"}, {"EXT4-fs error", "notified earlier"}} {
		w.event(uint64(i+1), c[0])
		w.step("1m")
		if got := w.statusOf("errors"); got != c[1] {
			t.Errorf("%s: got %q, want %s", c[0], got, c[1])
		}
	}
}
