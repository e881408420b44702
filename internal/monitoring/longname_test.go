package monitoring_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/node"
)

func TestPatternsSeeALongName(t *testing.T) {
	long := strings.Repeat("x", 300)
	sent := monitoring.Result{{Key: long + "orders", Message: "a"}, {Key: long + "orders", Message: "b"}, {Key: long + "tmp", Message: "c"}}.Bounded()
	doc, _ := json.Marshal(sent)
	for selection, want := range map[string]string{
		"include: orders$": "ab", "exclude: tmp$": "ab", "exclude: 'orders #2'": "ac", "exclude: '[0-9a-f]{12}'": "abc",
		"include: " + sent[2].Key: "c", "exclude: " + sent[2].Key: "ab",
	} {
		var r monitoring.Result
		if err := json.Unmarshal(doc, &r); err != nil {
			t.Fatal(err)
		}
		var got strings.Builder
		for _, i := range monitoring.NewPolicy(monitoringtest.Parse(t, "command: {run: [x]}, "+selection)).Select(r.Bounded()) {
			got.WriteString(i.Message)
		}
		if got.String() != want {
			t.Errorf("%s: got %q, want %q", selection, &got, want)
		}
	}
}

func TestLongNameKeepsItsAlertWhileTheCheckFails(t *testing.T) {
	p := monitoring.NewPolicy(monitoringtest.Parse(t, "command: {run: [x]}, include: orders$"))
	r := monitoring.Result{{Key: strings.Repeat("x", 300) + "orders", Outcome: monitoring.Failed}}.Bounded()
	var observed, adopted monitoring.State
	adopted.Adopt(p, &alert.Alert{Key: r[0].Key, Priority: alert.Critical})
	observed.Observe(p, r)
	for _, s := range []*monitoring.State{&observed, &adopted} {
		if changes := s.Observe(p, monitoring.Unknown("timeout")); len(s.Open()) != 2 {
			t.Errorf("got %+v", changes)
		}
	}
}

func TestOverrideCoversARepeatedName(t *testing.T) {
	const byName, byKey = "{key: orders, thresholds: {value: {critical: 5}}}", "{key: 'orders #2', thresholds: {value: {warning: 5}}}"
	for settings, want := range map[string]alert.Priority{
		"overrides: [" + byName + "]":                 alert.Critical,
		"include: other, overrides: [" + byName + "]": alert.Critical,
		"overrides: [" + byName + "," + byKey + "]":   alert.Warning,
		"overrides: [" + byKey + "," + byName + "]":   alert.Warning,
	} {
		p, _ := monitoring.NewPolicy(monitoringtest.Parse(t, "command: {run: [x]}, "+settings)).ForNode(new(node.Index), "n1")
		item := monitoring.Item{Key: "orders"}
		if got := p.Judge(monitoring.Result{item.With("value", 1), item.With("value", 9)}.Bounded()); len(got) != 2 || got[1].Priority != want {
			t.Errorf("%s: got %+v", settings, got)
		}
	}
}
