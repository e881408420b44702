package alert_test

import (
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
)

func (w *world) find(node string, p alert.Priority) {
	subject := alert.Subject{Source: alert.FromMonitor, Name: "ping", Node: node}
	w.Accept(w.now, alert.Input{Signals: []alert.Signal{{Subject: subject, Priority: p, Finding: true}}})
}

func (w *world) failBackup(key string, p alert.Priority) {
	subject := alert.Subject{Source: alert.FromSystem, Name: "backup-failed", Key: key}
	w.Accept(w.now, alert.Input{Signals: []alert.Signal{{Subject: subject, Priority: p}}})
}

func TestFindingsByKindOfChannel(t *testing.T) {
	for channel, script := range map[string]string{
		"chat":         "; 5m; 1m > chat:a=critical,b=warning; 1h > chat:a=critical; b=critical > chat:b=critical",
		"pager":        "> pager:a=critical; 6m; b=critical > pager:b=critical",
		"alertmanager": "> alertmanager:a=critical alertmanager:b=warning",
		"job":          "; 1h; b=critical > job:b=critical",
		"command":      "; 1h; b=critical > command:b=critical",
	} {
		t.Run(channel, func(t *testing.T) {
			w := newWorld(t, "routes: [{name: r, channels: "+channel+", group_wait: 0s, repeat: 1h, escalate: [{after: 1m, channels: boss}]}]")
			w.config.Traits = map[string]alert.Traits{"pager": {Incidents: true}, "alertmanager": {Renew: true}, "job": {Job: true}, "command": {Command: true}}
			w.settle()
			w.find("a", alert.Critical)
			w.find("b", alert.Warning)
			w.play(script, true)
		})
	}
}

func TestBuiltInAlertsFallBackOnScopedRoutes(t *testing.T) {
	const scoped = "{name: r, on: site, channels: [ops, job, command], group_wait: 0s}"
	for routes, want := range map[string]string{
		scoped: "ops:x=critical",
		scoped + ", {name: web, alerts: [web], channels: web}":                         "ops:x=critical",
		scoped + ", {name: rest, channels: rest, group_wait: 0s}":                      "rest:x=critical",
		scoped + ", {name: rest, except: [{alerts: [backup-failed]}], channels: rest}": "",
		"{name: r, on: site, priorities: [warning], channels: ops, group_wait: 0s}":    "",
		"{name: r, variables: {team: db-east}, channels: ops, group_wait: 0s}":         "ops:x=critical",
		scoped + ", {name: shop, units: [shop], channels: shop}":                       "ops:x=critical",
		scoped + ", {name: ends, priorities: [info], channels: log}":                   "ops:x=critical",
	} {
		w := newWorld(t, "routes: ["+routes+"]")
		w.config.Traits = map[string]alert.Traits{"job": {Job: true}, "command": {Command: true}}
		w.failBackup("x", alert.Critical)
		if got := w.step(""); got != want {
			t.Errorf("%s: sent %q, want %q", routes, got, want)
		}
	}
}

// The job fails on node b, which is in no scope.
func TestFailedJobHasAReceiverWhileTheSiteHasOne(t *testing.T) {
	const scoped = "{name: r, on: site, channels: [ops, job, command], group_wait: 0s}"
	for routes, want := range map[string]string{
		scoped: "ops:x=critical",
		"{name: r, on: emptied, channels: ops, group_wait: 0s}":                        "ops:x=critical",
		scoped + ", {name: db, on: b, alerts: [postgresql-*], channels: db}":           "ops:x=critical",
		scoped + ", {name: db, on: b, channels: db, group_wait: 0s}":                   "db:x=critical",
		scoped + ", {name: db, on: b, priorities: [warning], channels: db}":            "",
		scoped + ", {name: db, on: b, except: [{alerts: [job-failed]}], channels: db}": "",
		scoped + ", {name: own, alerts: [backup-failed], channels: own}":               "",
		"{name: r, on: site, except: [{on: [b]}], channels: ops, group_wait: 0s}":      "",
	} {
		w := newWorld(t, "routes: ["+routes+"]")
		w.config.Nodes = node.New([]futago.Node{{ID: "a"}, {ID: "b"}}, []futago.Scope{{ID: "site", Nodes: []futago.FacilityID{"a"}}, {ID: "emptied"}})
		w.config.Traits = map[string]alert.Traits{"job": {Job: true}, "command": {Command: true}}
		subject := alert.Subject{Source: alert.FromSystem, Name: "job-failed", Key: "x"}
		w.Accept(w.now, alert.Input{Signals: []alert.Signal{{Subject: subject, Priority: alert.Critical, Affects: alert.Affected{Nodes: []futago.FacilityID{"b"}}}}})
		if got := w.step(""); got != want {
			t.Errorf("%s: sent %q, want %q", routes, got, want)
		}
	}
}

func TestFallbackSummarisesOlderAlerts(t *testing.T) {
	w := newWorld(t, "routes: [{name: r, on: site, channels: ops, group_wait: 0s}]")
	w.Version = clusterversion.V8
	w.failBackup("x", alert.Critical)
	w.failBackup("y", alert.Warning)
	w.play("; 1h", false)
	w.Version = clusterversion.V9
	w.play("1s", false)
	w.failBackup("z", alert.Warning)
	w.play("> ops:z=warning; 6m > ops:x=critical,y=warning", true)
}
