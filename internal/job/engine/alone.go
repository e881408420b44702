package engine

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// overlap refuses to start or resume a session of a unit that must run alone while another is open.
func (e *Engine) overlap(s *futago.JobSession) *futago.Error {
	if !s.Unit.Alone {
		return nil
	}
	open := ""
	for id, other := range e.sessions {
		if id != s.ID && other.Unit.ID == s.Unit.ID && other.jobs[0].State != futago.JobEnded {
			open = max(open, id)
		}
	}
	if open == "" {
		return nil
	}
	return stillOpen(s, open)
}

func stillOpen(s *futago.JobSession, open string) *futago.Error {
	return futago.Errorf(futago.CodeConflict, "unit %q runs alone, and its session %s is still open", s.Unit.ID, open).WithAction("wait for that session, or stop it")
}

// admissible refuses a new session that can neither run nor wait for its turn.
func (e *Engine) admissible(next *session) *futago.Error {
	s := &next.JobSession
	if s.Work != nil && (s.Trigger.Kind == "manual" || s.Work.Continues) { // new work is never refused
		if refused := e.otherAttempt(s); refused != nil {
			return refused
		}
	}
	twin := next.twin()
	if twin != "" && isImmediate(s) {
		return futago.Errorf(futago.CodeConflict, "session %s of unit %q is still open, and has the same inputs", twin, s.Unit.ID).
			WithAction("wait for that session or stop it, or set parallel on the unit")
	}
	if twin == "" && s.Unit.IfBusy == "" && !s.Alone && s.After == "" {
		return e.overlap(s)
	}
	waiting := 0
	for _, other := range e.sessions {
		if other.Unit.ID == s.Unit.ID && other.jobs[0].State == futago.JobWaiting {
			waiting++
		}
	}
	if waiting >= batch.MaxWaiting {
		return refuse("%d sessions of unit %q already wait for their turn", waiting, s.Unit.ID).WithAction("see futago sessions --open")
	}
	return nil
}

// wouldOverlap refuses an operation that would run jobs beside another session of a unit that runs alone.
func (s *session) wouldOverlap(op futago.JobOperation) *futago.Error {
	starts := op.Verb == futago.JobVerbStart
	if !s.recovers() {
		if starts && s.over() {
			return s.e.overlap(&s.JobSession)
		}
		return nil
	}
	continues := op.Verb == futago.JobVerbEnd && s.over() && s.index[op.Job] > 0
	reopens := s.over() && (starts || continues || op.Verb == batch.Resume)
	if refused := s.e.otherAttempt(&s.JobSession); reopens && refused != nil {
		return refused
	}
	if s.Unit.Alone && !s.hasTurn() && (starts || continues) {
		if open := s.rival(); open != "" {
			return stillOpen(&s.JobSession, open)
		}
	}
	if reopens {
		return s.callerMustWait()
	}
	return nil
}

// callerMustWait refuses to reopen a nested session while a session above it would have to wait
// for its turn or a queue, because those protect the nested jobs too.
func (s *session) callerMustWait() *futago.Error {
	id, _, nested := strings.Cut(s.Trigger.Run, "~")
	if !nested || s.e.recall(id) == nil {
		return nil
	}
	parent, i, _ := s.e.find(s.Trigger.Run)
	if parent == nil || !parent.recovers() {
		return nil
	}
	if refused := parent.callerMustWait(); refused != nil {
		return refused
	}
	busy := ""
	if parent.takesTurns() && !parent.hasTurn() && parent.rival() != "" {
		busy = "session " + parent.rival()
	}
	for ; i >= 0; i = parent.jobs[i].parent {
		j := &parent.jobs[i]
		if room := queueRoom(j.def.Queue); j.def.Queue != "" && j.State != futago.JobRunning && !s.e.rooms.free(room, s.e.limit(room)) {
			busy = "queue " + j.def.Queue
		}
	}
	if busy == "" {
		return nil
	}
	refused := refuse("it is part of session %s, which must wait for %s", id, busy)
	if s.advisesRepair() {
		return refused.WithAction("use futago job retry %s, which waits, or try again later", id)
	}
	return refused.WithAction("use futago session resume %s, which waits, or try again later", id)
}

func (s *session) takesTurns() bool {
	return s.recovers() && (s.Unit.Alone || s.Alone || s.avoidsTwins())
}

func (s *session) hasTurn() bool { return !s.over() && s.jobs[0].State != futago.JobWaiting }

// rival returns a session that keeps this one from beginning, or "".
func (s *session) rival() (id string) {
	for _, o := range s.e.sessions {
		if o != s && o.Unit.ID == s.Unit.ID && o.hasTurn() && (s.Unit.Alone || s.Alone && s.sameTrigger(o)) {
			id = max(id, o.ID)
		}
	}
	return cmp.Or(id, s.twin())
}

// enqueueInTurn is enqueue, except that a session which runs alone waits for [Engine.takeTurns].
func (s *session) enqueueInTurn(i int) {
	if i == 0 && s.takesTurns() {
		s.e.ready = append(s.e.ready, s)
	} else {
		s.enqueue(i)
	}
}

// takeTurns begins the ready sessions that have no rival, oldest first.
func (e *Engine) takeTurns() {
	slices.SortFunc(e.ready, func(a, b *session) int { return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID)) })
	for _, s := range e.ready {
		if s.jobs[0].State != futago.JobWaiting || s.holder(0) >= 0 {
			continue
		}
		if s.rival() == "" {
			s.enqueue(0)
		} else if twin := s.twin(); twin != "" {
			e.awaited[twin] = true
		}
	}
	e.ready = nil
}

// wakeWaiting evaluates the unit's waiting sessions when this one gives up its turn.
func (s *session) wakeWaiting(i int) {
	if i > 0 {
		return
	}
	for _, o := range s.e.sessions {
		if o.jobs[0].State == futago.JobWaiting && (o.After == s.ID || o.takesTurns() && o.Unit.ID == s.Unit.ID) {
			o.mark(0)
		}
	}
	s.continueRanges()
}

// continueRanges begins the days that wait for a failed session which this one has made up.
func (s *session) continueRanges() {
	if !s.recovers() || !batch.Succeeded(&s.jobs[0].SessionJob) {
		return
	}
	var next []*session
	for _, o := range s.e.sessions {
		if o.Unit.ID != s.Unit.ID || o.over() || !o.origin().IsZero() || s.e.wholeOf(o.After).State != futago.JobEnded {
			continue
		}
		if failed, found := s.e.stored(o.After); found && s.makesUp(&failed.Start) {
			next = append(next, o)
		}
	}
	slices.SortFunc(next, func(a, b *session) int { return cmp.Compare(a.ID, b.ID) })
	for _, o := range next {
		o.noteTurn()
	}
}

// predecessorDone reports whether the previous day of a range has succeeded. Stopping a day
// that has not begun stops the days after it.
func (s *session) predecessorDone() bool {
	if s.After == "" || !s.origin().IsZero() {
		return true
	}
	switch before := s.e.wholeOf(s.After); {
	case before.State != futago.JobEnded:
	case before.Status != futago.JobAbnormal || before.Reason == futago.JobSkipped:
		s.noteTurn()
		return true
	case cancelled(before):
		s.conclude(0, end{reason: futago.JobStopped, value: new(-1), detail: "with session " + s.After})
	}
	return false
}

// cancelled reports whether a session was stopped as failed before it began.
func cancelled(whole futago.SessionJob) bool {
	return whole.Reason == futago.JobStopped && whole.Status == futago.JobAbnormal && whole.StartedAt.IsZero()
}

func (s *session) noteTurn() {
	if s.After != "" && s.origin().IsZero() {
		s.jobs[0].TurnAt = s.e.now
		s.changed(0)
		s.markAll(0)
	}
}

// origin is the time from which elapsed counts. It is zero until the previous day has succeeded.
func (s *session) origin() time.Time {
	if s.After != "" {
		return s.jobs[0].TurnAt
	}
	return s.StartedAt
}
