package engine

import (
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// session is a tree of jobs under way.
type session struct {
	futago.JobSession
	e      *Engine
	jobs   []job // each before those within it; the first stands for the session
	index  map[futago.JobID]int
	due    []int             // jobs to look at, ascending
	links  []link            // to other sessions
	inputs map[string]string // see distinctInputs
}

// job is one job of a session: its definition, its state, and what is derived from these.
type job struct {
	futago.SessionJob
	def  *futago.Job
	runs []run // by node

	parent int   // -1 for the first
	last   int   // those within it are the ones after it, up to here
	after  []int // jobs that may go on when this one is over
	needs  []int // jobs whose output or end value it contains
	// finders are those whose output it contains, if it needs their success.
	finders []int
	inner   bool // another job of its net depends on how it ends

	turns   []int     // runs that come one after the other; nil when they are to be worked out
	busy    int       // runs that are queued or under way; jobs of a net that have not ended
	alarm   time.Time // when it is looked at without another reason
	changed bool
}

type run struct {
	futago.SessionRun
	changed bool
}

func byNode(a, b run) int { return strings.Compare(string(a.Node), string(b.Node)) }

// link is a condition on another session: the n-th of the job.
type link struct {
	i, n int
	when *futago.JobCondition
}

// newSession returns nil when the unit does not have the job to start.
func newSession(e *Engine, start futago.JobSession) *session {
	s := &session{JobSession: start, e: e, index: map[futago.JobID]int{}}
	top := &s.Unit.Job
	if start.Job != "" {
		top = find(top, start.Job)
	}
	if top == nil {
		return nil
	}
	s.grow(top, -1)
	for i := range s.jobs {
		s.connect(i)
	}
	return s
}

func find(j *futago.Job, id futago.JobID) *futago.Job {
	if j.ID == id {
		return j
	}
	for i := range j.Jobs {
		if found := find(&j.Jobs[i], id); found != nil {
			return found
		}
	}
	return nil
}

func (s *session) grow(def *futago.Job, parent int) {
	i := len(s.jobs)
	s.index[def.ID] = i
	s.jobs = append(s.jobs, job{def: def, parent: parent})
	for k := range def.Jobs {
		s.grow(&def.Jobs[k], i)
	}
	s.jobs[i].last = len(s.jobs) - 1
}

// connect notes for whom the job waits. The first one waits for nothing.
func (s *session) connect(i int) {
	j := &s.jobs[i]
	waits := func(id futago.JobID) (k int, ok bool) {
		if k, ok = s.index[id]; ok && !slices.Contains(s.jobs[k].after, i) {
			s.jobs[k].after = append(s.jobs[k].after, i)
		}
		return k, ok
	}
	for _, id := range s.Unit.Sources(j.def) {
		if k, ok := waits(id); ok {
			j.needs = append(j.needs, k)
		}
	}
	if i == 0 {
		return
	}
	for _, id := range s.Unit.Finders(j.def) {
		if k, ok := s.index[id]; ok && s.SafeDefaults {
			j.finders = append(j.finders, k)
		}
	}
	n := 0
	j.def.When.Each(func(w *futago.JobCondition) {
		switch {
		case w.Unit != "":
			s.links = append(s.links, link{i, n, w})
			n++
		case w.Job != "":
			if k, ok := waits(w.Job); ok && !slices.Contains(w.Ended, futago.JobAny) {
				s.jobs[k].inner = true
			}
		}
	})
}

// load derives what a job's stored state means for its queue and nodes.
func (s *session) load(i int) {
	j := &s.jobs[i]
	in := func(name string, state futago.JobState, node futago.FacilityID) {
		switch state {
		case futago.JobQueued:
			s.e.rooms.stand(name, s.ticket(i, node))
		case futago.JobRunning:
			s.e.rooms.take(name)
		default: // it has no place
		}
	}
	if j.def.Queue != "" {
		in(queueRoom(j.def.Queue), j.State, "")
	}
	for n := range j.runs {
		if r := &j.runs[n]; r.Node != "" {
			in(nodeRoom(r.Node), r.State, r.Node)
		}
	}
}

// count works out how much each job has under way.
func (s *session) count() {
	for i := range s.jobs {
		s.jobs[i].busy = 0
	}
	for i := range s.jobs {
		j := &s.jobs[i]
		if j.parent >= 0 && j.State != futago.JobEnded {
			s.jobs[j.parent].busy++
		}
		for n := range j.runs {
			if j.runs[n].active() {
				j.busy++
			}
		}
	}
}

func (r *run) active() bool { return r.State == futago.JobQueued || r.State == futago.JobRunning }

func (s *session) over() bool { return s.jobs[0].State == futago.JobEnded }

// mark has a job looked at.
func (s *session) mark(i int) {
	if k, found := slices.BinarySearch(s.due, i); !found {
		s.due = slices.Insert(s.due, k, i)
	}
	if k, found := slices.BinarySearch(s.e.pending, s.ID); !found {
		s.e.pending = slices.Insert(s.e.pending, k, s.ID)
	}
}

// markAll marks a job and all within it.
func (s *session) markAll(i int) {
	for k := i; k <= s.jobs[i].last; k++ {
		s.mark(k)
	}
}

// reached reports whether a time has come, and has the job looked at when it comes.
func (s *session) reached(i int, t time.Time) bool {
	if !s.e.now.Before(t) {
		return true
	}
	if j := &s.jobs[i]; j.alarm.IsZero() || t.Before(j.alarm) {
		j.alarm = t
		s.e.wake(alarm{t, s.ID, i})
	}
	return false
}

func (s *session) changed(i int) {
	if j := &s.jobs[i]; !j.changed {
		j.changed = true
		s.e.jobs = append(s.e.jobs, place{s: s, i: i})
	}
}

func (s *session) changedRun(i, n int) {
	if r := &s.jobs[i].runs[n]; !r.changed {
		r.changed = true
		s.e.runs = append(s.e.runs, place{s, i, n})
	}
}

// report is for the event history.
func (s *session) report(severity futago.Severity, i int, message string) {
	s.e.act(Action{Report: &Report{Severity: severity, Session: s.ID, Job: s.jobs[i].def.ID, Message: message}})
}

func (e *Engine) act(a Action) { e.out.Actions = append(e.out.Actions, a) }

func (s *session) ticket(i int, node futago.FacilityID) ticket {
	t := ticket{since: s.jobs[i].QueuedAt, session: s.ID, i: i, node: node}
	if node != "" {
		t.since = s.jobs[i].runs[s.runOn(i, node)].QueuedAt
	}
	return t
}
