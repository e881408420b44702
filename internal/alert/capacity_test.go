package alert_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/replica/record"
)

func (w *world) flood(source alert.Source, name string, p alert.Priority, count int) {
	var in alert.Input
	for i := range count {
		in.Signals = append(in.Signals, alert.Signal{Source: source, Name: name, Key: fmt.Sprint(i), Priority: p})
	}
	w.Accept(w.now, in)
	w.settle()
}

func (w *world) openByName() map[string]int {
	counts := map[string]int{}
	for _, a := range must(alert.List(w.t.Context(), &w.log, w.config.Nodes, alert.Query{Limit: 1000}, nil)).Alerts {
		counts[a.Name]++
	}
	return counts
}

func TestLeastImportantAlertsYield(t *testing.T) {
	w := newWorld(t, atOnce)
	for _, s := range []struct {
		source   alert.Source
		name     string
		priority alert.Priority
		count    int
		want     string
	}{
		{alert.FromPrometheus, "noise", alert.Warning, 30, "noise:20"},
		{alert.FromRule, "link", alert.Critical, 2, "link:2 noise:18"},
		{alert.FromMonitor, "disk", alert.Warning, 30, "disk:9 link:2 noise:9"},
		{alert.FromMonitor, "ping", alert.Critical, 30, "link:2 ping:18"},
		{alert.FromPrometheus, "noise", alert.Warning, 1, "link:2 ping:18"},
		{alert.FromSystem, "disk-space", alert.Warning, 5, "disk-space:3 link:2 ping:15"},
	} {
		w.failover()
		w.SetLimit(20, 3)
		w.flood(s.source, s.name, s.priority, s.count)
		if got := fmt.Sprint(w.openByName()); got != "map["+s.want+" too-many-alerts:1]" {
			t.Fatalf("after %s: %s", s.name, got)
		}
	}
	limit := must(alert.List(t.Context(), &w.log, w.config.Nodes, alert.Query{Name: "too-many-alerts"}, nil)).Alerts[0]
	if !strings.HasSuffix(limit.Message, "monitor ping has the most, 15") || limit.Count != 30+2+30+30+1+5-20 {
		t.Errorf("%q, with the count %d", limit.Message, limit.Count)
	}
	last := map[uint64]alert.Priority{}
	for _, m := range w.sent {
		for _, n := range m.Alerts {
			last[n.ID] = n.Priority
		}
	}
	for _, a := range must(alert.Archive.Scan(t.Context(), &w.log, record.Range{})) {
		if a.Priority != alert.Removed || last[a.ID] != alert.Removed {
			t.Errorf("alert %d was displaced as %s, and its channel last heard %s", a.ID, a.Priority, last[a.ID])
		}
	}
}

func TestFloodLeavesSpaceInTheOutbox(t *testing.T) {
	w := newWorld(t, atOnce)
	w.broken = map[string]alert.Attempt{"ops": {Error: "down", Failure: busy(0)}}
	raise := func(name string, key int) {
		w.Accept(w.now, alert.Input{Signals: []alert.Signal{{Source: alert.FromRule, Name: name, Key: fmt.Sprint(key), Priority: alert.Critical}}})
		w.commit()
	}
	for i := range 1010 {
		raise("flood", i)
	}
	_, before := w.Stats()
	raise("other", 0)
	queued := must(alert.Outbox.Scan(t.Context(), &w.log, record.Range{}))
	hasOther := slices.ContainsFunc(queued[len(queued)-1].Alerts, func(n alert.Notice) bool { return n.Name == "other" })
	if before != 901 || len(queued) != 902 || !hasOther { // one is about the limit
		t.Errorf("%d messages, and then %d", before, len(queued))
	}
	limit := must(alert.List(t.Context(), &w.log, w.config.Nodes, alert.Query{Name: "too-many-messages"}, nil)).Alerts
	if len(limit) != 1 || !strings.Contains(limit[0].Message, "rule flood has the most") {
		t.Errorf("the alert about the limit: %+v", limit)
	}
}
