package engine

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// look has a job take all steps that it can take now.
func (s *session) look(i int) {
	s.deadlines(i)
	s.timeouts(i)
	j := &s.jobs[i]
	switch {
	case s.unmetAgain(i):
		s.concludeUnmet(i)
	case j.Deferred, s.holder(i) >= 0:
	case j.State == futago.JobWaiting:
		s.begin(i)
	case j.State == futago.JobRunning:
		s.proceed(i)
	}
}

// holder returns the job that holds this one: itself or a net around it; -1 for none.
func (s *session) holder(i int) int {
	for i >= 0 && !s.jobs[i].Held && s.jobs[i].HeldBy == "" {
		i = s.jobs[i].parent
	}
	return i
}

// begin starts a job when it is its turn.
func (s *session) begin(i int) {
	j := &s.jobs[i]
	if j.parent >= 0 && !s.jobs[j.parent].open() {
		return
	}
	if j.Forced && !j.Skip && s.recovers() { // it is resumed, and an operator had started it
		s.enqueueInTurn(i)
		return
	}
	if i == 0 && !s.predecessorDone() {
		return
	}
	if v := s.verdict(i); v == never {
		s.concludeUnmet(i)
		return
	} else if v == open {
		return
	}
	if slices.ContainsFunc(j.needs, func(k int) bool { return s.jobs[k].State != futago.JobEnded }) {
		return
	}
	if j.Skip {
		s.conclude(i, end{reason: futago.JobSkipped, value: &j.def.IfSkipped, detail: j.Detail})
		return
	}
	if c := j.def.Calendar; slices.Contains(s.Closed, c) {
		s.conclude(i, end{reason: futago.JobSkipped, value: &j.def.IfSkipped, detail: fmt.Sprintf("calendar %s does not operate", c)})
		return
	}
	if k := s.failedFinder(i); k >= 0 {
		s.conclude(i, end{reason: futago.JobUnmet, value: j.def.IfUnmet, detail: fmt.Sprintf("it needs a value of job %s, which has not succeeded", s.jobs[k].Job)})
		return
	}
	if err := s.undecidable(i); err != nil {
		s.conclude(i, end{reason: futago.JobFailed, status: futago.JobAbnormal, value: new(-1), detail: err.Error()})
		return
	}
	if s.overrun(i) {
		s.mark(i)
		return
	}
	s.enqueueInTurn(i)
}

func (s *session) concludeUnmet(i int) {
	s.conclude(i, end{reason: futago.JobUnmet, value: s.jobs[i].def.IfUnmet, detail: "its conditions cannot be met any more"})
}

// enqueue starts a job, or queues it if its queue is full.
func (s *session) enqueue(i int) {
	j := &s.jobs[i]
	if q := j.def.Queue; q != "" {
		if room := queueRoom(q); s.e.rooms.free(room, s.e.limit(room)) {
			s.e.rooms.take(room)
		} else {
			j.State, j.QueuedAt = futago.JobQueued, s.e.now
			s.e.rooms.stand(room, s.ticket(i, ""))
			s.changed(i)
			return
		}
	}
	s.launch(i)
}

// open reports whether the jobs of a net may start.
func (j *job) open() bool {
	return j.State == futago.JobRunning && !j.Stopping && j.NextAt.IsZero()
}

// admitted goes on with a job or a run that has got the place for which it stood in line.
func (s *session) admitted(t ticket) {
	if t.node == "" {
		s.launch(t.i)
	} else if !s.declineSlot(t) {
		s.order(t.i, []int{s.runOn(t.i, t.node)})
	}
}

// launch starts a job, which has a place in its queue.
func (s *session) launch(i int) {
	j := &s.jobs[i]
	j.State, j.StartedAt, j.Times, j.Detail = futago.JobRunning, s.e.now, max(j.Times, 1), ""
	if i == 0 {
		s.noteTurn()
	}
	if s.notifiesRounds(i, "start") {
		s.report(futago.SeverityInfo, i, s.title(i)+" started")
	}
	s.changed(i)
	s.enter(i)
}

// enter begins with what is in a job, for the first or a further time.
func (s *session) enter(i int) {
	if s.jobs[i].def.Jobs == nil && s.jobs[i].runs == nil {
		s.spread(i)
	}
	s.mark(i)
	for k := i + 1; k <= s.jobs[i].last; k = s.jobs[k].last + 1 {
		s.mark(k)
	}
}

// leastPause is between two repetitions. Jobs may end without a run, and nets of them be
// repeated within each other: at once, that could be billions of steps for one entry of the log.
const leastPause = time.Second

// proceed goes on with a running job, or ends it.
func (s *session) proceed(i int) {
	j := &s.jobs[i]
	if !j.NextAt.IsZero() && !j.Stopping {
		if s.reached(i, j.NextAt) && s.rewindRuns(i) {
			s.repeat(i)
		}
		return
	}
	if j.Listing {
		s.spread(i)
		s.changed(i)
		s.mark(i)
		return
	}
	if s.triesNextNode(i) && s.overrun(i) {
		s.mark(i)
		return
	}
	if next := s.nextAffordable(i); len(next) > 0 {
		s.ask(i, next)
		return
	}
	if j.busy > 0 || j.Deferred {
		return
	}
	out := s.result(i)
	out.at = s.endOfWork(i)
	r := j.def.Repeat
	if countsAttempts(j.def) {
		j.Times = attemptsUsed(j)
	}
	switch {
	case j.Stopping:
		out = s.stopped(i)
	case j.accepted() != "":
		out.reason, out.detail = futago.JobSet, j.accepted()
	case r != nil && j.Times < r.Times && !out.unknown && !slices.Contains(r.Until, out.status):
		if s.overrun(i) {
			s.mark(i)
			return
		}
		j.NextAt = s.e.now.Add(max(r.Interval.D(), leastPause))
		s.changed(i)
		s.mark(i)
		return
	}
	if j.acts() && slices.ContainsFunc(j.runs, isOwnOrder) {
		s.setRetried(false)
	}
	s.conclude(i, out)
}

// repeat runs a job again: all of a net, or on the nodes where it was not good enough.
func (s *session) repeat(i int) {
	j := &s.jobs[i]
	j.NextAt = time.Time{}
	j.Times++
	s.changed(i)
	for k := i + 1; k <= j.last; k++ {
		s.reset(k)
	}
	s.count()
	s.enter(i)
}

// end is how a job ends. Without a status, that follows from the value; without a value,
// it has neither.
type end struct {
	reason  futago.JobReason
	status  futago.JobStatus
	value   *int
	detail  string
	unknown bool      // a run may or may not have taken place
	at      time.Time // zero for now
}

// conclude ends a job, whatever its state, and all within it that has not ended.
func (s *session) conclude(i int, how end) {
	j := &s.jobs[i]
	s.abandon(i)
	for k := j.last; k > i; k-- {
		if s.jobs[k].State != futago.JobEnded {
			s.conclude(k, end{reason: how.reason, detail: fmt.Sprintf("as %s", j.def.ID)})
		}
	}
	s.vacate(i)
	if s.recovers() {
		early := j.StartedAt.IsZero() && how.reason != futago.JobSkipped
		j.WasHeld, j.WasSkip, j.HeldBy = early && j.Held, early && j.Skip, ""
		if j.SkipDetail = ""; j.WasSkip {
			j.SkipDetail = j.Detail
		}
	}
	j.State, j.EndedAt, j.Reason, j.Status, j.Value, j.Detail = futago.JobEnded, cmp.Or(how.at, s.e.now), how.reason, how.status, 0, how.detail
	j.Held, j.Skip, j.Stopping, j.NextAt = false, false, false, time.Time{}
	j.Deferred, j.Listing, j.Halted = false, false, 0
	j.Kept = how.reason == futago.JobRan && s.allKept(i)
	if how.value != nil {
		j.Value = *how.value
		if how.status == "" {
			j.Status = s.statusOf(j.def, j.Value)
		}
	}
	s.changed(i)
	for _, k := range j.after {
		s.mark(k)
	}
	if p := j.parent; p >= 0 {
		if s.jobs[p].busy--; s.jobs[p].busy == 0 {
			s.mark(p)
		}
	}
	s.judgeAwaited(i)
	s.announce(i)
	s.e.tell(s, i)
	s.wakeWaiting(i)
}

// announce reports an end that somebody should know of, and tells the job that started
// this session.
func (s *session) announce(i int) {
	j := &s.jobs[i]
	severity := map[futago.JobStatus]futago.Severity{
		futago.JobWarning: futago.SeverityWarning, futago.JobAbnormal: futago.SeverityError,
	}[j.Status]
	text := fmt.Sprintf("%s ended as %s with %d", s.title(i), j.Status, j.Value)
	if j.Detail != "" {
		text += ": " + j.Detail
	}
	if severity != 0 {
		s.report(severity, i, text)
	} else if i == 0 || j.Reason == futago.JobRan && s.notifiesRounds(i, "end") {
		s.report(futago.SeverityInfo, i, text)
	}
	if run := s.Trigger.Run; i == 0 && run != "" {
		s.e.ended(&futago.RunResult{Run: run, End: futago.RunExited, ExitCode: j.Value, EndedAt: j.EndedAt, Detail: "session " + s.ID})
	}
}

// title is what reports call a job.
func (s *session) title(i int) string {
	if i == 0 {
		return fmt.Sprintf("session %s of %s", s.ID, s.jobs[i].def.ID)
	}
	return fmt.Sprintf("job %s of session %s", s.jobs[i].def.ID, s.ID)
}

// statusOf sorts an end value.
func (s *session) statusOf(def *futago.Job, value int) futago.JobStatus {
	return batch.StatusOf(def, value, s.runsMonitors())
}

// reset makes a job as it was at first, except for what must not happen twice.
func (s *session) reset(i int) {
	j := &s.jobs[i]
	s.vacate(i)
	j.SessionJob = futago.SessionJob{
		Session: s.ID, Job: j.def.ID, State: futago.JobWaiting, Held: j.def.Hold || j.WasHeld, Skip: j.def.Skip || j.WasSkip,
		WasHeld: j.WasHeld && j.Reason == futago.JobUnmet && !j.def.Hold, // see unmetAgain
		Detail:  j.SkipDetail, Orders: j.Orders, Met: j.Met, TurnAt: j.TurnAt,
	}
	s.excuse(i)
	if j.runs != nil {
		s.e.out.Cleared = append(s.e.out.Cleared, JobKey{s.ID, j.def.ID})
		j.runs, j.turns = nil, nil
	}
	s.changed(i)
	s.mark(i)
}
