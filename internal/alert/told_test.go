package alert_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
)

// names returns "channel:name=priority" for each notice that a step sends, with "?" for no data.
func (w *world) names(words string) string {
	var got []string
	w.reply = func(d alert.Delivery) (accepted alert.Attempt) {
		for _, n := range d.Alerts {
			text := d.Channel + ":" + n.Name + "=" + string(n.Priority)
			if n.NoData {
				text += "?"
			}
			got = append(got, text)
		}
		return accepted
	}
	w.step(words)
	return strings.Join(got, " ")
}

func TestWhoIsTold(t *testing.T) {
	const (
		host = "dependencies: [{name: d, on: a, parents: a, alerts: ping}]\n"
		shop = "routes: [{name: r, channels: ops, group_wait: 0s}, {name: s, channels: shop, group_wait: 0s, alerts: shop}]\n"
	)
	for name, c := range map[string]struct{ config, script string }{
		"a channel without the cause gets the alert": {
			host + shop, "a:shop=critical a=critical > ops:ping=critical; 59s; 1s > shop:shop=critical; 1h; a:shop=ok > shop:shop=ok; a=ok > ops:ping=ok; 1h",
		},
		"a short outage reaches it too": {
			host + shop, "a:shop=critical a=critical > ops:ping=critical; 10s a=ok > ops:ping=ok; 10s a:shop=ok; 40s > shop:shop=critical shop:shop=ok; 1h",
		},
		"the others hear of what outlasts the cause": {
			host + shop, "a:shop=critical a=critical > ops:ping=critical; 1m > shop:shop=critical; a=ok > ops:ping=ok; 1h; a:shop=confirm > ops:shop=critical",
		},
		"a route for the node behind a parent": {
			"routes: [{name: r, channels: ops, group_wait: 0s, on: a}]\ndependencies: [{name: d, on: a, parents: gw}]",
			"a:pc=critical gw=critical; 1m > ops:pc=critical",
		},
		"a channel must know every parent": {
			"routes: [{name: r, channels: ops, group_wait: 0s, on: [a, gw]}]\ndependencies: [{name: d, on: a, parents: [gw, gw2]}]",
			"gw=critical > ops:ping=critical; 1h a:pc=critical gw2=critical; 1m > ops:pc=critical",
		},
		"the cause of the cause": {
			"routes: [{name: r, channels: ops, group_wait: 0s, on: [a, gw2]}]\ndependencies: [{name: d, on: a, parents: gw}, {name: e, on: gw, parents: gw2, alerts: core}]",
			"a:pc=critical gw=critical gw2:core=critical > ops:core=critical; 1h",
		},
		"an acknowledgement covers only earlier alerts": {
			host + atOnce, "a=critical a:disk=critical > ops:ping=critical; 1m acknowledge; 1m a:shop=critical; 1m > ops:shop=critical; 1h",
		},
		"also through a withheld cause": {
			atOnce + "dependencies: [{name: d, on: a, parents: gw}, {name: e, on: gw, parents: gw2, alerts: core}]",
			"gw2:core=critical gw=critical > ops:core=critical; 1m acknowledge; 1m a:pc=critical; 1m > ops:pc=critical",
		},
		"a silenced cause withholds where it is routed": {
			host + shop + "silences: [{name: s, alerts: ping}]", "a:shop=critical a=critical; 1m > shop:shop=critical; 1h",
		},
		"a cause that waits for its group": {
			host + "routes: [{name: r, channels: ops, group_wait: 5m}]", "a:shop=critical; 30s a=critical; 270s; 30s > ops:ping=critical; 1h",
		},
		"a dead host pages once": {
			atOnce + "dependencies: [{name: d, on: a, parents: a, alerts: ping}, {name: e, on: a, parents: a, alerts: snmp}]",
			"a:disk=critical a:snmp=critical a=critical > ops:snmp=critical; 1h; a=ok a:snmp=ok a:disk=ok > ops:snmp=ok; 1h",
		},
		"no data and its return": {
			atOnce, "a=warning > ops:ping=warning; a=nodata > ops:ping=warning?; 1h a=nodata; a=warning > ops:ping=warning; 1h",
		},
		"a gap within the group's wait": {
			"routes: [{name: r, channels: ops}]", "a=warning; 30s > ops:ping=warning; a=nodata; 29s a=warning; 1h",
		},
		"a strict route gets no data only with unknown": {
			"routes: [{name: r, channels: ops, group_wait: 0s, strict: true, priorities: warning}, {name: s, channels: x, group_wait: 0s, strict: true, priorities: [warning, unknown]}]",
			"a=warning > ops:ping=warning x:ping=warning; a=nodata > x:ping=warning?; a=warning > x:ping=warning",
		},
		"a dead host's checks lose their data quietly": {
			host + atOnce, "a:disk=warning; 1m > ops:disk=warning; 1h a:disk=nodata; 30s a=critical > ops:ping=critical; 1h",
		},
		"a quick relapse continues the escalation": {
			"routes: [{name: r, channels: ops, group_wait: 0s, escalate: [{after: 14s, channels: pager}]}]",
			"a=critical > ops:ping=critical; 10s a=ok > ops:ping=ok; 2s a=critical > ops:ping=critical; 3s; 1s > pager:ping=critical;" +
				"a=ok > ops:ping=ok pager:ping=ok; 5m a=critical > ops:ping=critical; 13s; 1s > pager:ping=critical",
		},
	} {
		for _, failover := range []bool{false, true} {
			t.Run(fmt.Sprint(name, "/failover=", failover), func(t *testing.T) {
				w := newWorld(t, c.config)
				for line := range strings.SplitSeq(c.script, ";") {
					words, want, _ := strings.Cut(line, ">")
					got := w.names(words)
					if got != strings.TrimSpace(want) {
						t.Fatalf("%q sent %q", line, got)
					}
					if failover {
						w.failover()
					}
				}
			})
		}
	}
}

func TestAlertShowsWhereItIsWithheld(t *testing.T) {
	w := newWorld(t, "dependencies: [{name: d, on: a, parents: gw}]\n"+
		"routes: [{name: r, channels: ops, group_wait: 0s}, {name: s, channels: shop, group_wait: 0s, on: a}]")
	w.step("a=critical gw=critical")
	w.step("1m")
	w.shows(1, "notified on shop, withheld on ops")
	history := fmt.Sprint(must(alert.Get(t.Context(), &w.log, 1)).History)
	if strings.Count(history, "withheld from channel ops: dependency d: gw is down") != 1 {
		t.Error(history)
	}
}

func TestChannelsLearnWhoTookAnAlert(t *testing.T) {
	for byLink, want := range map[bool]string{false: "phone:ping=critical", true: "chat:ping=critical phone:ping=critical"} {
		w := newWorld(t, "routes: [{name: r, channels: [chat, phone, fix]}]")
		w.config.Traits = map[string]alert.Traits{"chat": {}, "phone": {Acknowledges: true}, "fix": {Job: true}}
		w.step("a=critical")
		w.step("30s")
		w.Operate(w.now, alert.Request{ID: "1", By: "ann", ByLink: byLink, Action: alert.ActionAck, IDs: []uint64{1}})
		got := w.names("")
		w.failover()
		if later := w.names("1h"); got != want || later != "" {
			t.Errorf("by link %t: sent %q, and then %q", byLink, got, later)
		}
	}
}

func TestLostCauseWithholdsNothing(t *testing.T) {
	w := newWorld(t, atOnce+"dependencies: [{name: d, on: a, parents: gw}]")
	w.reply = func(d alert.Delivery) (a alert.Attempt) {
		if d.Alerts[0].Node == "gw" {
			a = alert.Attempt{Error: "refused", Failure: refusal}
		}
		return a
	}
	w.play("a=critical gw=critical; 1s; b=critical > ops:b=critical", false)
	if got := w.step("1m"); got != "ops:a=critical" {
		t.Errorf("sent %q", got)
	}
}

func TestDataThatComesAndGoesIsDamped(t *testing.T) {
	w, messages := newWorld(t, atOnce), 0
	w.step("a=warning")
	for range 50 {
		messages += len(strings.Fields(w.names("10s a=nodata") + " " + w.names("10s a=warning")))
	}
	w.step("a=nodata")
	if last := w.names("5m"); messages > 10 || last != "ops:ping=warning?" {
		t.Errorf("%d messages, and then %q", messages, last)
	}
}

// A cluster below version 4 stores no channels with a withheld alert, and no time with an acknowledgement.
func TestDependencyStateBeforeVersion4(t *testing.T) {
	w := newWorld(t, atOnce+"dependencies: [{name: d, on: ALL, parents: gw}]")
	for _, s := range [][2]string{
		{"gw=critical a=critical", "ops:gw=critical"},
		{"1m acknowledge", ""},
		{"1m b=critical", ""},
		{"1m", "ops:b=critical"},
		{"gw=ok", "ops:gw=ok"},
		{"30s", ""},
		{"a=ok", ""},
		{"1h", ""},
	} {
		if got := w.step(s[0]); got != s[1] {
			t.Errorf("%q sent %q", s[0], got)
		}
		w.failover()
	}
}
