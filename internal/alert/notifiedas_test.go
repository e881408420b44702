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

func TestStatusNamesChannelsThatDiffer(t *testing.T) {
	for want, c := range map[string]struct {
		ops, pager   Priority
		state, cause string // of pager
	}{
		"notified":                                                 {Critical, Critical, StateNotified, ""},
		"notified as warning":                                      {Warning, Warning, StateNotified, ""},
		"notified on ops, failing on pager: 403":                   {Critical, Critical, StateFailing, "403"},
		"notified as warning on pager, notified on ops":            {Critical, Warning, StateNotified, ""},
		"notified as warning on ops, queued on pager":              {Warning, Critical, StateQueued, ""},
		"notified as unknown on pager, notified as warning on ops": {Warning, Unknown, StateNotified, ""},
	} {
		a := Alert{
			Priority: Critical, Notified: []Notified{{Channel: "pager", Priority: c.pager}, {Channel: "ops", Priority: c.ops}},
			Outcomes: []Outcome{{"pager", c.state, c.cause}, {"ops", StateNotified, ""}},
		}
		if got := a.Status(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestStatusSaysWhetherAWithheldAlertWasSent(t *testing.T) {
	sent := []Outcome{{State: StateNotified}}
	for want, a := range map[string]Alert{
		"withheld: silence":                   {Priority: Critical},
		"withheld: silence, notified earlier": {Priority: Critical, Outcomes: sent},
		"resolved after 0s":                   {Priority: OK, Outcomes: sent},
		"resolved after 0s, not notified":     {Priority: OK},
	} {
		a.Withheld = "silence"
		if a.Status() != want {
			t.Errorf("got %q, want %q", a.Status(), want)
		}
	}
}
