package alert_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
)

func TestServiceDependency(t *testing.T) {
	w := newWorld(t, `
routes: [{name: r, channels: [ops], group_wait: 0s}]
dependencies:
- {name: host, on: [a, b], parents: [a, b], alerts: [ping]}
- {name: db, on: [a, b], parents: [a, b], alerts: [db-login], only: ["db-*"]}
- {name: reverse, on: [b], parents: [b], alerts: [db-size], only: ["db-*"]}`)
	for _, s := range [][2]string{
		{"a:db-size=warning a:db-login=critical a:disk=warning", "db-login disk"},
		{"a:db-login=ok a:db-size=ok", "db-login"},
		{"a:db-size=warning", "db-size"},
		{"a=critical a:db-login=critical", "ping"},
		{"b:db-login=critical b:db-size=critical", "db-login db-size"},
	} {
		var got []string
		w.reply = func(d alert.Delivery) alert.Attempt {
			for _, n := range d.Alerts {
				got = append(got, n.Name)
			}
			return alert.Attempt{}
		}
		w.step(s[0])
		if w.step("1h"); strings.Join(slices.Sorted(slices.Values(got)), " ") != s[1] {
			t.Errorf("%s: sent %q, want %s", s[0], got, s[1])
		}
	}
}

func TestRouteSince(t *testing.T) {
	w := newWorld(t, `routes: [{name: r, channels: [ops], group_wait: 0s, since: "2027-01-04T09:00:00Z"}]`)
	for _, s := range []struct {
		words string
		sent  bool
	}{
		{"a=critical b=warning gw=critical", false},
		{"2h a=critical", false},
		{"a=ok", false},
		{"b=critical", true},
		{"b=ok", true},
		{"gw=again", true},
		{"gw2=critical", true},
	} {
		if got := w.step(s.words); (got != "") != s.sent {
			t.Errorf("%s: sent %q", s.words, got)
		}
	}
}
