package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// verbs has the states in which each verb can be used.
var verbs = []struct {
	verb   futago.JobVerb
	states []futago.JobState
}{
	{futago.JobVerbStart, []futago.JobState{futago.JobWaiting, futago.JobQueued, futago.JobRunning, futago.JobEnded}},
	{futago.JobVerbHold, []futago.JobState{futago.JobWaiting, futago.JobQueued, futago.JobRunning}},
	{futago.JobVerbRelease, []futago.JobState{futago.JobWaiting, futago.JobQueued, futago.JobRunning}},
	{futago.JobVerbSkip, []futago.JobState{futago.JobWaiting, futago.JobQueued}},
	{futago.JobVerbStop, []futago.JobState{futago.JobWaiting, futago.JobQueued, futago.JobRunning}},
	{futago.JobVerbEnd, []futago.JobState{futago.JobWaiting, futago.JobQueued, futago.JobRunning, futago.JobEnded}},
	{futago.JobVerbApprove, []futago.JobState{futago.JobRunning}},
	{futago.JobVerbDeny, []futago.JobState{futago.JobRunning}},
}

// Verbs returns what can be asked of a job in a state. Whether it can be done depends on
// more, which [Engine.Operate] then says.
func Verbs(state futago.JobState) (list []futago.JobVerb) {
	for _, v := range verbs {
		if slices.Contains(v.states, state) {
			list = append(list, v.verb)
		}
	}
	return list
}

func refuse(format string, args ...any) *futago.Error {
	return futago.Errorf(futago.CodeConflict, format, args...)
}

// operate does what a verb says, or says why it cannot be done and changes nothing.
func (s *session) operate(i int, op futago.JobOperation) *futago.Error {
	j := &s.jobs[i]
	defer s.passHold(i)
	if op.Verb == batch.Resume && op.IfUnknown && s.ClusterVersion >= clusterversion.V6 {
		return s.retryUnknown(i)
	}
	if op.Verb == batch.Resume && s.recovers() && len(op.Nodes) == 0 {
		return s.resume(i)
	}
	if !slices.Contains(Verbs(j.State), op.Verb) && !s.forNextTurn(i, op.Verb) {
		return refuse("job %s is in state %s, where %q cannot be done", j.def.ID, j.State, op.Verb).WithAction("%s", s.insteadOf(i, op.Verb))
	}
	if len(op.Nodes) > 0 && (op.Verb != futago.JobVerbStart || j.State != futago.JobEnded) {
		return refuse("nodes can be chosen only to start a job again that has ended, and %s is %s", j.def.ID, j.State)
	}
	by := "by " + op.By
	if op.Comment != "" {
		by += ": " + op.Comment
	}
	if s.forNextTurn(i, op.Verb) {
		return s.prepareTurn(i, op.Verb, by)
	}
	switch op.Verb {
	case futago.JobVerbStart:
		if op.IfUnknown {
			return s.startUnknown(i)
		}
		return s.start(i, op)
	case futago.JobVerbHold:
		j.Held = true
		s.leaveQueues(i)
	case futago.JobVerbRelease:
		switch {
		case j.Held: // and is skipped now, if somebody said that, too
			j.Held, j.WasHeld, j.Lost = false, false, time.Time{}
		case j.Skip:
			j.Skip, j.Detail = false, ""
		case s.jobs[0].HeldBy != "":
			return s.heldOutside()
		default:
			return s.nothingToRelease(i)
		}
		s.markAll(i)
	case futago.JobVerbSkip:
		s.dequeue(i)
		j.Skip, j.Detail = true, by
		s.mark(i)
	case futago.JobVerbStop:
		s.stop(i, end{reason: futago.JobStopped, value: cmp.Or(op.Value, new(-1)), detail: by})
	case futago.JobVerbEnd:
		if op.Value == nil {
			return futago.Errorf(futago.CodeInvalid, "there is no value for job %s to end with", j.def.ID).WithAction("0 is normal for most jobs")
		}
		return s.set(i, end{reason: futago.JobSet, value: op.Value, detail: by})
	default:
		return s.answer(i, op, by)
	}
	s.changed(i)
	return nil
}

// leaveQueues takes a held job, and all within it, out of the queues.
func (s *session) leaveQueues(i int) {
	wide := s.wide(i) // its queued runs leave at their turn, see declineSlot
	for k := i; k <= s.jobs[i].last; k++ {
		if !wide || s.jobs[k].State == futago.JobQueued {
			s.dequeue(k)
		}
	}
}

// answer ends an approval.
func (s *session) answer(i int, op futago.JobOperation, by string) *futago.Error {
	a := s.jobs[i].def.Approval
	switch {
	case a == nil:
		return refuse("job %s asks for no approval", s.jobs[i].def.ID)
	case a.Users != nil && !slices.Contains(a.Users, op.By):
		return futago.Errorf(futago.CodeForbidden, "job %s wants the answer of one of %q", s.jobs[i].def.ID, a.Users)
	case len(s.jobs[i].runs) != 1 || s.jobs[i].runs[0].State != futago.JobRunning:
		return refuse("job %s does not ask now", s.jobs[i].def.ID)
	}
	value := 0
	if op.Verb == futago.JobVerbDeny {
		value = 1
	}
	s.finish(i, 0, futago.RunExited, s.statusOf(s.jobs[i].def, value), value, by)
	return nil
}

// stop ends a job once what it has under way has ended.
func (s *session) stop(i int, how end) {
	j := &s.jobs[i]
	if j.State != futago.JobRunning {
		s.conclude(i, how)
		return
	}
	j.Stopping, j.Held, j.HeldBy, j.Value, j.Detail = true, false, "", *how.value, how.detail
	s.changed(i)
	j.Deferred, j.Listing, j.Halted = false, false, 0
	if !s.bounded() {
		s.dequeue(i)
	}
	s.haltRuns(i)
	for k := i + 1; k <= j.last; k = s.jobs[k].last + 1 {
		switch s.jobs[k].State {
		case futago.JobEnded:
		case futago.JobRunning:
			s.stop(k, end{reason: how.reason, value: new(-1), detail: how.detail})
		default:
			s.conclude(k, end{reason: how.reason, detail: how.detail})
		}
	}
	s.mark(i)
}

// mayStart refuses to start a job unless the nets around it can run.
func (s *session) mayStart(i int) *futago.Error {
	if s.jobs[0].HeldBy != "" {
		return s.heldOutside()
	}
	for p := s.jobs[i].parent; p >= 0; p = s.jobs[p].parent {
		switch net := &s.jobs[p]; {
		case net.Held:
			return refuse("net %s is held", net.def.ID).WithAction("release it first")
		case !net.open() && (net.State != futago.JobEnded || net.StartedAt.IsZero()):
			return refuse("net %s does not run now", net.def.ID).WithAction("start that")
		}
	}
	return nil
}

// start has a job run now, whatever it waits for.
func (s *session) start(i int, op futago.JobOperation) *futago.Error {
	j := &s.jobs[i]
	if refused := s.mayStart(i); refused != nil {
		return refused
	}
	if j.State == futago.JobEnded {
		return s.again(i, op)
	}
	if j.State == futago.JobRunning {
		return s.resolve(i)
	}
	s.dequeue(i)
	j.Held, j.WasHeld, j.Skip, j.Forced = false, false, false, true
	if q := j.def.Queue; q != "" {
		s.e.rooms.take(queueRoom(q))
	}
	s.launch(i)
	return nil
}

// resolve starts again what may or may not have run, or a job that pauses before it is
// repeated.
func (s *session) resolve(i int) *futago.Error {
	j := &s.jobs[i]
	found := !j.NextAt.IsZero()
	if found {
		j.NextAt = s.e.now
		s.changed(i)
	}
	for n := range j.runs {
		if r := &j.runs[n]; r.State == futago.JobRunning && r.End == futago.RunIndeterminate {
			found = true
			s.setRetried(true)
			s.finish(i, n, r.End, "", 0, "")
			s.rewind(i, n)
		}
	}
	if !found {
		return refuse("job %s is running", j.def.ID).WithAction("stop it first")
	}
	s.mark(i)
	return nil
}

// again runs a job that has ended, and makes all that comes after it wait anew.
func (s *session) again(i int, op futago.JobOperation) *futago.Error {
	j, nodes := &s.jobs[i], op.Nodes
	for _, node := range nodes {
		if s.runOn(i, node) < 0 {
			return refuse("job %s has not run on node %s", j.def.ID, node)
		}
	}
	later := s.successors(i)
	for k := range s.jobs {
		if busy := s.jobs[k].busy > 0 && s.jobs[k].def.Jobs == nil; later[k] && busy {
			return refuse("job %s comes after %s and is under way", s.jobs[k].def.ID, j.def.ID).WithAction("stop it first")
		}
	}
	resumes := s.recovers() && !op.Fresh && j.child() != "" && j.Status == futago.JobAbnormal
	if resumes {
		if refused := s.checkChild(i, new(maxChecked)); refused != nil {
			return refused
		}
	}
	s.revive(i, later, s.reset)
	switch {
	case resumes:
		s.retry(i)
	case len(nodes) > 0:
		s.choose(i, nodes)
	default:
		for k := i; k <= j.last; k++ {
			s.reset(k)
		}
	}
	s.setRetried(true)
	s.count()
	return s.start(i, futago.JobOperation{})
}

// choose resets a job, which is to run on some of its nodes alone. What it came to on the
// others counts still, unless one was to be enough.
func (s *session) choose(i int, nodes []futago.FacilityID) {
	j := &s.jobs[i]
	kept := j.runs
	if oneByOne(j.def) {
		kept = slices.DeleteFunc(slices.Clone(kept), func(r run) bool { return !slices.Contains(nodes, r.Node) })
	} else {
		j.runs = nil // what is stored of them stays
	}
	s.reset(i)
	j.runs = kept
	for n := range kept {
		if slices.Contains(nodes, kept[n].Node) {
			kept[n].changed = false
			s.rewind(i, n)
		}
	}
}

// set ends a job at once, or changes how it has ended. Jobs that could not run because of
// that get another chance, and those in a queue are judged anew; those that have run are
// left alone.
func (s *session) set(i int, how end) *futago.Error {
	j := &s.jobs[i]
	if j.State == futago.JobEnded {
		if p := j.parent; p >= 0 && s.jobs[p].StartedAt.IsZero() {
			return refuse("net %s has not run", s.jobs[p].def.ID).WithAction("end that")
		}
		s.revive(i, s.later(i, func(j *job) bool {
			return j.Reason == futago.JobUnmet || j.State == futago.JobQueued || s.recovers() && j.derived()
		}), s.reconsider)
		j.State = futago.JobWaiting
		s.count()
	}
	s.terminate(i, how)
	return nil
}

// later returns which jobs come after one: they wait for it or for a net around it, or
// contain what it puts out. Those within it are not among them, nor those that have done
// nothing yet or that want does not accept, nor what comes only after such.
func (s *session) later(i int, want func(*job) bool) []bool {
	set := make([]bool, len(s.jobs))
	var follow func(k int)
	follow = func(k int) {
		for ; k >= 0; k = s.jobs[k].parent {
			for _, f := range s.jobs[k].after {
				j := &s.jobs[f]
				within := i <= f && f <= s.jobs[i].last
				idle := j.State == futago.JobWaiting || j.parent >= 0 && s.jobs[j.parent].StartedAt.IsZero()
				if set[f] || within || idle || !want(j) {
					continue
				}
				for d := f; d <= j.last; d++ {
					set[d] = true
				}
				for d := f; d <= j.last; d++ {
					follow(d)
				}
			}
		}
	}
	for k := i; k <= s.jobs[i].last; k++ {
		follow(k)
	}
	return set
}

// revive makes jobs wait anew, and has the nets around them and around job i run on.
func (s *session) revive(i int, again []bool, reset func(int)) {
	for k := range again {
		if !again[k] && k != i {
			continue
		}
		for p := s.jobs[k].parent; p >= 0 && !again[p]; p = s.jobs[p].parent {
			if net := &s.jobs[p]; net.State == futago.JobEnded {
				net.State, net.EndedAt = futago.JobRunning, time.Time{}
				net.Reason, net.Status, net.Value, net.Detail = "", "", 0, ""
				if q := net.def.Queue; q != "" {
					net.Forced = true
					s.e.rooms.take(queueRoom(q))
				}
				s.excuse(p)
				s.changed(p)
				s.mark(p)
			}
		}
		if again[k] {
			reset(k)
		}
	}
}
