package alert_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// The limits are too large for a simulated cluster, so these two stories use only the state machine.
func TestSharesHideNoNewFault(t *testing.T) {
	for _, failover := range []bool{false, true} {
		paged := func(w *world) bool {
			return slices.ContainsFunc(w.sent, func(m alert.Message) bool {
				return slices.ContainsFunc(m.Alerts, func(n alert.Notice) bool { return n.Name == "ping" })
			})
		}
		w := newWorld(t, atOnce)
		w.SetLimit(20, 3)
		w.flood(alert.FromRule, "noise", alert.Critical, 30)
		if failover {
			w.failover()
			w.SetLimit(20, 3)
		}
		w.flood(alert.FromMonitor, "ping", alert.Critical, 1)
		if !paged(w) {
			t.Errorf("failover %t: the limit of alerts hides a new fault", failover)
		}

		w = newWorld(t, atOnce)
		w.broken = map[string]alert.Attempt{"ops": {Error: "busy", Failure: busy(time.Minute)}}
		for i := range 900 {
			w.Accept(w.now, alert.Input{Signals: []alert.Signal{{Source: alert.FromRule, Name: "noise", Key: fmt.Sprint(i), Priority: alert.Warning}}})
			w.commit()
		}
		if failover {
			w.failover()
		}
		w.flood(alert.FromMonitor, "ping", alert.Critical, 1)
		w.broken, w.now = nil, w.now.Add(time.Minute)
		w.settle()
		w.sent = w.sent[:2] // too-many-messages is critical too
		if !paged(w) {
			t.Errorf("failover %t: a new fault waits behind a full outbox", failover)
		}
	}
}

func (w *world) scrapeIs(p alert.Priority) {
	w.Accept(w.now, alert.Input{Signals: []alert.Signal{{
		Source: alert.FromMonitor, Name: "node", Node: "gw", Key: ":9100", Priority: p,
		Target: &alert.Target{Node: "b", Labels: map[string]string{"job": "node"}},
	}}})
}

func TestListedTargetIsSelectedByBothNodes(t *testing.T) {
	for selector, want := range map[string]bool{
		"on: b": true, "on: gw": true, "on: site": true, "on: a": false,
		"labels: {job: node}": true, "labels: {node: gw}": true, "labels: {node: '!=b'}": false, "variables: {team: db-east}": true,
		"except: [{on: gw}]": false, "except: [{on: b}]": false,
	} {
		routed := newWorld(t, "routes: [{name: r, channels: ops, group_wait: 0s, "+selector+"}]")
		routed.scrapeIs(alert.Critical)
		silenced := newWorld(t, atOnce+"silences: [{name: s, "+selector+"}]")
		silenced.scrapeIs(alert.Critical)
		if (routed.step("") != "") != want || (silenced.step("") == "") != want {
			t.Errorf("%s: want selected %t by a route and by a silence", selector, want)
		}
	}
}

func TestOpenAlertOfATargetKeepsItsNode(t *testing.T) {
	w := newWorld(t, atOnce)
	withoutTarget := alert.Signal{Source: alert.FromMonitor, Name: "node", Node: "gw", Key: ":9100", Priority: alert.Warning}
	w.Accept(w.now, alert.Input{Signals: []alert.Signal{withoutTarget}})
	w.step("")
	for _, s := range []struct {
		priority alert.Priority
		want     string
	}{
		{alert.Critical, "ops:gw:9100=critical"},
		{alert.OK, "ops:gw:9100=ok"},
		{alert.Critical, "ops:b:9100=critical"},
		{alert.OK, "ops:b:9100=ok"},
	} {
		w.failover()
		w.scrapeIs(s.priority)
		got := w.step("")
		if got != s.want {
			t.Errorf("got %q, want %q", got, s.want)
		}
	}
}

func TestAlertmanagerKeepsItsFirstLabels(t *testing.T) {
	w := newWorld(t, atOnce)
	w.config.Traits = map[string]alert.Traits{"ops": {Renew: true}}
	seen := map[uint64][]string{}
	w.reply = func(d alert.Delivery) alert.Attempt {
		for _, n := range d.Alerts {
			seen[n.ID] = slices.Compact(append(seen[n.ID], n.MoreLabels["team"]))
		}
		return alert.Attempt{}
	}
	w.step("b#new=warning")
	w.config.Nodes = node.New([]futago.Node{{ID: "b", Variables: map[string]string{"team": "web"}}}, nil)
	w.failover()
	w.step("2m")
	w.step("b#new=ok b#next=warning")
	want := map[uint64][]string{1: {"db-east"}, 2: {"web"}}
	if !maps.EqualFunc(seen, want, slices.Equal) {
		t.Errorf("got %v, want %v", seen, want)
	}
}

func TestRefreshTokenIsRenewedWeekly(t *testing.T) {
	w := newWorld(t, "routes: []")
	w.config.Traits = map[string]alert.Traits{"mail": {RefreshToken: true}}
	renewals, problem := 0, ""
	w.reply = func(d alert.Delivery) alert.Attempt {
		if d.RenewsToken {
			renewals++
		}
		return alert.Attempt{Error: problem}
	}
	for _, s := range []struct {
		after, problem    string
		renewals, failing int
	}{
		{"0s", "", 1, 0},
		{"167h", "", 1, 0},
		{"1h", "invalid_grant", 2, 0},
		{"1m", "invalid_grant", 3, 0},
		{"1m", "invalid_grant", 4, 1},
		{"1m", "", 5, 0},
	} {
		problem = s.problem
		w.step(s.after)
		if renewals != s.renewals || w.failingChannels() != s.failing {
			t.Fatalf("%+v: %d renewals, %d failing channels", s, renewals, w.failingChannels())
		}
	}
}

func TestEasingSurvivesAFailover(t *testing.T) {
	w := newWorld(t, atOnce)
	w.step("a=critical a=ok a=critical a=ok a=critical a=ok a=critical a=ok a=critical a=ok a=critical")
	w.play("a=warning; 4m a=critical; 2m; a=warning; 5m > ops:a=warning; a=critical > ops:a=critical", true)
}
