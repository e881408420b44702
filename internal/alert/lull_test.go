package alert_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
)

func TestEventAfterALullIsSentAgain(t *testing.T) {
	w := newWorld(t, atOnce)
	for _, c := range []struct{ before, want string }{
		{"", "ops:a=warning"},
		{"acknowledge 59m", ""},
		{"59m", ""},
		{"1h", "ops:a=warning"},
	} {
		w.step(c.before)
		subject := alert.Subject{Source: alert.FromRule, Name: "io-error", Node: "a"}
		w.Accept(w.now, alert.Input{Signals: []alert.Signal{{Subject: subject, Priority: alert.Warning, Event: 1, AgainAfter: time.Hour}}})
		if got := w.step(""); got != c.want {
			t.Fatalf("after %q: sent %q", c.before, got)
		}
		w.failover()
	}
	if a, err := alert.Get(t.Context(), &w.log, 1); err != nil || a.Ack != nil {
		t.Errorf("got the acknowledgement %+v, %v", a.Ack, err)
	}
}
