package alert_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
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
		{"b:db-login=critical b:db-size=critical", "db-login"},
	} {
		var got []string
		w.reply = func(d alert.Delivery) alert.Attempt {
			for _, n := range d.Alerts {
				got = append(got, n.Name)
			}
			return alert.Attempt{}
		}
		w.step(s[0])
		w.step("1h")
		if strings.Join(slices.Sorted(slices.Values(got)), " ") != s[1] {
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

func TestMeasuredAlertLosesItsData(t *testing.T) {
	w := newWorld(t, atOnce+"dependencies: [{name: d, on: a, parents: a, alerts: ping, only: size}]")
	s := alert.Signal{Source: alert.FromMonitor, Name: "size", Node: "a", Priority: alert.Warning, Exceeded: []string{"bytes"}}
	for _, s.NoData = range []bool{false, true, false} {
		w.Accept(w.now, alert.Input{Signals: []alert.Signal{s}})
		w.step("a=critical")
		if must(alert.Get(t.Context(), &w.log, 1)).Blocked != s.NoData {
			t.Errorf("no data is %t, but blocked is not", s.NoData)
		}
	}
}

func TestHideParents(t *testing.T) {
	w := newWorld(t, atOnce+"dependencies: [{name: behind-gw, on: a, parents: gw}]")
	w.step("a=critical gw=critical")
	for _, sees := range []futago.FacilityID{"gw", "a"} {
		a := must(alert.Get(t.Context(), &w.log, 1))
		a.HideParents(func(id futago.FacilityID) bool { return id == sees })
		if a.Withheld == "" || strings.Contains(fmt.Sprint(a), "gw") != (sees == "gw") {
			t.Errorf("with %s: %+v", sees, a)
		}
	}
}

func TestEndOfANotifiedAlertIsNotShownAsWithheld(t *testing.T) {
	w := newWorld(t, atOnce)
	w.play("a=critical > ops:a=critical", false)
	w.config.Dependencies = newWorld(t, "dependencies: [{name: d, on: a, parents: gw}]").config.Dependencies
	w.play("a=ok > ops:a=ok", false)
	if h := fmt.Sprint(must(alert.Get(t.Context(), &w.log, 1)).History); strings.Contains(h, "withheld") {
		t.Error(h)
	}
}

func TestPeakThatACauseExplainedIsNotSent(t *testing.T) {
	w := newWorld(t, atOnce+"dependencies: [{name: d, on: ALL, parents: gw}]")
	w.play("gw=critical a=critical > ops:gw=critical; 2m; gw=ok > ops:gw=ok; 2m a=warning a=confirm > ops:a=warning; 1h", true)
}
