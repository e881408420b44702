package engine

import (
	"cmp"
	"container/heap"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// World is what the engine sees of everything else, at the entry of the log that is being
// applied: the same on every member. Its methods have no errors. One that reads a database keeps its
// first error, and whoever called the engine looks at it before anything is committed.
type World interface {
	// Nodes returns the node with this id, or all nodes of the scope; none when there is no
	// such thing.
	Nodes(id futago.FacilityID) []*futago.Node
	// Places returns how many jobs of a queue run at once, 0 for any number.
	Places(queue string) int
	// Ended returns the ends of a job since a time, in all sessions of a unit, as they were
	// stored.
	Ended(unit, job futago.JobID, since time.Time) []futago.SessionJob
}

// Effects are what follows from an input.
type Effects struct {
	// Actions are to be carried out in order.
	Actions []Action
	// Cleared have lost their runs: those are to be deleted. Then Jobs and Runs are to be
	// stored, each in the place of what was stored for it.
	Cleared []JobKey
	Jobs    []futago.SessionJob
	Runs    []futago.SessionRun
}

// JobKey names a job of a session.
type JobKey struct {
	Session string
	Job     futago.JobID
}

// Action is something to do outside of the engine. Exactly one field is set.
type Action struct {
	Order  *Order
	Stop   *Stop
	Report *Report
}

// Order is a batch of runs to order, one on each node. The name was never used before.
type Order struct {
	Name  string
	Nodes []futago.FacilityID // none for Start
	// StartBefore is when it is too late to start them.
	StartBefore time.Time
	// Exactly one of these is set. Start is a session to start, with Name as the
	// [futago.JobTrigger]'s Run.
	Run     *futago.RunOrder
	Monitor *futago.JobMonitor
	Start   *futago.JobStart
}

// Stop ends a run, and keeps one from being started.
type Stop struct {
	Run string
}

// Report is for the event history.
type Report struct {
	Severity futago.Severity
	Session  string
	Job      futago.JobID
	Message  string
}

// Engine runs the open sessions. It is not safe for concurrent use.
//
// Each input brings its time, and what has come due by then is done first. So it does not
// matter when somebody looks at [Engine.Next]. Time may go back, when another manager leads or
// somebody sets a clock: what has happened stays, and what is to come waits for its time.
type Engine struct {
	world    World
	now      time.Time
	sessions map[string]*session
	pending  []string // sessions with jobs to look at, in order
	linked   []string // sessions that wait for others, in order
	rooms    rooms
	alarms   alarms
	sweepAt  int             // number of alarms
	budget   int             // left for this input
	deferred map[string]bool // sessions that may have deferred jobs
	ready    []*session      // that begin unless another session of their unit runs
	awaited  map[string]bool // sessions for which a twin waits
	recalled []*session      // ended sessions that this input has loaded
	// backdating says that this input is a result which an outage has held back.
	backdating bool

	out  Effects
	jobs []place // that have changed
	runs []place
}

// place is a job of a session, and one of its runs where that matters.
type place struct {
	s      *session
	i, run int
}

// New returns an engine without sessions.
func New(w World) *Engine {
	return &Engine{world: w, deferred: map[string]bool{}, awaited: map[string]bool{}, sessions: map[string]*session{}, rooms: rooms{byName: map[string]*room{}}}
}

// Load brings in a session from its stored parts: after a restart all that are open, and before
// [Engine.Operate] one that has ended.
func (e *Engine) Load(start futago.JobSession, jobs []futago.SessionJob, runs []futago.SessionRun) {
	if e.sessions[start.ID] != nil {
		return
	}
	s := newSession(e, start)
	if s == nil {
		return
	}
	for _, j := range jobs {
		if i, ok := s.index[j.Job]; ok {
			s.jobs[i].SessionJob = j
			if j.Deferred {
				e.deferred[s.ID] = true
			}
		}
	}
	for _, r := range runs {
		if i, ok := s.index[r.Job]; ok {
			s.jobs[i].runs = append(s.jobs[i].runs, run{SessionRun: r})
		}
	}
	for i := range s.jobs {
		slices.SortFunc(s.jobs[i].runs, byNode)
		s.load(i)
	}
	s.count()
	e.add(s)
}

// Has reports whether a session is loaded.
func (e *Engine) Has(session string) bool { return e.sessions[session] != nil }

// Next is when Advance should be called at the latest, zero for never. It may be early.
func (e *Engine) Next() time.Time {
	if len(e.pending) > 0 || len(e.deferred) > 0 {
		return time.Unix(0, 0).UTC() // newly loaded or deferred jobs are due immediately
	}
	for len(e.alarms) > 0 {
		if a := e.alarms[0]; e.awaits(a) {
			return a.at
		}
		heap.Pop(&e.alarms)
	}
	return time.Time{}
}

// awaits reports whether an alarm is still the one that its job waits for.
func (e *Engine) awaits(a alarm) bool {
	s := e.sessions[a.session]
	return s != nil && s.jobs[a.i].alarm.Equal(a.at)
}

// Start begins a session that [Prepare] has made.
func (e *Engine) Start(now time.Time, start futago.JobSession) (Effects, *futago.Error) {
	e.advance(now)
	_, refused := e.begin(start)
	return e.done(), refused
}

func (e *Engine) begin(start futago.JobSession) (*session, *futago.Error) {
	s := newSession(e, start)
	if s == nil {
		return nil, futago.Errorf(futago.CodeNotFound, "unit %q has no job %q", start.Unit.ID, start.Job)
	}
	if e.sessions[start.ID] != nil {
		return nil, futago.Errorf(futago.CodeConflict, "session %q exists already", start.ID)
	}
	if refused := e.admissible(s); refused != nil {
		if parent, i, n := e.find(start.Trigger.Run); parent != nil && parent.jobs[i].runs[n].Child == "" {
			e.ended(&futago.RunResult{Run: start.Trigger.Run, End: futago.RunNotStarted, Detail: refused.Message})
		}
		return nil, refused
	}
	if refused := e.adopt(start); refused != nil {
		return nil, refused
	}
	for i := range s.jobs {
		s.reset(i)
	}
	s.keep()
	s.count()
	s.lookBack()
	e.add(s)
	if parent, i, _ := e.find(start.Trigger.Run); parent != nil {
		parent.passHold(i)
	}
	return s, nil
}

// adopt tells the job which ordered a session that it has begun. It does so once.
func (e *Engine) adopt(start futago.JobSession) *futago.Error {
	run := start.Trigger.Run
	if run == "" {
		return nil
	}
	s, i, n := e.find(run)
	if s == nil || s.jobs[i].runs[n].State != futago.JobRunning || s.jobs[i].runs[n].Child != "" {
		return futago.Errorf(futago.CodeConflict, "no job waits for a session for %s to start", run)
	}
	s.jobs[i].runs[n].Child = start.ID
	s.changedRun(i, n)
	return nil
}

// Starts returns the orders of sessions that nobody has started yet.
func (e *Engine) Starts() (list []Order) {
	for _, id := range slices.Sorted(maps.Keys(e.sessions)) {
		for i := range e.sessions[id].jobs {
			for _, r := range e.sessions[id].jobs[i].runs {
				if r.Start != nil && r.State == futago.JobRunning && r.Child == "" && r.End == "" {
					list = append(list, Order{Name: r.Run, Start: r.Start})
				}
			}
		}
	}
	return list
}

// Ended takes the end of a run, once. One that is no longer waited for changes nothing.
// A run that was refused, or that nobody started in time, has ended as [futago.RunNotStarted].
// That of a session that has begun ends with the session, and not because a manager that
// led before could not start it.
func (e *Engine) Ended(now time.Time, r *futago.RunResult) Effects {
	e.advanceWithin(now, resultBudget)
	if s, i, n := e.find(r.Run); s != nil && s.jobs[i].runs[n].Child == "" {
		e.ended(r)
	}
	return e.done()
}

// Operate does what a person asked for, or says why it cannot be done.
func (e *Engine) Operate(now time.Time, op futago.JobOperation) (Effects, *futago.Error) {
	e.advance(now)
	s := e.sessions[op.Session]
	if s == nil {
		return e.done(), futago.Errorf(futago.CodeNotFound, "session %q does not exist", op.Session)
	}
	refused := futago.Errorf(futago.CodeNotFound, "session %q has no job %q", op.Session, op.Job)
	i, ok := s.index[cmp.Or(op.Job, s.jobs[0].def.ID)]
	if ok {
		refused = cmp.Or(s.unmet(i, op), s.wouldOverlap(op))
	}
	if refused == nil {
		reopens := s.over() && !s.forNextTurn(i, op.Verb)
		retries := op.Verb == batch.Resume || op.Verb == futago.JobVerbStart && s.jobs[i].State == futago.JobEnded
		refused = s.operate(i, op)
		if refused == nil && retries {
			s.creditRetry(op.By)
		}
		if refused == nil && reopens {
			s.reopenCaller()
		}
	}
	out := e.done()
	if s.over() {
		e.drop(s)
	}
	return out, refused
}

// Advance does what has come due. It is to be called at [Engine.Next], and when nodes or
// queues have changed.
func (e *Engine) Advance(now time.Time) Effects {
	e.advance(now)
	e.rooms.open()
	e.settle()
	e.resume()
	return e.done()
}

func (e *Engine) advance(now time.Time) { e.advanceWithin(now, inputBudget) }

func (e *Engine) advanceWithin(now time.Time, budget int) {
	e.now, e.budget = now, budget
	for len(e.alarms) > 0 && !e.now.Before(e.alarms[0].at) {
		if a := heap.Pop(&e.alarms).(alarm); e.awaits(a) {
			s := e.sessions[a.session]
			s.jobs[a.i].alarm = time.Time{}
			s.mark(a.i)
		}
	}
	e.settle()
}

// add has all jobs of a session looked at. That changes nothing in one that was loaded,
// unless something has come due.
func (e *Engine) add(s *session) {
	e.sessions[s.ID] = s
	if s.links != nil {
		i, _ := slices.BinarySearch(e.linked, s.ID)
		e.linked = slices.Insert(e.linked, i, s.ID)
	}
	for i := range s.jobs {
		s.mark(i)
	}
}

// settle looks at jobs until nothing changes any more. The order is by the ids of sessions
// and the places of jobs, so that looking at more of them than necessary makes no difference.
func (e *Engine) settle() {
	for {
		switch {
		case len(e.pending) > 0:
			s := e.sessions[e.pending[0]]
			e.pending = e.pending[1:]
			for len(s.due) > 0 {
				i := s.due[0]
				s.due = s.due[1:]
				s.look(i)
			}
		case len(e.rooms.opened) > 0:
			e.admit()
		case e.releaseTwins():
		case len(e.ready) > 0:
			e.takeTurns()
		default:
			return
		}
	}
}

// done returns what has happened since the last time, and forgets sessions that are over.
func (e *Engine) done() Effects {
	e.settle()
	for _, p := range e.jobs {
		j := &p.s.jobs[p.i]
		j.changed = false
		e.out.Jobs = append(e.out.Jobs, j.SessionJob)
		if p.s.over() {
			e.drop(p.s)
		}
	}
	for _, p := range e.runs {
		// The runs may have been cleared meanwhile, and others made.
		if runs := p.s.jobs[p.i].runs; p.run < len(runs) && runs[p.run].changed {
			runs[p.run].changed = false
			e.out.Runs = append(e.out.Runs, runs[p.run].SessionRun)
		}
	}
	for _, s := range e.recalled {
		if s.over() {
			e.drop(s)
		}
	}
	e.recalled = nil
	e.backdating = false
	out := e.out
	e.out, e.jobs, e.runs = Effects{}, e.jobs[:0], e.runs[:0]
	return out
}

func (e *Engine) drop(s *session) {
	delete(e.sessions, s.ID)
	delete(e.deferred, s.ID)
	e.linked = slices.DeleteFunc(e.linked, func(id string) bool { return id == s.ID })
}
