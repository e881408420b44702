package engine_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/test/tier"
)

const wideNodes = 1100

// wideRig runs jobs a and b on more nodes than one input can list.
type wideRig struct {
	*rig
	byID    map[futago.FacilityID][]*futago.Node
	stopped map[string]int
}

func (r *wideRig) Nodes(id futago.FacilityID) []*futago.Node { return r.byID[id] }

func newWideRig(t *testing.T, version uint32, slots int) *wideRig {
	t.Helper()
	r := &wideRig{rig: newRig(t), byID: map[futago.FacilityID][]*futago.Node{}, stopped: map[string]int{}}
	r.Engine = engine.New(r)
	for i := range wideNodes {
		n := &futago.Node{ID: futago.FacilityID(fmt.Sprint("n", i)), JobSlots: slots}
		r.byID[n.ID], r.byID["all"] = []*futago.Node{n}, append(r.byID["all"], n)
	}
	s, err := engine.Prepare(futago.JobSession{ID: "s", StartedAt: r.now, Unit: futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{
		{ID: "a", On: "all", Run: &futago.JobCommand{Command: "echo {{node.id}}"}},
		{ID: "b", On: "all", Run: &futago.JobCommand{Command: "true"}, Repeat: &futago.JobRepeat{Times: 2}},
	}}}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	s.ClusterVersion = version
	out, refused := r.Start(r.now, s)
	if refused != nil {
		t.Fatal(refused)
	}
	r.sessions["s"] = s
	r.store(out)
	return r
}

// step requires an input to stay within its budget and to do the same after a restart.
func (r *wideRig) step(input func(*engine.Engine) engine.Effects) {
	restarted := engine.New(r)
	if r.Has("s") {
		r.load(restarted, "s")
	}
	out := input(r.Engine)
	if !reflect.DeepEqual(out, input(restarted)) {
		r.t.Fatalf("a restarted engine has other effects")
	}
	if len(out.Runs) > engine.InputBudget {
		r.t.Fatalf("one input changed %d runs", len(out.Runs))
	}
	for _, a := range out.Actions {
		if a.Stop != nil {
			r.stopped[a.Stop.Run]++
		}
	}
	r.store(out)
}

func (r *wideRig) advance() {
	r.now = r.now.Add(time.Second)
	r.step(func(e *engine.Engine) engine.Effects { return e.Advance(r.now) })
}

func (r *wideRig) drain() {
	for !r.Next().IsZero() {
		r.advance()
	}
}

func (r *wideRig) verb(job futago.JobID, verb futago.JobVerb) {
	r.step(func(e *engine.Engine) engine.Effects {
		out, _ := e.Operate(r.now, futago.JobOperation{Session: "s", Job: job, Verb: verb, Value: new(7)})
		return out
	})
}

func (r *wideRig) results(n int) {
	for range n {
		run := r.open[0]
		r.open = r.open[1:]
		r.store(r.Engine.Ended(r.now, &futago.RunResult{Run: run, End: futago.RunExited}))
	}
}

// finish returns the number of results that the session needed to end.
func (r *wideRig) finish() (results int) {
	for r.drain(); r.Has("s"); r.drain() {
		if len(r.open) == 0 {
			r.t.Fatalf("the session is stuck: %+v", r.jobs)
		}
		results += len(r.open)
		r.results(len(r.open))
	}
	return results
}

func TestFanOut_RunsEachNodeOnce(t *testing.T) {
	tier.Long(t)
	for slots := range 2 {
		r := newWideRig(t, 2, slots)
		if n := r.finish(); n != 3*wideNodes || r.root("s").Status != futago.JobNormal {
			t.Errorf("%d slots: %d runs, session %+v", slots, n, r.root("s"))
		}
	}
}

func TestFanOut_Version1OrdersAllAtOnce(t *testing.T) {
	if r := newWideRig(t, 0, 0); len(r.open) != 2*wideNodes {
		t.Errorf("%d runs ordered", len(r.open))
	}
}

func TestFanOut_StopAndEnd(t *testing.T) {
	for verb, reason := range map[futago.JobVerb]futago.JobReason{futago.JobVerbStop: futago.JobStopped, futago.JobVerbEnd: futago.JobSet} {
		r := newWideRig(t, 2, 1)
		r.drain()
		r.verb("u", verb)
		r.drain()
		if len(r.open) != wideNodes || r.Has("s") != (verb == futago.JobVerbStop) {
			t.Errorf("%s: %d runs ordered, session open: %t", verb, len(r.open), r.Has("s"))
		}
		for _, run := range r.open {
			if r.stopped[run] != 1 {
				t.Fatalf("%s: %s was stopped %d times", verb, run, r.stopped[run])
			}
		}
		r.finish()
		if root := r.root("s"); root.Reason != reason || root.Value != 7 {
			t.Errorf("%s: %+v", verb, root)
		}
	}
}

func TestFanOut_HoldStartsNothing(t *testing.T) {
	r := newWideRig(t, 2, 1)
	r.drain()
	r.verb("u", futago.JobVerbHold)
	r.results(wideNodes)
	r.drain()
	if len(r.open) > 0 {
		t.Fatalf("%d runs were ordered while held", len(r.open))
	}
	r.verb("u", futago.JobVerbRelease)
	if n := r.finish(); n != 2*wideNodes {
		t.Errorf("%d runs after the release", n)
	}
}

func TestFanOut_AnyOperations(t *testing.T) {
	tier.Long(t)
	ids := []futago.JobID{"a", "b", "u"}
	verbs := []futago.JobVerb{futago.JobVerbHold, futago.JobVerbRelease, futago.JobVerbStart, futago.JobVerbStop, futago.JobVerbEnd}
	for seed := range uint64(12) {
		t.Log("seed", seed)
		random := rand.New(rand.NewPCG(seed, 0))
		r := newWideRig(t, 2, random.IntN(2))
		for range 30 {
			switch random.IntN(4) {
			case 0:
				r.verb(ids[random.IntN(len(ids))], verbs[random.IntN(len(verbs))])
			case 1:
				r.results(random.IntN(len(r.open) + 1))
			default:
				r.advance()
			}
		}
		for _, id := range ids {
			r.verb(id, futago.JobVerbRelease)
		}
		r.finish()
	}
}
