package monitoring_test

import (
	"cmp"
	"strconv"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

func TestVanishedItems(t *testing.T) {
	for name, c := range map[string]struct{ table, results, want string }{
		"a healthy fan is pulled":      {"sensors", "a,b a a,b", "- b:unknown? b:ok"},
		"a failed fan is pulled":       {"sensors", "a,b:failed a a", "b:critical b:unknown? -"},
		"the only sensor vanishes":     {"sensors", "a none none", "- a:unknown? -"},
		"a new leader remembers it":    {"sensors", "a,b failover a", "- b:unknown?"},
		"an operator retires it":       {"sensors", "a,b a resolve a a", "- b:unknown? b:removed -"},
		"an empty slot vanishes":       {"sensors", "a,b:down a", "- -"},
		"a hot sensor has no reading":  {"sensors", "a:unread a:degraded a:unread a", "- a:warning a:unknown? a:ok"},
		"a failed fan has no state":    {"sensors", "a:stateless a:failed a:stateless a:stateless a", "- a:critical a:unknown? - a:ok"},
		"a fan takes another's place":  {"sensors", "a:failed,a a", "a:critical a:removed,a #2:unknown?"},
		"a disk takes another's place": {"storage", "a:failed,a a", "a:critical a:removed"},
		"a CPU that was never read":    {"cpu", "none :failed none none", "- :critical :ok -"},
		"a CPU vanishes in a failover": {"cpu", ": failover none none :", "- :unknown? - :ok"},
		"memory vanishes, is retired":  {"memory", "a failover none resolve none none", "- :unknown? :removed -"},
		"one memory pool vanishes":     {"memory", "a,b failover a a,b", "- b:unknown? b:ok"},
		"a memory pool is retired":     {"memory", "a,b a resolve a a", "- b:unknown? b:removed -"},
		"memory has another source":    {"memory", "a,b c c", "- - -"},
		"no values are no recovery":    {"cpu", ":no-data none", ":unknown? :removed"},
	} {
		p := monitoring.NewPolicy(monitoringtest.Parse(t, "allow_empty: true, snmp: {table: "+c.table+"}"))
		var s monitoring.State
		var got []string
		for step := range strings.FieldsSeq(c.results) {
			var r monitoring.Result
			switch step {
			case "resolve":
				s.Reconcile(func(string, alert.Concern) bool { return false })
				continue
			case "failover":
				used := s.Used()
				s = monitoring.State{}
				s.SetUsed(used)
				continue
			case "none":
				r = r.OrUnknown("no values")
			default:
				for text := range strings.SplitSeq(step, ",") {
					text, unread := strings.CutSuffix(text, ":unread")
					text, isStateless := strings.CutSuffix(text, ":stateless")
					key, outcome, _ := strings.Cut(text, ":")
					r = append(r, monitoring.Item{Key: key, Outcome: monitoring.Outcome(outcome), Unread: unread || isStateless})
					if isStateless {
						r[len(r)-1] = r[len(r)-1].With("rpm", 900)
					}
				}
			}
			var changes []string
			for _, v := range s.Observe(p, r.Bounded()) {
				changes = append(changes, v.Key+":"+string(v.Priority)+map[bool]string{true: "?"}[v.NoData])
			}
			got = append(got, cmp.Or(strings.Join(changes, ","), "-"))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %s", name, got, c.want)
		}
	}
}

func TestVanishedSensorsAreBounded(t *testing.T) {
	p := monitoring.NewPolicy(monitoringtest.Parse(t, "snmp: {table: sensors}"))
	var s monitoring.State
	changes := 0
	for i := range 500 {
		changes += len(s.Observe(p, monitoring.Result{{Key: strconv.Itoa(i)}}))
	}
	if !s.HasVanished() || s.Len() != 201 || changes != 200 {
		t.Errorf("%d items after %d changes", s.Len(), changes)
	}
}

func TestInheritedItemIsNotHealthyUntilChecked(t *testing.T) {
	var s monitoring.State
	s.SetUsed([]string{"Fan 1"})
	if v := s.Verdicts(); len(v) != 1 || v[0].Priority != "unknown" {
		t.Errorf("got %+v", v)
	}
}
