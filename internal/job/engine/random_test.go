package engine_test

import (
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/test/tier"
)

func randomRig(t tester) *rig {
	r := newRig(t)
	for i, id := range []futago.FacilityID{"n1", "n2", "n3"} {
		r.nodes = append(r.nodes, &futago.Node{ID: id, JobPriority: i % 2, JobSlots: i})
	}
	r.scopes["all"] = []futago.FacilityID{"n1", "n2", "n3"}
	r.queues["one"], r.queues["two"] = 1, 2
	r.queues["nets"] = 1
	return r
}

// fate is how a run ends that depends on nothing but what is run, where, and for which time.
func (r *rig) fate(run string) futago.RunResult {
	batch, node, _ := strings.Cut(run, ":")
	parts := strings.Split(batch, "~")
	j := r.jobs[key(parts[0], futago.JobID(parts[1]))]
	h := fnv.New32a()
	fmt.Fprint(h, j.Job, node, j.Times)
	made := futago.Output{Tail: []byte("made " + node)}
	return futago.RunResult{Run: run, Facility: futago.FacilityID(node), Stdout: made, EndedAt: r.now.Add(-10 * time.Minute), End: futago.RunExited, ExitCode: max(0, int(h.Sum32()>>8%6)-3)}
}

// A net of 200 jobs comes to the same end, whatever the order in which its runs end.
func TestEngine_OrderOfEndsDoesNotMatter(t *testing.T) {
	tier.Lab(t)
	rapid.Check(t, func(t *rapid.T) {
		seed := rapid.Uint64().Draw(t, "seed")
		m := &maker{Rand: rand.New(rand.NewPCG(seed, 0))}
		unit := m.make("u", rapid.IntRange(1, 200).Draw(t, "jobs"))
		ends := func(order uint64) map[futago.JobID]string {
			r := randomRig(t)
			random := rand.New(rand.NewPCG(seed, order))
			if _, err := r.start(futago.JobSession{Unit: unit}); err != nil {
				t.Fatalf("%v", err)
			}
			for r.root("s1").State != futago.JobEnded {
				switch next := r.Next(); {
				case len(r.open) > 0:
					r.end(r.fate(r.open[random.IntN(len(r.open))]))
				case next.After(r.now):
					r.wait(next.Sub(r.now))
				default:
					t.Fatalf("it waits for %v", r.Waits(r.now, "s1"))
				}
			}
			all := map[futago.JobID]string{}
			for k, j := range r.jobs {
				all[k.Job] = fmt.Sprint(j.State, j.Reason, j.Status, j.Value, j.Times)
			}
			return all
		}
		if d := gocmp.Diff(ends(1), ends(2)); d != "" {
			t.Fatalf("another order leads to another end:\n%s", d)
		}
	})
}

// Whatever happens in whatever order, the rules hold: see check. In the end each session
// can be brought to its end.
func TestEngine_AnyInputs(t *testing.T) {
	tier.Long(t)
	rapid.Check(t, func(t *rapid.T) {
		seed := rapid.Uint64().Draw(t, "seed")
		m := &maker{Rand: rand.New(rand.NewPCG(seed, 0)), wild: true}
		p := player{rig: randomRig(t), maker: m, over: map[string]int{}}
		p.version = rapid.SampledFrom([]uint32{0, 3, 3, 5, 8, 8, 8}).Draw(t, "version")
		m.netQueues, m.runLimits = p.version >= 3, p.version >= 8
		p.units = map[futago.JobID]futago.JobUnit{
			"u":     m.make("u", rapid.IntRange(1, 30).Draw(t, "jobs")),
			"child": {Job: futago.Job{ID: "child", Jobs: []futago.Job{{ID: "c", On: "n1", Run: &futago.JobCommand{Command: "c"}}}}},
		}
		var b strings.Builder
		if err := yamljson.Write(&b, []futago.JobUnit{p.units["u"]}); err != nil {
			t.Fatal(err)
		}
		t.Log(b.String())
		for range rapid.IntRange(1, 120).Draw(t, "inputs") {
			p.input()
		}
		p.finish()
	})
}

type player struct {
	*rig
	*maker
	units map[futago.JobID]futago.JobUnit
	late  time.Time      // the latest time so far: clocks are set back, too
	over  map[string]int // how many still run in rooms that have fewer places than before
}

// input gives the engine something at random.
func (p *player) input() {
	before := maps.Clone(p.jobs)
	var out engine.Effects
	switch n := p.IntN(20); {
	case n < 1 && len(p.sessions) < 4 || len(p.sessions) == 0:
		s := futago.JobSession{Unit: p.units["u"], Alone: p.version >= 3 && p.one(2)}
		if p.version >= 3 && len(p.sessions) > 0 && p.one(3) {
			s.After = "s1"
		}
		out, _ = p.start(s)
	case n < 3 && len(p.Starts()) > 0:
		out = p.begin()
	case n < 7 && len(p.open) > 0 && p.version >= 8:
		out = p.began(pick(p.maker, p.open...))
	case n < 12 && len(p.open) > 0:
		run := pick(p.maker, p.open...)
		res := p.fate(run)
		res.End = pick(p.maker, futago.RunExited, futago.RunExited, futago.RunExited, futago.RunSignalled, futago.RunNotStarted, futago.RunIndeterminate)
		out = p.end(res)
	case n < 14:
		d := time.Duration(p.IntN(45)-5) * time.Minute
		if d > 0 && p.one(2) {
			p.outages = p.outages.With(futago.Period{From: p.now, Until: p.now.Add(d)})
		}
		out = p.wait(d)
	case n < 15:
		out = p.rebuild()
	default:
		session := pick(p.maker, slices.Sorted(maps.Keys(p.sessions))...)
		var ids []futago.JobID
		for k := range p.jobs {
			if k.Session == session {
				ids = append(ids, k.Job)
			}
		}
		slices.Sort(ids)
		op := futago.JobOperation{Session: session, Job: pick(p.maker, ids...), By: "ann", Verb: pick(p.maker,
			futago.JobVerbStart, futago.JobVerbHold, futago.JobVerbRelease, futago.JobVerbSkip, futago.JobVerbStop, futago.JobVerbEnd, futago.JobVerbApprove, futago.JobVerbDeny)}
		if p.version >= 3 && p.one(3) {
			op.Verb, op.Job = batch.Resume, pick(p.maker, op.Job, "")
		}
		if p.one(2) {
			op.Value = new(p.IntN(3))
		}
		for node := range p.runs[key(session, op.Job)] {
			if op.Verb == futago.JobVerbStart && before[key(session, op.Job)].State == futago.JobEnded && node != "" && p.one(3) {
				op.Nodes = append(op.Nodes, node)
			}
		}
		slices.Sort(op.Nodes)
		p.t.Logf("%s %s/%s %v", op.Verb, op.Job, op.Session, op.Nodes)
		var refused *futago.Error
		was := before[key(session, op.Job)]
		allowed := engine.Verbs(was.State)
		if p.version >= 3 && was.State == futago.JobEnded && (was.StartedAt.IsZero() || was.Status != futago.JobAbnormal) {
			allowed = append(allowed, futago.JobVerbHold, futago.JobVerbSkip, futago.JobVerbRelease)
		}
		if out, refused = p.operate(op); refused == nil && op.Verb != batch.Resume && !slices.Contains(allowed, op.Verb) {
			p.t.Fatalf("%s should not have been done", op.Verb)
		}
	}
	p.check(before, out)
}

// rebuild changes queues and nodes. What runs there goes on.
func (p *player) rebuild() engine.Effects {
	maps.Copy(p.over, p.used())
	p.queues[pick(p.maker, "one", "two")] = p.IntN(4)
	p.nodes[p.IntN(len(p.nodes))].JobSlots = p.IntN(4)
	if i := p.IntN(len(p.nodes)); p.one(4) && len(p.nodes) > 1 {
		p.nodes = slices.Delete(p.nodes, i, i+1)
	}
	p.t.Logf("queues %v, %d nodes", p.queues, len(p.nodes))
	return p.wait(0)
}

// begin starts the first session that a job has ordered.
func (p *player) begin() engine.Effects {
	o := pick(p.maker, p.Starts()...)
	out, _ := p.start(futago.JobSession{Unit: p.units[o.Start.Unit], Job: o.Start.Job, Trigger: futago.JobTrigger{Kind: "job", Run: o.Name}})
	return out
}

// finish does what a person would do to get every session to its end.
func (p *player) finish() {
	for range 5000 {
		before := maps.Clone(p.jobs)
		var out engine.Effects
		var waits []futago.JobWait
		op := futago.JobOperation{By: "ann", Verb: futago.JobVerbEnd, Value: new(int)}
		for _, id := range slices.Sorted(maps.Keys(p.sessions)) {
			for _, w := range p.Waits(p.now, id) {
				if waits = append(waits, w); w.For == "person" || w.For == "session" {
					op.Session, op.Job = id, w.Job
				}
			}
		}
		switch next := p.Next(); {
		case waits == nil:
			return
		case len(p.Starts()) > 0:
			out = p.begin()
		case len(p.open) > 0:
			out = p.end(p.fate(p.open[0]))
		case op.Session != "":
			out, _ = p.operate(op)
		case !next.IsZero():
			out = p.wait(next.Sub(p.now))
		default:
			p.t.Fatalf("there is %v to wait for, and nothing comes", waits)
		}
		p.check(before, out)
	}
	p.t.Fatalf("it does not come to an end")
}

// check holds what has happened against the rules.
func (p *player) check(before map[engine.JobKey]futago.SessionJob, out engine.Effects) {
	p.t.Logf("%s", show(out))
	if p.now.After(p.late) {
		p.late = p.now
	}
	for _, j := range out.Jobs {
		k := key(j.Session, j.Job)
		if old := before[k]; j.State == futago.JobRunning && old.State != futago.JobRunning && !j.Forced && !j.StartedAt.Equal(old.StartedAt) {
			p.started(j)
		}
	}
	p.checkRuns(out)
	for id := range p.sessions {
		if p.root(id).State == futago.JobEnded {
			for k, j := range p.jobs {
				if k.Session == id && j.State != futago.JobEnded {
					p.t.Fatalf("session %s has ended, and %s is %s", id, k.Job, j.State)
				}
			}
		} else {
			p.waiting(id)
		}
	}
}

// checkRuns holds the runs against at_once and timeout, and their orders against the values of their nodes.
func (p *player) checkRuns(out engine.Effects) {
	for _, a := range out.Actions {
		if o := a.Order; o != nil && o.Run != nil && o.Run.Env["OWN"] != "" && !slices.Equal(o.Nodes, []futago.FacilityID{futago.FacilityID(o.Run.Env["OWN"])}) {
			p.t.Fatalf("%v get the value of %s", o.Nodes, o.Run.Env["OWN"])
		}
	}
	for k, runs := range p.runs {
		s := p.sessions[k.Session]
		def, _ := find(&s.Unit.Job, k.Job)
		running := 0
		for _, r := range runs {
			if r.State != futago.JobRunning {
				continue
			}
			running++
			limit := r.BeganAt.Add(def.Timeout.D())
			overdue := def.Timeout > 0 && !r.BeganAt.IsZero() && r.End == "" && !p.now.Before(limit)
			if overdue && r.TimedOutAt.IsZero() && !p.jobs[k].Stopping {
				p.t.Fatalf("%s runs past its timeout", r.Run)
			}
			if !r.TimedOutAt.IsZero() && (r.BeganAt.IsZero() || r.TimedOutAt.Before(limit)) {
				p.t.Fatalf("%s is stopped before its timeout", r.Run)
			}
		}
		if def.AtOnce > 0 && running > def.AtOnce {
			p.t.Fatalf("%s runs on %d nodes at once", k.Job, running)
		}
	}
}

// waiting checks that a session says what it waits for, and that this is so.
func (p *player) waiting(id string) {
	waits := p.Waits(p.now, id)
	if len(waits) == 0 {
		p.t.Fatalf("session %s waits for nothing", id)
	}
	used := p.used()
	for _, w := range waits {
		ok := false
		switch w.For {
		case "time":
			ok = w.Until.After(p.now) && !p.Next().IsZero() && !p.Next().After(w.Until) || !w.Until.After(p.late)
		case "run":
			ok = slices.Contains(p.open, w.Detail) || p.runs[key(id, w.Job)][""].Start != nil
		case "room":
			ok = used[w.Detail] >= p.places(w.Detail)
		case "person", "session":
			ok = true
		}
		if !ok {
			p.t.Fatalf("session %s does not wait for %+v", id, w)
		}
	}
}

// used counts who has a place in each queue and on each node.
func (p *player) used() map[string]int {
	used, orderly := map[string]int{}, map[string]int{}
	for k, j := range p.jobs {
		in := func(room string, state futago.JobState) {
			if state == futago.JobRunning {
				used[room]++
				if !j.Forced {
					orderly[room]++
				}
			}
		}
		s := p.sessions[k.Session]
		if def, _ := find(&s.Unit.Job, k.Job); def.Queue != "" {
			in("queue "+def.Queue, j.State)
		}
		for _, r := range p.runs[k] {
			in("node "+string(r.Node), r.State)
		}
	}
	for room, n := range orderly {
		if most := p.places(room); most > 0 && n > max(most, p.over[room]) {
			p.t.Fatalf("%d run in %s at once", n, room)
		}
	}
	for room, n := range p.over {
		p.over[room] = min(n, orderly[room])
	}
	return used
}

func (p *player) places(room string) int {
	kind, id, _ := strings.Cut(room, " ")
	if kind == "queue" {
		return p.queues[id]
	}
	for _, n := range p.nodes {
		if string(n.ID) == id {
			return n.JobSlots
		}
	}
	return 0
}

// find returns a job of a tree, and the net that it is in.
func find(net *futago.Job, id futago.JobID) (def, in *futago.Job) {
	if net.ID == id {
		return net, nil
	}
	for i := range net.Jobs {
		if def, in = find(&net.Jobs[i], id); def != nil {
			if in == nil {
				in = net
			}
			return def, in
		}
	}
	return nil, nil
}

// started checks the conditions of a job that has just started, in the plainest way.
func (p *player) started(j futago.SessionJob) {
	s := p.sessions[j.Session]
	def, net := find(&s.Unit.Job, j.Job)
	if net == nil {
		return // the unit itself
	}
	if parent := p.jobs[key(j.Session, net.ID)]; parent.StartedAt.IsZero() {
		p.t.Fatalf("%s has started before its net", j.Job)
	}
	if !p.holds(&s, def.When, j.Met) {
		p.t.Fatalf("%s has started, and its conditions do not hold", j.Job)
	}
}

func (p *player) holds(s *futago.JobSession, w *futago.JobCondition, met []int) bool {
	one := func(x futago.JobCondition) bool { return p.holds(s, &x, met) }
	switch {
	case w == nil:
		return true
	case w.All != nil:
		return !slices.ContainsFunc(w.All, func(x futago.JobCondition) bool { return !one(x) })
	case w.Any != nil:
		return slices.ContainsFunc(w.Any, one)
	case w.Unit != "":
		return len(met) > 0
	case w.Time != "":
		return !p.now.Before(s.Clock[w.Time])
	case w.Elapsed != 0:
		return p.now.Sub(s.StartedAt) >= w.Elapsed.D()
	}
	j := p.jobs[key(s.ID, w.Job)]
	switch {
	case j.State != futago.JobEnded:
		return false
	case w.Values != "":
		return j.Status != "" && (j.Value == 0 || j.Value == 1)
	case w.Ended == nil:
		return j.Status == futago.JobNormal
	default:
		return w.Ended[0] == futago.JobAny || w.Ended[0] == j.Status
	}
}
