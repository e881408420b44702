package machine

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/raftfsm/command"
)

// wideSite is a member at cluster version 2 that records its largest entry.
type wideSite struct {
	*member
	l       *testLog
	steps   uint64
	slowest time.Duration
}

func newWideSite(tb testing.TB, nodes int) *wideSite {
	tb.Helper()
	s := &wideSite{member: newMember(tb, 0), l: &testLog{t: tb}}
	s.do(command.Of(entry.RaiseVersion{To: clusterversion.V2}))
	s.do(&command.ChangeRepository{Change: manyNodes(nodes)})
	s.drain()
	s.steps, s.slowest = 0, 0
	return s
}

func manyNodes(n int) (c futago.RepositoryChange) {
	for i := range n {
		c.Nodes = append(c.Nodes, futago.Node{ID: futago.FacilityID(fmt.Sprintf("n%06d", i)), Platform: futago.PlatformLinux})
	}
	return c
}

func (s *wideSite) do(p command.Proposal) {
	s.t.Helper()
	*p.Header() = s.l.meta(1)
	e := s.l.add(p)
	steps, began := s.progress.Load(), time.Now()
	if err := s.apply(e)[0].Err(); err != nil {
		s.t.Fatal(err)
	}
	s.steps, s.slowest = max(s.steps, s.progress.Load()-steps), max(s.slowest, time.Since(began))
}

// drain does the job scheduler's work.
func (s *wideSite) drain() {
	for a, _ := s.Agenda(); !a.Next.IsZero(); a, _ = s.Agenda() {
		s.do(&command.AdvanceJobs{})
	}
}

func (s *wideSite) startJobs(n int, on string) {
	u := futago.JobUnit{ID: "u"}
	for i := range n {
		u.Jobs = append(u.Jobs, futago.Job{ID: futago.JobID(fmt.Sprint("j", i)), On: on, Run: &futago.JobCommand{Command: "echo {{node.id}}"}})
	}
	s.do(begin(s.t, s.l, 1, futago.JobSession{ID: "s", Unit: u}))
	s.drain()
}

func (s *wideSite) stopJobs() {
	s.do(&command.OperateSession{Operation: futago.JobOperation{Session: "s", Verb: futago.JobVerbStop}})
	s.drain()
}

func (s *wideSite) setNode() {
	c := manyNodes(1)
	c.Nodes[0].Name = fmt.Sprint(s.l.ids)
	s.do(&command.ChangeRepository{Revision: s.Repository().Revision, Change: c})
}

func (s *wideSite) openRuns() (n int) {
	for _, open := range s.runs.open {
		n += len(open)
	}
	return n
}

func TestApply_WideSessionIsSplit(t *testing.T) {
	s := newWideSite(t, 1200)
	s.startJobs(3, string(futago.ScopeAll))
	if n := s.openRuns(); n != 3600 {
		t.Errorf("%d runs", n)
	}
	s.stopJobs()
	if s.openRuns() != 0 || s.jobs.Has("s") || s.steps > 1100 {
		t.Errorf("%d runs are left, and the largest entry had %d steps", s.openRuns(), s.steps)
	}
}

// deleteSessions calls after for each entry that it needs.
func (s *wideSite) deleteSessions(after func()) {
	for due, err := true, error(nil); due; after() {
		s.do(&command.TidySessions{Before: time.Unix(1, 0), Limit: 10})
		if due, err = s.s.SessionsDue(context.Background(), time.Unix(1, 0)); err != nil {
			s.t.Fatal(err)
		}
	}
}

const definitionsPerFile = 2000 // the limit of the API

// defineMany sets n objects in files of the largest size.
func (s *wideSite) defineMany(n int, part func(name string) command.Proposal) {
	var d entry.Define
	for i := range n {
		b, err := command.Encode(part(fmt.Sprint("x", i)))
		if err != nil {
			s.t.Fatal(err)
		}
		d.Parts = append(d.Parts, b)
		if len(d.Parts) == definitionsPerFile || i == n-1 {
			s.do(command.Of(d))
			d.Parts = nil
		}
	}
}

func (s *wideSite) manyGroups(n int) {
	s.defineMany(n, func(name string) command.Proposal { return &command.PutGroup{Group: futago.Group{Name: name}} })
	s.do(&command.DeleteGroup{Name: "x0"})
}

func (s *wideSite) manyTriggers() {
	s.defineMany(definitionsPerFile, func(name string) command.Proposal {
		return &command.PutJobUnit{Unit: futago.JobUnit{Job: futago.Job{ID: futago.JobID(name)}}}
	})
	s.defineMany(limits.Triggers, func(name string) command.Proposal {
		return &command.PutTrigger{Trigger: futago.Trigger{Name: name, Start: futago.JobStart{Unit: "x0"}, Event: &futago.TriggerEvent{Pattern: name}}}
	})
	s.do(&command.DeleteJobUnit{Unit: "x1"})
	states, err := s.s.TriggerStates(context.Background())
	if err != nil {
		s.t.Fatal(err)
	}
	pass := &command.PassEvents{Event: 9, Steps: map[string]uint64{}}
	for _, state := range states {
		pass.Steps[state.Trigger] = state.Step
	}
	s.do(pass)
}

func TestApply_WideSessionIsDeletedInSteps(t *testing.T) {
	s := newWideSite(t, 1200)
	s.startJobs(5, string(futago.ScopeAll))
	s.stopJobs()
	entries := 0
	s.deleteSessions(func() {
		entries++
		if _, err := s.s.Session(t.Context(), "s"); futago.CodeOf(err) != futago.CodeNotFound {
			t.Errorf("a partly deleted session is visible: %v", err)
		}
		if err := s.s.Check(t.Context()); err != nil { // finds runs that were left behind
			t.Error(err)
		}
	})
	if entries != 2 {
		t.Errorf("6,000 runs took %d entries, want 2", entries)
	}
}

func TestApply_GroupFileCostsItsLength(t *testing.T) {
	cost := func(n int) float64 {
		s := newWideSite(t, 1)
		return testing.AllocsPerRun(1, func() { s.manyGroups(n) })
	}
	if small, large := cost(20), cost(200); large > 15*small {
		t.Errorf("%.0f allocations for 20 groups, %.0f for 200", small, large)
	}
}

func TestApply_NodeChangeCostsTheChange(t *testing.T) {
	small, large := testing.AllocsPerRun(3, newWideSite(t, 10).setNode), testing.AllocsPerRun(3, newWideSite(t, 10_000).setNode)
	if large > 2*small {
		t.Errorf("%.0f allocations among 10 nodes, %.0f among 10,000", small, large)
	}
}

// BenchmarkSlowestEntry reports the slowest entry of each large operation.
func BenchmarkSlowestEntry(b *testing.B) {
	for _, c := range []struct {
		name  string
		nodes int
		run   func(*wideSite)
	}{
		{"10 jobs on 10000 nodes", 10_000, func(s *wideSite) {
			s.startJobs(10, string(futago.ScopeAll))
			s.stopJobs()
			s.deleteSessions(func() {})
		}},
		{"restart a job on 10000 nodes", 10_000, func(s *wideSite) {
			s.startJobs(1, string(futago.ScopeAll))
			s.stopJobs()
			s.do(&command.OperateSession{Operation: futago.JobOperation{Session: "s", Verb: futago.JobVerbStart}})
		}},
		{"most triggers", 1, (*wideSite).manyTriggers},
		{"most groups", 1, func(s *wideSite) { s.manyGroups(limits.Groups) }},
		{"4999 jobs", 1, func(s *wideSite) { s.startJobs(futago.MaxJobs-1, "n000000"); s.stopJobs() }},
		{"set one of 100000 nodes", 100_000, (*wideSite).setNode},
		{"import 100000 nodes", 0, func(s *wideSite) { s.do(&command.ChangeRepository{Revision: 1, Change: manyNodes(100_000)}) }},
		{"run on 10000 nodes", 10_000, func(s *wideSite) {
			s.do(&command.OrderRuns{Batch: futago.RunBatch{Name: "r"}, Nodes: s.world.index.Nodes(futago.ScopeAll)})
		}},
	} {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				s := newWideSite(b, c.nodes)
				c.run(s)
				b.ReportMetric(s.slowest.Seconds()*1000, "ms/entry")
			}
		})
	}
}
