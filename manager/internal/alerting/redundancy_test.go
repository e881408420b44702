package alerting

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

func TestRedundancyRelapseHasNoGrace(t *testing.T) {
	w := &watch{open: map[alert.Subject]alert.Priority{}}
	const full, low = futago.RedundancyFull, futago.RedundancyNoSpare
	for _, step := range []struct {
		at   int64
		is   futago.Redundancy
		open int
	}{{0, low, 0}, {15, low, 1}, {20, full, 0}, {25, low, 1}, {60, low, 1}, {65, full, 0}, {200, low, 0}} {
		w.cluster(futago.ClusterStatus{Redundancy: step.is}, time.Unix(step.at, 0))
		if len(w.open) != step.open {
			t.Errorf("%+v: open are %v", step, w.open)
		}
	}
}

func TestRedundancyMessageFollowsFindings(t *testing.T) {
	w := &watch{open: map[alert.Subject]alert.Priority{}}
	for i, finding := range []string{"old", "old", "old", "new", "new"} {
		w.cluster(futago.ClusterStatus{Redundancy: futago.RedundancyNoSpare, Findings: []string{finding}}, time.Unix(int64(60*i), 0))
	}
	if s := w.signals; len(s) != 2 || s[0].Refresh || !s[1].Refresh || s[1].Message != "redundancy is NO-SPARE: new" {
		t.Errorf("signals: %+v", s)
	}
}

func TestRedundancyHasNoGraceAfterFencing(t *testing.T) {
	for _, c := range []struct {
		lost              bool
		maintenance, open int
	}{{true, 0, 1}, {false, 0, 0}, {true, 1, 0}} {
		w := &watch{Builtin: Builtin{PeerLost: func() bool { return c.lost }}, open: map[alert.Subject]alert.Priority{}}
		st := futago.ClusterStatus{Redundancy: futago.RedundancyNoSpare, Maintenance: make([]futago.Maintenance, c.maintenance)}
		w.cluster(st, time.Unix(0, 0))
		if len(w.open) != c.open {
			t.Errorf("%+v: open are %v", c, w.open)
		}
	}
}

func TestFailoverMessage(t *testing.T) {
	s := futago.Switch{From: "a", To: "b", Cause: futago.CauseSilent, Elect: futago.Duration(time.Second)}
	if got := failoverMessage(s); got != "manager b took over from a, which fell silent; see futago why" {
		t.Errorf("an outage of unknown length: %s", got)
	}
	s.Detect, s.Drill = s.Elect, true
	if got := failoverMessage(s); failoverKey(s) != "drill" || !strings.HasPrefix(got, "this was a drill: ") || !strings.Contains(got, "; the new leader was ready after 2s;") {
		t.Errorf("a drill: %s", got)
	}
}

func TestOpenAlertKeepsACurrentMessage(t *testing.T) {
	s := system("disk-space", "b", "", "").Subject
	w := &watch{open: map[alert.Subject]alert.Priority{s: alert.Critical}, stored: map[alert.Subject]string{s: "200 MiB"}}
	for _, ms := range []futago.MemberStatus{
		{Member: "b"},
		{Member: "b", Reachable: true, Local: futago.LocalStatus{LowSpace: true, FreeBytes: 9 << 20}},
		{Member: "b", Reachable: true, Local: futago.LocalStatus{LowSpace: true, FreeBytes: 8 << 20}},
	} {
		w.storage(futago.ClusterStatus{Members: []futago.MemberStatus{ms}})
	}
	if len(w.signals) != 1 || !w.signals[0].Refresh || !strings.Contains(w.signals[0].Message, " 9 MiB") {
		t.Errorf("got %+v", w.signals)
	}
}
