package alert

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record/recordtest"
)

var workStart = time.Date(2027, 1, 4, 8, 0, 0, 0, time.UTC)

func nodeID(i int) futago.FacilityID { return futago.FacilityID(fmt.Sprint("n", i)) }

func down(i int) Signal {
	return Signal{Source: FromMonitor, Name: "ping", Node: string(nodeID(i)), Priority: Critical}
}

// outage is a state with an alert on each of n nodes.
func outage(tb testing.TB, n int, c *Config) *State {
	tb.Helper()
	s, err := Load(tb.Context(), new(recordtest.Memory), "x")
	if err != nil {
		tb.Fatal(err)
	}
	var nodes []futago.Node
	for i := range n {
		nodes = append(nodes, futago.Node{ID: nodeID(i)})
		s.signal(workStart, down(i))
	}
	c.Nodes, c.Checks = node.New(nodes, nil), PingEverywhere{}
	sweep(s, c)
	return s
}

// sweep returns the work of one second.
func sweep(s *State, c *Config) (work int64) {
	s.Sweep(workStart)
	for more := true; more; work += s.policy.work {
		_, _, _ = s.Flush() // nothing reads it
		more = s.Plan(workStart, c)
	}
	return work
}

// atLimits has a tree of switches, and routes and silences for other nodes.
func atLimits() *Config {
	c := &Config{Routes: []Route{{Name: "all", Channels: []string{"ops"}, GroupWait: new(futago.Duration)}}}
	for i := range 2000 {
		d := Dependency{Name: fmt.Sprint("d", i), On: []futago.FacilityID{nodeID(2000 + i)}, Parents: []futago.FacilityID{nodeID(i)}}
		for child := 4*i + 1; child <= 4*i+4 && child < 2000; child++ {
			d.On = append(d.On, nodeID(child))
		}
		c.Dependencies = append(c.Dependencies, d)
		c.Silences = append(c.Silences, Silence{On: []futago.FacilityID{nodeID(5000 + i)}})
		if i < 499 {
			c.Routes = append(c.Routes, Route{Name: d.Name, Alerts: []string{d.Name + "*"}})
		}
	}
	return c
}

func TestSweepFollowsWhatChanged(t *testing.T) {
	c := atLimits()
	s := outage(t, 4000, c)
	sweep(s, c)
	// Each alert has one route, and asks once whether its channel knows the cause.
	if work := sweep(s, c); work > 4000*20 || len(s.sweep) > 0 {
		t.Errorf("an idle sweep makes %d comparisons and leaves %d alerts", work, len(s.sweep))
	}
	if a := s.open[down(2007).Subject]; a.Withheld != "dependency d7: n7 is down" || s.open[down(0).Subject].Blocked {
		t.Errorf("got %+v", a)
	}
	up := down(7)
	up.Priority = OK
	s.signal(workStart, up)
	if work := sweep(s, c); work > 4000*100 || s.open[down(2007).Subject].Blocked {
		t.Errorf("after a parent's recovery: %d comparisons, %+v", work, s.open[down(2007).Subject])
	}
}

func TestCostlySweepYieldsToNewAlerts(t *testing.T) {
	c := &Config{}
	s := outage(t, 200, c)
	c = &Config{Nodes: c.Nodes, Silences: slices.Repeat([]Silence{{Keys: slices.Repeat([]string{"k"}, 50)}}, 2000)}
	c.Silences[1999] = Silence{Name: "all"}
	if work := sweep(s, c); work > maxSweepWork*11/10 || len(s.sweep) == 0 {
		t.Fatalf("a sweep makes %d comparisons and leaves %d alerts", work, len(s.sweep))
	}
	s.signal(workStart, down(200))
	s.Plan(workStart, c)
	if s.open[down(200).Subject].Withheld != "silence all" {
		t.Error("a new alert waits for the sweep")
	}
	for i := 0; i < 10 && len(s.sweep) > 0; i++ {
		sweep(s, c)
	}
	for _, a := range s.live {
		if a.Withheld != "silence all" {
			t.Fatalf("the sweeps missed %+v", a)
		}
	}
}

// A node is withheld by a dependency whose parents are all down. Those that lead back to it must be older.
func TestDependenciesAgainstSearch(t *testing.T) {
	const n = 7
	for seed := range uint64(300) {
		r, c := rand.New(rand.NewPCG(seed, 0)), &Config{Routes: []Route{{Channels: []string{"ops"}}}}
		some := func() []futago.FacilityID {
			return []futago.FacilityID{nodeID(r.IntN(n)), nodeID(r.IntN(n))}[:1+r.IntN(2)]
		}
		for range 6 {
			c.Dependencies = append(c.Dependencies, Dependency{On: some(), Parents: some(), Wait: new(futago.Duration)})
		}
		s, up := outage(t, n, c), down(r.IntN(n))
		up.Priority = OK
		s.signal(workStart, up)
		sweep(s, c)
		cuts := func(d Dependency, node futago.FacilityID) bool {
			return slices.Contains(d.On, node) && !slices.Contains(d.Parents, node) && !slices.Contains(d.Parents, futago.FacilityID(up.Node))
		}
		for _, a := range s.open {
			node := futago.FacilityID(a.Node)
			want := slices.ContainsFunc(c.Dependencies, func(d Dependency) bool {
				reached := slices.Clone(d.Parents)
				for i := 0; i < len(reached); i++ {
					for _, next := range c.Dependencies {
						if cuts(next, reached[i]) && slices.Index(reached, reached[i]) == i {
							reached = append(reached, next.Parents...)
						}
					}
				}
				return cuts(d, node) && (!slices.Contains(reached, node) || slices.Max(d.Parents) < node)
			})
			if (a.Hold == holdParentDown) != want {
				t.Fatalf("seed %d: %s has the hold %q", seed, node, a.Hold)
			}
		}
	}
}

func BenchmarkSweep(b *testing.B) {
	c := atLimits()
	s := outage(b, 4000, c)
	for b.Loop() {
		sweep(s, c)
	}
}
