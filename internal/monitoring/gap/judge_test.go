package gap

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

var (
	now = time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	why = fact.Sentence("the cause")

	// The queries read a, and some also b or c. None reads unrelated.
	a         = Source{"scrape", "a", "db", "a:1"}
	b         = Source{"other", "b", "db", "b:1"}
	c         = Source{"third", "c", "web", "c:1"}
	unrelated = Source{"remote-write:x", "x", "db", "x:1"}
)

// shape is a query as the judge sees it.
type shape struct {
	name, key string
	inputs    []Input
	// limit says that it has a threshold, and so returns healthy series too.
	limit bool
}

var shapes = []shape{
	{name: "each series", key: "instance=a:1,job=db", inputs: []Input{{Source: a}, {Source: b}}},
	{name: "threshold", key: "instance=a:1", inputs: []Input{{Source: a}, {Source: b}}, limit: true},
	{name: "sum by node", key: "node=a", inputs: []Input{{Source: a}, {Source: b}}},
	{name: "sum of one", inputs: []Input{{Source: a}}},
	{name: "sum by job", key: "job=db", inputs: []Input{{Source: a}, {Source: c}}},
	{name: "sum of two", key: "severity=page", inputs: []Input{{Source: a}, {Source: b}}},
	{name: "absent", inputs: []Input{{Source: a}, {Source: b}}},
	{name: "up", key: "instance=a:1,job=db", inputs: []Input{{Source: a, Report: true}}},
}

func target(s Source) Source { return Source{Job: s.Job, Instance: s.Instance} }

// causes has what each does to a firing alert that leaves the result, for each of the shapes.
var causes = []struct {
	name           string
	gap            func(Source) Gap
	own, unrelated string
}{
	{
		"failed target", func(s Source) Gap { return Gap{Source: target(s), Kind: Failed, Reported: true, Why: why} },
		"no-data no-data no-data no-data no-data ok ok ok", "ok",
	},
	{
		"lost relay", func(s Source) Gap {
			return Gap{Source: Source{Monitor: s.Monitor, Node: s.Node}, Kind: Failed, Why: why}
		},
		"no-data no-data no-data no-data no-data ok ok no-data", "ok",
	},
	{
		"silent sender", func(s Source) Gap { return Gap{Source: Source{Monitor: s.Monitor}, Kind: Failed, Why: why} },
		"no-data no-data no-data no-data no-data ok ok no-data", "ok",
	},
	{
		"returned source", func(s Source) Gap { return ResumedAt(target(s), now.Add(-time.Minute), why) },
		"held held held held held ok ok held", "ok",
	},
	{"source returned earlier", func(s Source) Gap { return ResumedAt(target(s), now.Add(-Wait), why) }, "ok", "ok"},
	{
		"removed target", func(s Source) Gap { return Gap{Source: target(s), Kind: Removed} },
		"removed removed removed removed removed ok ok removed", "ok",
	},
	{"outage", func(Source) Gap { return ResumedAt(Source{}, now.Add(-time.Minute), why) }, "held", "held"},
	{"earlier outage", func(Source) Gap { return ResumedAt(Source{}, now.Add(-Wait), why) }, "ok", "ok"},
	{"dropped", func(Source) Gap { return Gap{Kind: Dropped, Why: why} }, "no-data", "no-data"},
}

// site is a monitor of one shape, with its alert.
type site struct {
	shape
	policy *monitoring.Policy
	state  monitoring.State
	raised time.Time
}

func newSite(s shape) *site {
	m := &monitoring.Monitor{Name: "m", AllowEmpty: true, PromQL: &monitoring.PromQL{Query: "x"}}
	if s.limit {
		m.Thresholds = monitoring.Thresholds{monitoring.QueryValue: {Warning: new(3.0), Critical: new(5.0)}}
	}
	return &site{shape: s, policy: monitoring.NewPolicy(m)}
}

func (s *site) result(failing bool) monitoring.Result {
	switch {
	case failing && s.limit:
		return monitoring.Result{monitoring.Item{Key: s.key}.With(monitoring.QueryValue, 9)}
	case failing:
		return monitoring.Result{{Key: s.key, Outcome: monitoring.Failed, Message: "it is broken"}}
	case s.limit:
		return monitoring.Result{monitoring.Item{Key: s.key}.With(monitoring.QueryValue, 1)}
	}
	return monitoring.Result{{Message: "the query matches nothing"}}
}

// evaluate returns the worst that happens to an alert.
func (s *site) evaluate(r monitoring.Result, gaps ...Gap) string {
	q := Query{Policy: s.policy, Inputs: s.inputs}
	for _, v := range s.state.Open() {
		q.Open = append(q.Open, Alert{v, s.raised})
	}
	r, removed := Judge(q, gaps, r, now)
	if len(removed) > 0 {
		return "removed"
	}
	changes := s.state.Observe(s.policy, r)
	switch {
	case slices.ContainsFunc(changes, func(v monitoring.Verdict) bool { return v.Priority == alert.Critical && !v.NoData }):
		return "critical"
	case len(changes) > 0 && changes[0].NoData:
		return "no-data"
	case len(changes) > 0:
		return string(changes[0].Priority)
	case len(q.Open) > 0:
		return "held"
	}
	return "quiet"
}

func TestTableOfGaps(t *testing.T) {
	for _, cause := range causes {
		for source, row := range map[Source]string{a: cause.own, unrelated: cause.unrelated} {
			g, cells := cause.gap(source), strings.Fields(row)
			for i, shape := range shapes {
				name := fmt.Sprintf("%s at %s, %s", cause.name, source.Node, shape.name)
				firing := newSite(shape)
				firing.evaluate(firing.result(true))
				got, want := firing.evaluate(firing.result(false), g), cells[i%len(cells)]
				if got != want {
					t.Errorf("%s, firing: got %s, want %s", name, got, want)
				}

				healthy := newSite(shape)
				want = cmp.Or(map[Kind]string{Dropped: "no-data"}[g.Kind], "quiet")
				got = healthy.evaluate(healthy.result(false), g)
				if got != want {
					t.Errorf("%s, healthy: got %s, want %s", name, got, want)
				}
				got = healthy.evaluate(healthy.result(true), g)
				if got != "critical" {
					t.Errorf("%s, a fault that begins during the gap: got %s", name, got)
				}
			}
		}
	}
}

func TestGapsTogether(t *testing.T) {
	failed := func(s Source) Gap { return Gap{Source: target(s), Kind: Failed, Reported: true, Why: why} }
	outage := ResumedAt(Source{}, now, why)
	for name, c := range map[string]struct {
		gaps []Gap
		want string
	}{
		"all inputs have failed":           {[]Gap{failed(a), failed(b)}, "no-data"},
		"the other was removed":            {[]Gap{failed(a), {Source: target(b), Kind: Removed}}, "no-data"},
		"the other has returned":           {[]Gap{failed(a), ResumedAt(target(b), now, why)}, "held"},
		"one has failed, after an outage":  {[]Gap{failed(a), outage}, "held"},
		"all have failed, after an outage": {[]Gap{failed(a), failed(b), outage}, "no-data"},
		"up has ended in an outage":        {[]Gap{{Source: target(a), Kind: Removed}, {Source: target(b), Kind: Removed}, outage}, "held"},
	} {
		s := newSite(shape{inputs: []Input{{Source: a}, {Source: b}}})
		s.evaluate(s.result(true))
		got := s.evaluate(s.result(false), c.gaps...)
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestOutageHoldsOnlyEarlierAlerts(t *testing.T) {
	s := newSite(shapes[0])
	s.evaluate(s.result(true))
	s.raised = now.Add(-time.Second)
	got := s.evaluate(s.result(false), ResumedAt(Source{}, now.Add(-time.Minute), why))
	if got != "ok" {
		t.Errorf("got %s", got)
	}
}

func TestOutageLowersNoAlert(t *testing.T) {
	s := newSite(shapes[1])
	s.evaluate(s.result(true))
	warning := monitoring.Result{monitoring.Item{Key: s.key}.With(monitoring.QueryValue, 4)}
	during, after := s.evaluate(warning, ResumedAt(Source{}, now, why)), s.evaluate(warning)
	if during != "held" || after != "warning" {
		t.Errorf("got %s, and then %s", during, after)
	}
}

func TestEmptyResultAfterAnOutage(t *testing.T) {
	s := newSite(shapes[1])
	s.policy.AllowEmpty = false
	empty := monitoring.Result{}.OrUnknown("the query returned no series")
	during, after := s.evaluate(empty, ResumedAt(Source{}, now, why)), s.evaluate(empty, ResumedAt(Source{}, now.Add(-Wait), why))
	if during != "quiet" || after != "no-data" {
		t.Errorf("got %s, and then %s", during, after)
	}
}

func TestHeldAlertSaysWhyAndUntilWhen(t *testing.T) {
	s := newSite(shapes[0])
	s.evaluate(s.result(true))
	var said *futago.Fact
	for _, resumed := range []time.Time{now.Add(-time.Minute), now} {
		s.evaluate(s.result(false), ResumedAt(Source{}, resumed, alertfact.LeaderResumed.New()))
		said = s.state.Refresh()[0].Said()
	}
	const want = "it is broken; the query does not confirm this alert, but the leader has just started or resumed, so it cannot end before 2030-01-01 12:02:00 UTC"
	if fact.Text(said) != want {
		t.Errorf("got %q", fact.Text(said))
	}
	confirmed := s.state.Observe(s.policy, s.result(true)) // after two evaluations without it, that is a change
	if len(confirmed) != 1 || confirmed[0].Message != "it is broken" || !confirmed[0].Returned {
		t.Errorf("once it is confirmed: got %+v", confirmed)
	}
}
