package engine_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
)

// prepared is a session of a net: n jobs, each of which waits for one before it.
func prepared(b *testing.B, n int, on string) futago.JobSession {
	b.Helper()
	u := futago.JobUnit{Job: futago.Job{ID: "u"}}
	for i := range n {
		j := futago.Job{ID: futago.JobID(fmt.Sprint("j", i)), On: on, Run: &futago.JobCommand{Command: "x {{session.day}}"}}
		if i > 0 {
			j.When = &futago.JobCondition{Job: futago.JobID(fmt.Sprint("j", i/2))}
		}
		u.Jobs = append(u.Jobs, j)
	}
	u.Jobs[0].When = nil
	if n > 1 {
		u.Jobs[1].When = &futago.JobCondition{Job: "j0"}
	}
	s, err := engine.Prepare(futago.JobSession{ID: "s", Unit: u, StartedAt: time.Unix(1_800_000_000, 0)}, nil)
	if err != nil {
		b.Fatal(err)
	}
	return s
}

// run plays a session to its end, and returns how many runs it had.
func run(b *testing.B, e *engine.Engine, s futago.JobSession) (runs int) {
	b.Helper()
	out, refused := e.Start(s.StartedAt, s)
	if refused != nil {
		b.Fatal(refused)
	}
	var open []string
	for {
		for _, a := range out.Actions {
			if a.Order != nil {
				for _, n := range a.Order.Nodes {
					open = append(open, a.Order.Name+":"+string(n))
				}
			}
		}
		if len(open) == 0 {
			return runs
		}
		out = e.Ended(s.StartedAt, &futago.RunResult{Run: open[0], End: futago.RunExited})
		open, runs = open[1:], runs+1
	}
}

// BenchmarkEngine tells what one run costs, from its order to its end.
func BenchmarkEngine(b *testing.B) {
	for _, c := range []struct {
		name        string
		jobs, nodes int
	}{{"session of one job", 1, 1}, {"net of 200", 200, 1}, {"one job on 1000 nodes", 1, 1000}} {
		b.Run(c.name, func(b *testing.B) {
			r := newRig(b)
			for i := range c.nodes {
				id := futago.FacilityID(fmt.Sprintf("n%04d", i))
				r.nodes = append(r.nodes, &futago.Node{ID: id})
				r.scopes["all"] = append(r.scopes["all"], id)
			}
			e := engine.New(index(r))
			s := prepared(b, c.jobs, "all")
			b.ReportAllocs()
			runs := 0
			for b.Loop() {
				runs += run(b, e, s)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(runs), "ns/run")
		})
	}
}

// indexed is a world that finds nodes as fast as a repository does.
type indexed struct {
	*rig
	byID map[futago.FacilityID][]*futago.Node
}

func index(r *rig) indexed {
	x := indexed{r, map[futago.FacilityID][]*futago.Node{"all": r.nodes}}
	for i, n := range r.nodes {
		x.byID[n.ID] = r.nodes[i : i+1]
	}
	return x
}

func (x indexed) Nodes(id futago.FacilityID) []*futago.Node { return x.byID[id] }
