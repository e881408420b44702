package integration_test

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/integration/generate"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

var jobSeeds = flag.Int("jobseeds", 1, "how many seeds of the nets of jobs")

// A random net of 200 jobs runs once, and then twice at the same time under faults of
// managers, agents and links in seeded random order. It comes to the same end, job by job and
// node by node, and no command has started twice.
func TestJobsUnderFaults(t *testing.T) {
	t.Parallel()
	for seed := *first; seed < *first+*jobSeeds; seed++ {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			t.Parallel()
			hosts := []string{"e1", "e2", "e3"}
			f := newFleet(t, rig.Options{}, hosts...)
			f.staff(nil, hosts...)
			f.scope("hosts", hosts)
			for name, places := range netQueues {
				f.do(http.MethodPut, client.JobQueuesPath+"/"+name, map[string]int{"places": places}, nil)
			}
			m := &netMaker{Rand: rand.New(rand.NewPCG(uint64(seed), 0x6a6f6273)), hosts: hosts}
			unit := m.make("net", 200)
			unit.Parallel = true

			began := time.Now()
			id := f.begin(unit)
			f.over(t.Context(), id)
			quiet := f.ended(id, time.Minute)
			t.Logf("without faults: %s; %v", time.Since(began).Round(time.Millisecond), reasons(quiet))

			began = time.Now()
			ids := []string{f.begin(unit), f.begin(unit)} // they share nodes and queues
			n := &nemesis{r: f.Rig, rng: m.Rand, up: &generate.Presence{}, pair: 5 * time.Second, more: f.agentActs(hosts), downs: map[string]int{}, dead: map[string]time.Time{}}
			ctx, cancel := context.WithTimeout(t.Context(), 45*time.Second)
			defer cancel()
			go func() {
				defer cancel()
				for _, id := range ids {
					f.over(ctx, id)
				}
			}()
			tier.Strict(t, func() { n.run(ctx) }) // a rerun would discard these runs unaudited
			t.Logf("what was done:\n%s", n.story())
			f.must(n.healed(time.Minute))
			for _, id := range ids {
				if d := cmp.Diff(outcome(quiet), outcome(f.ended(id, 2*time.Minute))); d != "" {
					t.Errorf("faults have led to another end:\n%s", d)
				}
			}
			t.Logf("with %d faults: %s", len(n.done), time.Since(began).Round(time.Millisecond))
			if err := f.audit(); err != nil {
				t.Error(err)
			}
			if err := sameDatabases(f.Rig); err != nil {
				t.Error(err)
			}
		})
	}
}

// over returns when a session has ended, whatever the managers say meanwhile. It asks seldom,
// for the answer is long.
func (f *fleet) over(ctx context.Context, session string) {
	for ctx.Err() == nil {
		if s, err := f.operator.Session(ctx, session); err == nil && s.Whole.State == futago.JobEnded {
			return
		}
		time.Sleep(300 * time.Millisecond)
	}
}

// outcome is how each job of a session has ended, and on which node with what.
func outcome(s futago.SessionDetail) map[string]string {
	all := map[string]string{}
	each(s.Whole, func(j futago.SessionTree) {
		all[string(j.Job)] = fmt.Sprintf("%s %s %s %d, %d times", j.State, j.Reason, j.Status, j.Value, j.Times)
		places := map[string]string{}
		chosen := 0
		for _, r := range j.Runs {
			if r.State == futago.JobWaiting {
				chosen++ // one that any node could have
				continue
			}
			places[string(j.Job)+" on "+string(r.Node)] = fmt.Sprintf("%s %s %s %d %v", r.State, r.End, r.Status, r.Value, r.Output)
		}
		if chosen == 0 {
			maps.Copy(all, places)
		}
	})
	return all
}

// reasons counts how the jobs of a session came to their ends.
func reasons(s futago.SessionDetail) map[futago.JobReason]int {
	n := map[futago.JobReason]int{}
	each(s.Whole, func(j futago.SessionTree) { n[j.Reason]++ })
	return n
}

// agentActs are what happens to agents beside all that happens to managers.
func (f *fleet) agentActs(hosts []string) []act {
	some := func(do func(n *nemesis, host, manager string) func()) func(*nemesis, string) func() {
		return func(n *nemesis, manager string) func() {
			host := hosts[n.rng.IntN(len(hosts))]
			n.note("… it is %s", host)
			return do(n, host, manager)
		}
	}
	return []act{
		{"kill an agent", agents, 0, nil, some(func(n *nemesis, host, _ string) func() {
			n.must(n.r.Kill9(host, rig.Controller))
			return func() { n.r.Start(host) }
		})},
		{"kill an agent again and again", agents, 0, nil, some(func(n *nemesis, host, _ string) func() {
			for range 5 {
				n.must(n.r.Kill9(host, rig.Controller))
				n.r.Start(host)
				n.pause(200 * time.Millisecond)
			}
			return func() {}
		})},
		{"freeze an agent", agents, 0, nil, some(func(n *nemesis, host, _ string) func() {
			thaw, err := n.r.Freeze(host, rig.Controller)
			n.must(err)
			return func() { n.must(thaw()) }
		})},
		{"cut an agent off", agents, 0, nil, some(func(n *nemesis, host, _ string) func() {
			n.must(n.r.Lab.Isolate(host))
			return func() { n.must(n.r.Lab.Rejoin(host)) }
		})},
		{"cut an agent from a manager", agents, 0, nil, some(func(n *nemesis, host, manager string) func() {
			n.must(n.r.Lab.Cut(host, manager))
			return n.heal(host, manager)
		})},
	}
}
