package alert

import "testing"

func TestStatusNamesAnOutdatedNotification(t *testing.T) {
	for p, want := range map[Priority]string{Warning: "notified", Critical: "notified as warning"} {
		a := Alert{Priority: p, Notified: []Notified{{Priority: Warning}}, Outcomes: []Outcome{{State: StateNotified}}}
		if got := a.Status(); got != want {
			t.Errorf("%s: got %q", p, got)
		}
	}
}
