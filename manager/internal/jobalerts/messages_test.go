package jobalerts

import "testing"

func TestEarlierFailureNamesItsSession(t *testing.T) {
	u := unitFailures{Failures: []failure{{Job: "a", Session: "s1", Day: "2027-01-07"}, {Job: "a", Session: "s2", Day: "2027-01-05"}}}
	if got, want := u.earlier("s2"), earlierText+"a (last in session s1 of 2027-01-07)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
