package alert_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/replica/record"
)

func TestOnlySelectedOccurrencesStartJobs(t *testing.T) {
	const route = "routes: [{name: r, channels: fix, group_wait: 0s, %s}]"
	for setting, script := range map[string]string{
		`since: "2027-01-04T09:00:00Z"`: "a=again b=again; a=again; 2h; a=again > fix:a=critical; b=again b=again > fix:b=critical fix:b=critical",
		"priorities: critical":          "a=warning; a=again > fix:a=critical; a=warning; a=critical > fix:a=critical",
	} {
		w := newWorld(t, fmt.Sprintf(route, setting))
		w.config.Traits = map[string]alert.Traits{"fix": {Job: true}}
		w.play(script, true)
	}
	for _, edited := range []string{"routes: []", "routes: [{name: r, channels: other}]", fmt.Sprintf(route, "on: b")} {
		w := newWorld(t, fmt.Sprintf(route, "on: a"))
		w.config.Traits = map[string]alert.Traits{"fix": {Job: true}}
		w.play("a=warning > fix:a=warning", true)
		routes := w.config.Routes
		w.config.Routes = newWorld(t, edited).config.Routes
		w.play("a=critical; a=again; a=again", true)
		w.config.Routes = routes
		w.play("1s; a=again > fix:a=critical", true)
	}
}

func TestHistoryNamesSince(t *testing.T) {
	w := newWorld(t, `routes: [{name: q, channels: ops, on: a, group_wait: 0s}, {name: r, channels: fix, since: "2027-01-04T09:00:00Z"}]`)
	w.play("a=critical b=critical > ops:a=critical; 1h; 1h", true)
	for id := range uint64(2) {
		if h := fmt.Sprint(must(alert.Get(t.Context(), &w.log, id+1)).History); strings.Count(h, "too old for route r (since: 2027-01-04 09:00:00 UTC)") != 1 {
			t.Error(h)
		}
	}
}

func TestStrictRouteSendsOnlyItsPriorities(t *testing.T) {
	const routes = `routes: [{name: c, channels: boss, priorities: critical, strict: true, group_wait: 0s},
  {name: w, channels: ops, priorities: warning, strict: true, group_wait: 0s}]`
	for _, script := range []string{
		"a=critical > boss:a=critical; a=warning > ops:a=warning; a=critical > boss:a=critical; a=ok > boss:a=ok ops:a=ok",
		"a=warning > ops:a=warning; a=again a=again > boss:a=critical boss:a=critical; a=unknown",
	} {
		w := newWorld(t, routes)
		w.play(script, false)
	}
}

func TestRouteSendsOnlyTheEndsThatItAsksFor(t *testing.T) {
	w := newWorld(t, `routes: [{name: a, channels: [boss, ops], ends: none, group_wait: 0s}, {name: b, channels: ops, ends: resolved, group_wait: 0s}]`)
	const raise = "a=critical > boss:a=critical ops:a=critical; "
	w.play(raise+"a=ok > ops:a=ok; "+raise+"a=removed; "+raise+"a=removed", false)
	if n := len(must(alert.Live.Scan(t.Context(), &w.log, record.Range{}))); n != 0 {
		t.Errorf("%d alerts are still live", n)
	}
}

func TestNoticeHasTheTimeOfItsOccurrence(t *testing.T) {
	w, got := newWorld(t, atOnce), ""
	w.reply = func(d alert.Delivery) alert.Attempt {
		for _, n := range d.Alerts {
			got += n.At().Format(" 15:04")
		}
		return alert.Attempt{}
	}
	for _, words := range []string{"a=critical 1m", "a=again 1m a=again 1m", "a=ok 1m", "b=critical 1m b=ok 1m"} {
		w.step(words)
	}
	if got != " 08:00 08:01 08:02 08:03 08:04 08:05" {
		t.Error(got)
	}
}
