package alert_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource/yamljson"
)

// post sends alerts as Prometheus does, each written as "alertname=A,team=ops". One that starts with "-" has ended.
// It returns the sorted messages as "channel:name,name".
func (w *world) post(alerts ...string) string {
	for _, text := range alerts {
		p := promalert.Posted{Labels: map[string]string{}, EndsAt: w.now.Add(24 * time.Hour)}
		text, ended := strings.CutPrefix(text, "-")
		if ended {
			p.EndsAt = w.now
		}
		for pair := range strings.SplitSeq(text, ",") {
			name, value, _ := strings.Cut(pair, "=")
			p.Labels[name] = value
		}
		w.Accept(w.now, alert.Input{Signals: []alert.Signal{p.Signal(w.config.Nodes, w.now)}})
	}
	w.sent = nil
	w.settle()
	var got []string
	for _, m := range w.sent {
		var names []string
		for _, n := range m.Alerts {
			names = append(names, n.Name)
		}
		got = append(got, m.Channel+":"+strings.Join(names, ","))
	}
	w.sent = nil
	slices.Sort(got)
	return strings.Join(got, " ")
}

func TestConditions(t *testing.T) {
	values := []string{"", "ops", "opsec", "db", "a*", "~x"}
	for condition, want := range map[alert.Condition]string{
		"ops": "ops", "op*": "ops opsec", "=a*": "a*", "!=ops": " opsec db a* ~x", "=~ops|db": "ops db", "!~op.*|": "db a* ~x",
		"": "", "?*": "ops opsec db a* ~x", alert.NewCondition(alert.OpEqual, "~x"): "~x", alert.NewCondition(alert.OpEqual, "a*"): "a*",
	} {
		var m alert.Matcher
		got := slices.DeleteFunc(slices.Clone(values), func(v string) bool { return !m.Holds(condition, v) })
		if strings.Join(got, " ") != want {
			t.Errorf("%q holds for %q", condition, got)
		}
		for _, v := range values {
			if m.Holds(condition.Negated(), v) == m.Holds(condition, v) {
				t.Errorf("%q and %q agree on %q", condition, condition.Negated(), v)
			}
		}
	}
	for _, bad := range []alert.Condition{"!ops", "~a", "=~(", "=~a)|(b", "!~(a{1000}){1000}"} {
		if (alert.Matchers{"team": bad}).Validate("labels") == nil {
			t.Errorf("%q is valid", bad)
		}
	}
}

func TestRoutesSelectByLabels(t *testing.T) {
	const long = ",cluster=production-eu-west-1,container=checkout,deployment=checkout-service,instance=10.244.13.217:8080," +
		"job=kube-state-metrics,namespace=shop-production,pod=checkout-service-7d9f8b6c5d-x2x9z,prometheus=monitoring/k8s,severity=critical"
	w := newWorld(t, `routes:
- {name: a, channels: exact, group_wait: 0s, labels: {team: ops}}
- {name: b, channels: keys, group_wait: 0s, keys: "cluster=*,team=ops"}
- {name: c, channels: others, group_wait: 0s, labels: {team: "!=ops"}, except: [{labels: {team: "=~db.*"}}]}
silences: [{name: s, labels: {quiet: "y*"}, until: "2030-01-01T00:00:00Z"}]`)
	for labels, want := range map[string]string{
		"team=ops" + long: "exact:A keys:A", "team=opsec": "others:A", "subteam=ops,team=db": "", "x=1": "others:A", "team=ops,quiet=yes": "",
	} {
		if got := w.post("alertname=A," + labels); got != want {
			t.Errorf("%s: sent %q, want %q", labels, got, want)
		}
		w.failover()
	}
}

func TestLabelsOfANodesAlert(t *testing.T) {
	w := newWorld(t, `routes: [{name: r, channels: db, group_wait: 0s, labels: {team: "db-*", severity: critical, alertname: ping, node: b}}]`)
	w.play("a=critical b=warning; b=critical > db:b=critical", true)
	nodes := node.New([]futago.Node{{ID: "n", Variables: map[string]string{"rack": "7", "db_password": "p", "dsn": "postgres://u:secret-word@db/x"}}}, nil)
	end := alert.Notice{Name: "ping", Node: "n", Priority: alert.OK, Previous: alert.Warning}
	if got := end.AllLabels(nodes); !maps.Equal(got, map[string]string{"alertname": "ping", "node": "n", "rack": "7", "severity": "warning"}) {
		t.Error(got)
	}
}

func TestGroupByLabels(t *testing.T) {
	for by, want := range map[string]string{"cluster": "ops:A,C ops:B", "'...'": "ops:A ops:B ops:C"} {
		w := newWorld(t, "routes: [{name: r, channels: ops, group_by_labels: "+by+"}]")
		w.post("alertname=A,cluster=1", "alertname=B,cluster=2", "alertname=C,cluster=1")
		w.now = w.now.Add(30 * time.Second)
		if got := w.post(); got != want {
			t.Errorf("by %s: sent %q", by, got)
		}
	}
}

func TestDependencyByLabels(t *testing.T) {
	const routes = "routes: [{name: r, channels: ops, group_wait: 0s}, {name: s, channels: team, group_wait: 0s, labels: {severity: warning}}]\n"
	for inhibit, want := range map[bool][]string{
		false: {"ops:Bare ops:Down ops:Lone ops:Other team:Lone team:Other team:Slow", "ops:Down ops:Slow"},
		true:  {"ops:Bare ops:Down ops:Other team:Other", "ops:Down ops:Slow team:Slow"},
	} {
		w := newWorld(t, routes+fmt.Sprintf("dependencies: [{name: d, cause: {severity: critical}, labels: {severity: warning}, equal: rack, wait: 0s, inhibit: %t}]", inhibit))
		got := []string{w.post("alertname=Slow,severity=warning,rack=1", "alertname=Down,severity=critical,rack=1", "alertname=Other,severity=warning,rack=2",
			"alertname=Bare,severity=critical", "alertname=Lone,severity=warning")}
		w.failover()
		got = append(got, w.post("-alertname=Down,severity=critical,rack=1"))
		if !slices.Equal(got, want) {
			t.Errorf("inhibit %t: sent %q", inhibit, got)
		}
	}
	w := newWorld(t, atOnce+"dependencies: [{name: d, cause: {alertname: '*'}, wait: 0s, inhibit: true}]")
	if got := w.post("alertname=A", "alertname=B"); got != "ops:A ops:B" {
		t.Errorf("alerts that match both sides: sent %q", got)
	}
	w = newWorld(t, atOnce+"dependencies: [{name: d, cause: {severity: critical}, labels: {severity: warning}, wait: 0s, inhibit: true}]")
	w.post("alertname=A,severity=critical")
	w.play("a=warning > ops:a=warning", false)
}

func TestInvalidDependencies(t *testing.T) {
	for _, fields := range []string{"on: a", "cause: {}", "cause: {a: b}, parents: gw", "on: a, parents: gw, equal: x", "on: a, parents: gw, inhibit: true", "cause: {a: '=~('}"} {
		d := must(yamljson.ReadOne[alert.Dependency]([]byte("{name: d, " + fields + "}")))
		if alert.Dependencies.Validate(&d) == nil {
			t.Errorf("%s is valid", fields)
		}
	}
}

func TestLongLabelsLeaveTheShortOnes(t *testing.T) {
	w := newWorld(t, "routes: [{name: r, channels: ops, group_wait: 0s, labels: {team: ops}}]")
	if got := w.post("alertname=A,a=" + strings.Repeat("<", 9000) + ",b=" + strings.Repeat("x", 9000) + ",team=ops"); got != "ops:A" {
		t.Errorf("sent %q", got)
	}
	stored := must(json.Marshal(must(alert.Get(t.Context(), &w.log, 1)).Labels))
	if len(stored) > alert.MaxLabelBytes+8 {
		t.Errorf("the labels take %d bytes", len(stored))
	}
}

func TestTitleHasTheOwnNode(t *testing.T) {
	for _, c := range []struct {
		key, want string
		labels    map[string]string
	}{
		{"node=n1,team=a,exported_node=w1", "team=a,node=w1", map[string]string{"node": "w1"}},
		{"node=n1,exported_exported_node=w1,exported_node=w2", "node=w1,exported_node=w2", map[string]string{"node": "w1", "exported_node": "w2"}},
		{"node=n1,exported_node=w2", "node=n1,exported_node=w2", map[string]string{"node": "n1", "exported_node": "w2"}},
		{"node=n1,exported_node=w2", "node=n1,exported_node=w2", nil},
	} {
		n := alert.Notice{Name: "A", Node: "n1", Key: c.key, Labels: c.labels}
		if n.Title() != "A ["+c.want+"] on n1" {
			t.Errorf("%s with %v: got %s", c.key, c.labels, n.Title())
		}
	}
}
