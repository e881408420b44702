package engine

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
)

// avoidsTwins reports whether the session waits for its twins: those of its unit that run some of its jobs with equal inputs.
func (s *session) avoidsTwins() bool { return s.SafeDefaults && !s.Unit.Parallel && !s.Unit.Alone }

// isImmediate reports whether an operator has asked for a session now, and not for a day or a repair.
func isImmediate(s *futago.JobSession) bool {
	return s.Trigger.Kind == "manual" && s.After == "" && (s.Work == nil || !s.Work.MakeUp)
}

// Twin returns a loaded session for which a prepared one would have to wait, or "". It is for an engine that runs nothing.
func (e *Engine) Twin(now time.Time, start futago.JobSession) string {
	e.now = now
	if s := newSession(e, start); s != nil {
		return s.twin()
	}
	return ""
}

// twin returns a twin that is at work, or "".
func (s *session) twin() (id string) {
	if !s.avoidsTwins() {
		return ""
	}
	for _, o := range s.e.sessions {
		if o.ID > id && o.ID != s.ID && o.Unit.ID == s.Unit.ID && o.hasTurn() && s.repeats(o) && !o.onlyAwaitsPeople() {
			id = o.ID
		}
	}
	return id
}

// repeats reports whether the session would do some of the work of another, which has not started it.
func (s *session) repeats(o *session) bool {
	_, contains := s.index[o.jobs[0].def.ID]
	_, isContained := o.index[s.jobs[0].def.ID]
	return (contains || isContained) && maps.Equal(s.distinctInputs(), o.distinctInputs()) && !s.descendsFrom(o)
}

func (s *session) distinctInputs() map[string]string {
	if s.inputs == nil {
		s.inputs = work.DistinctInputs(&s.JobSession)
	}
	return s.inputs
}

func (s *session) descendsFrom(o *session) bool {
	for s != nil && s != o {
		parent, _, _ := strings.Cut(s.Trigger.Run, "~")
		s = s.e.sessions[parent]
	}
	return s != nil
}

// onlyAwaitsPeople reports whether nothing in an open session goes on until an operator acts.
func (s *session) onlyAwaitsPeople() bool {
	for i := range s.jobs { // a wide job that runs makes the list below costly
		j := &s.jobs[i]
		if j.busy > 0 && slices.ContainsFunc(j.runs, func(r run) bool { return r.active() && r.Node != "" && r.End == "" }) {
			return false
		}
	}
	for i := range s.jobs {
		for _, w := range s.waits(s.e.now, i) {
			child := s.runningChild(i)
			if w.For != "person" && s.jobs[i].HeldBy == "" && (child == nil || !child.onlyAwaitsPeople()) {
				return false
			}
		}
	}
	return true
}

// releaseTwins has the waiting sessions evaluated whose twin now only waits for a person. It reports whether there is such a twin.
func (e *Engine) releaseTwins() (released bool) {
	for id := range e.awaited {
		twin := e.sessions[id]
		if twin != nil && twin.hasTurn() && !twin.onlyAwaitsPeople() {
			continue
		}
		delete(e.awaited, id)
		for _, o := range e.sessions {
			if twin != nil && o.Unit.ID == twin.Unit.ID && o.jobs[0].State == futago.JobWaiting && o.avoidsTwins() {
				o.mark(0)
				released = true
			}
		}
	}
	return released
}
