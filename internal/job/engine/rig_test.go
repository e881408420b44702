package engine_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/replica/outage"
)

// tester is what a test and a property have in common.
type tester interface {
	Helper()
	Logf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// rig is an engine with a store for its parts and a small world.
type rig struct {
	t tester
	*engine.Engine
	now          time.Time
	version      uint32 // of new sessions
	safeDefaults bool
	nodes        []*futago.Node
	scopes       map[futago.FacilityID][]futago.FacilityID
	queues       map[string]int
	outages      outage.List

	sessions map[string]futago.JobSession
	jobs     map[engine.JobKey]futago.SessionJob
	runs     map[engine.JobKey]map[futago.FacilityID]futago.SessionRun

	names   map[string]bool // of orders, ever
	open    []string        // runs that agents have in hand, in the order in which they were ordered
	reports []engine.Report
}

// calendars are there in all tests, whose first day is a Sunday.
var calendars = []futago.Calendar{
	{Name: "closed", TimeZone: "UTC"}, {Name: "weekdays", TimeZone: "UTC", Rules: []futago.CalendarRule{{Days: []string{"mon-fri"}}}},
}

// key names a job of a session.
func key(session string, job futago.JobID) engine.JobKey {
	return engine.JobKey{Session: session, Job: job}
}

func newRig(t tester) *rig {
	r := &rig{
		t: t, now: time.Date(2027, 1, 31, 13, 0, 0, 0, time.UTC),
		scopes: map[futago.FacilityID][]futago.FacilityID{}, queues: map[string]int{},
		sessions: map[string]futago.JobSession{}, jobs: map[engine.JobKey]futago.SessionJob{},
		runs: map[engine.JobKey]map[futago.FacilityID]futago.SessionRun{}, names: map[string]bool{},
	}
	r.Engine = engine.New(r)
	return r
}

func (r *rig) Nodes(id futago.FacilityID) (list []*futago.Node) {
	for _, n := range r.nodes {
		if n.ID == id || slices.Contains(r.scopes[id], n.ID) {
			list = append(list, n)
		}
	}
	return list
}

func (r *rig) Outages() outage.List { return r.outages }

func (r *rig) Places(queue string) int { return r.queues[queue] }

func (r *rig) Ended(unit, job futago.JobID, since time.Time) (list []futago.SessionJob) {
	for _, id := range slices.Sorted(maps.Keys(r.sessions)) {
		j := r.jobs[engine.JobKey{Session: id, Job: job}]
		if r.sessions[id].Unit.ID == unit && j.State == futago.JobEnded && !j.EndedAt.Before(since) {
			list = append(list, j)
		}
	}
	return list
}

// reloaded is an engine that has just been started from what is stored.
func (r *rig) reloaded() *engine.Engine {
	e := engine.New(r)
	for _, id := range slices.Sorted(maps.Keys(r.sessions)) {
		if r.root(id).State != futago.JobEnded {
			r.load(e, id)
		}
	}
	return e
}

func (r *rig) root(session string) futago.SessionJob {
	s := r.sessions[session]
	return r.jobs[engine.JobKey{Session: session, Job: cmp.Or(s.Job, s.Unit.ID)}]
}

func (r *rig) load(e *engine.Engine, session string) {
	s, _ := r.Session(session)
	e.Load(s.Start, s.Jobs, s.Runs)
}

func (r *rig) Session(session string) (batch.Session, bool) {
	var js []futago.SessionJob
	var rs []futago.SessionRun
	for k, j := range r.jobs {
		if k.Session == session {
			js = append(js, j)
			rs = slices.AppendSeq(rs, maps.Values(r.runs[k]))
		}
	}
	start, found := r.sessions[session]
	return batch.Session{Start: start, Jobs: js, Runs: rs}, found
}

// do gives an input to the engine, and to another one that knows only what was stored.
// Both must do the same.
func (r *rig) do(input func(*engine.Engine) (engine.Effects, *futago.Error)) (engine.Effects, *futago.Error) {
	r.t.Helper()
	second := r.reloaded()
	got, refused := input(r.Engine)
	also, refusedToo := input(second)
	if d := gocmp.Diff(got, also, cmpopts.EquateEmpty()); d != "" {
		r.t.Fatalf("an engine that was loaded anew does something else:\n%s", d)
	}
	if (refused == nil) != (refusedToo == nil) {
		r.t.Fatalf("an engine that was loaded anew says %v, and not %v", refusedToo, refused)
	}
	r.store(got)
	return got, refused
}

// stored is what a database gives back of a part.
func stored[T any](t tester, part T) (back T) {
	t.Helper()
	b, err := json.Marshal(part)
	if err == nil {
		err = json.Unmarshal(b, &back)
	}
	if err != nil {
		t.Fatalf("%v", err)
	}
	return back
}

func (r *rig) store(e engine.Effects) {
	r.t.Helper()
	for _, k := range e.Cleared {
		delete(r.runs, k)
	}
	for _, j := range e.Jobs {
		r.jobs[engine.JobKey{Session: j.Session, Job: j.Job}] = stored(r.t, j)
	}
	for _, x := range e.Runs {
		k := engine.JobKey{Session: x.Session, Job: x.Job}
		if r.runs[k] == nil {
			r.runs[k] = map[futago.FacilityID]futago.SessionRun{}
		}
		r.runs[k][x.Node] = stored(r.t, x)
	}
	for _, a := range e.Actions {
		switch {
		case a.Order != nil:
			if r.names[a.Order.Name] {
				r.t.Fatalf("%s is ordered twice", a.Order.Name)
			}
			r.names[a.Order.Name] = true
			for _, n := range a.Order.Nodes {
				r.open = append(r.open, a.Order.Name+":"+string(n))
			}
		case a.Report != nil:
			r.reports = append(r.reports, *a.Report)
		}
	}
}

func (r *rig) start(s futago.JobSession) (engine.Effects, error) {
	r.t.Helper()
	s.ID, s.StartedAt = cmp.Or(s.ID, fmt.Sprintf("s%d", len(r.sessions)+1)), r.now
	s.ClusterVersion = cmp.Or(s.ClusterVersion, r.version)
	s.SafeDefaults = r.safeDefaults
	s, err := engine.Prepare(s, calendars)
	if err != nil {
		return engine.Effects{}, err
	}
	out, refused := r.do(func(e *engine.Engine) (engine.Effects, *futago.Error) { return e.Start(r.now, s) })
	if refused != nil {
		return out, refused
	}
	r.sessions[s.ID] = stored(r.t, s)
	return out, nil
}

func (r *rig) end(res futago.RunResult) engine.Effects {
	r.t.Helper()
	r.open = slices.DeleteFunc(r.open, func(run string) bool { return run == res.Run })
	out, _ := r.do(func(e *engine.Engine) (engine.Effects, *futago.Error) { return e.Ended(r.now, &res), nil })
	return out
}

func (r *rig) began(run string) engine.Effects {
	r.t.Helper()
	out, _ := r.do(func(e *engine.Engine) (engine.Effects, *futago.Error) { return e.Began(r.now, run), nil })
	return out
}

func (r *rig) operate(op futago.JobOperation) (engine.Effects, *futago.Error) {
	r.t.Helper()
	ended := r.root(op.Session).State == futago.JobEnded
	return r.do(func(e *engine.Engine) (engine.Effects, *futago.Error) {
		if ended {
			r.load(e, op.Session)
		}
		return e.Operate(r.now, op)
	})
}

func (r *rig) wait(d time.Duration) engine.Effects {
	r.t.Helper()
	r.now = r.now.Add(d)
	out, _ := r.do(func(e *engine.Engine) (engine.Effects, *futago.Error) { return e.Advance(r.now), nil })
	return out
}

// show writes effects down for people.
func show(e engine.Effects) string {
	var b strings.Builder
	for _, a := range e.Actions {
		switch {
		case a.Order != nil:
			o := a.Order
			fmt.Fprintf(&b, "  order %s", o.Name)
			if o.Nodes != nil {
				fmt.Fprintf(&b, " on %s", strings.Trim(fmt.Sprint(o.Nodes), "[]"))
			}
			switch {
			case o.Start != nil:
				fmt.Fprintf(&b, ": session of %s %s%v", o.Start.Unit, o.Start.Job, o.Start.Variables)
			case o.Monitor != nil:
				fmt.Fprintf(&b, ": monitor %s", o.Monitor.Name)
			default:
				fmt.Fprintf(&b, ": %s", o.Run.Command)
				if o.Run.Task != nil {
					fmt.Fprintf(&b, "%s", o.Run.Task)
				}
				if o.Run.Script != "" {
					fmt.Fprintf(&b, " <<< %s", o.Run.Script)
				}
				for _, k := range slices.Sorted(maps.Keys(o.Run.Env)) {
					fmt.Fprintf(&b, " %s=%q", k, o.Run.Env[k])
				}
			}
			b.WriteByte('\n')
		case a.Stop != nil:
			fmt.Fprintf(&b, "  stop %s\n", a.Stop.Run)
		case a.Report != nil:
			fmt.Fprintf(&b, "  report %s: %s\n", a.Report.Severity, a.Report.Message)
		}
	}
	for _, j := range e.Jobs {
		fmt.Fprintf(&b, "  %s %s", j.Job, j.State)
		for _, flag := range []struct {
			set  bool
			name string
		}{{j.Held, "held"}, {j.HeldBy != "", "held by " + j.HeldBy}, {j.Skip, "to be skipped"}, {j.Stopping, "stopping"}, {!j.NextAt.IsZero(), "again at " + j.NextAt.Format("15:04")}} {
			if flag.set {
				b.WriteString(", " + flag.name)
			}
		}
		if j.State == futago.JobEnded {
			fmt.Fprintf(&b, " %s", j.Reason)
			if j.Status != "" {
				fmt.Fprintf(&b, ": %s %d", j.Status, j.Value)
			}
		}
		b.WriteByte('\n')
	}
	return b.String()
}
