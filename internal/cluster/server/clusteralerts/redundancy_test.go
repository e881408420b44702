package clusteralerts

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

func TestRedundancyRelapseHasNoGrace(t *testing.T) {
	w := &watch{alerts: task.NewAlerts(nil)}
	const full, low = futago.RedundancyFull, futago.RedundancyNoSpare
	for _, step := range []struct {
		at   int64
		is   futago.Redundancy
		open int
	}{{0, low, 0}, {15, low, 1}, {20, full, 0}, {25, low, 1}, {60, low, 1}, {65, full, 0}, {200, low, 0}} {
		w.redundancy(futago.ClusterStatus{Redundancy: step.is}, time.Unix(step.at, 0))
		if len(w.alerts.Open(redundancy)) != step.open {
			t.Errorf("%+v: open are %v", step, w.alerts.Open(redundancy))
		}
	}
}

func TestRedundancyMessageFollowsFindings(t *testing.T) {
	w := &watch{alerts: task.NewAlerts(nil)}
	for i, text := range []string{"old", "old", "old", "new", "new"} {
		w.redundancy(futago.ClusterStatus{Redundancy: futago.RedundancyNoSpare, Findings: []string{text}}, time.Unix(int64(60*i), 0))
	}
	if s := w.alerts.Pending(); len(s) != 2 || s[0].Kind != alert.Current || s[1].Kind != alert.Refresh || s[1].Message != "redundancy is NO-SPARE: new" {
		t.Errorf("signals: %+v", s)
	}
}

func TestRedundancyHasNoGraceAfterFencing(t *testing.T) {
	for _, c := range []struct {
		lost              bool
		maintenance, open int
	}{{true, 0, 1}, {false, 0, 0}, {true, 1, 0}} {
		w := &watch{PeerLost: func() bool { return c.lost }, alerts: task.NewAlerts(nil)}
		st := futago.ClusterStatus{Redundancy: futago.RedundancyNoSpare, Maintenance: make([]futago.Maintenance, c.maintenance)}
		w.redundancy(st, time.Unix(0, 0))
		if len(w.alerts.Open(redundancy)) != c.open {
			t.Errorf("%+v: open are %v", c, w.alerts.Open(redundancy))
		}
	}
}

func TestFailoverMessage(t *testing.T) {
	s := futago.Switch{From: "a", To: "b", Cause: futago.CauseSilent, Elect: futago.Duration(time.Second)}
	if got := fact.Text(failover(s)); got != "manager b took over from a, which fell silent; see futago why" {
		t.Errorf("an outage of unknown length: %s", got)
	}
	s.Detect, s.Drill = s.Elect, true
	if got := fact.Text(failover(s)); failoverKey(s) != "drill" || !strings.HasPrefix(got, "this was a drill: ") || !strings.Contains(got, "; the new leader was ready after 2s;") {
		t.Errorf("a drill: %s", got)
	}
}

func TestOpenAlertKeepsACurrentMessage(t *testing.T) {
	s := alert.System(diskSpace, "b", "", nil).Subject
	w := &watch{alerts: task.NewAlerts(nil)}
	w.alerts.Adopt([]alert.Alert{{Subject: s, Priority: alert.Critical, Message: "200 MiB"}})
	for _, ms := range []futago.MemberStatus{
		{Member: "b"},
		{Member: "b", Reachable: true, Local: futago.LocalStatus{LowSpace: true, FreeBytes: 9 << 20}},
		{Member: "b", Reachable: true, Local: futago.LocalStatus{LowSpace: true, FreeBytes: 8 << 20}},
	} {
		w.storage(futago.ClusterStatus{Members: []futago.MemberStatus{ms}})
	}
	if len(w.alerts.Pending()) != 1 || w.alerts.Pending()[0].Kind != alert.Refresh || !strings.Contains(w.alerts.Pending()[0].Message, " 9 MiB") {
		t.Errorf("got %+v", w.alerts.Pending())
	}
}
