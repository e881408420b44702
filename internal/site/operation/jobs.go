package operation

import (
	"cmp"
	"iter"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/operationfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
)

// OfSession judges a job session. If it is running, nested lists its open nested sessions, which may need a person.
func OfSession(whole *futago.SessionTree) (outcome futago.Progress, nested []string) {
	if whole.State == futago.JobEnded {
		return ofEndedSession(whole), nil
	}
	for j := range jobsOf(whole) {
		for _, w := range j.Waits {
			if w.For == "person" {
				return fact.Outcome(futago.OutcomeNeedsPerson, operationfact.JobNeedsPerson.New(whole.Session, w.Job, w.Node, sentence(w.Detail))), nil
			}
		}
		for _, r := range j.Runs {
			if r.Child != "" && r.State == futago.JobRunning {
				nested = append(nested, r.Child)
			}
		}
	}
	return fact.Outcome(futago.OutcomeRunning, nil), nested
}

// OfStop judges the stop of a session's job, or of the whole session if job is empty. It succeeds when that has ended.
func OfStop(whole *futago.SessionTree, job futago.JobID) futago.Progress {
	stopped := whole
	for j := range jobsOf(whole) {
		if job != "" && j.Job == job {
			stopped = j
			break
		}
	}
	if stopped.State == futago.JobEnded {
		return Succeeded()
	}
	p, _ := OfSession(stopped)
	return p
}

// OfLater judges a later start that has no session.
func OfLater(trigger string, start batch.LaterStart) futago.Progress {
	if start.IsPlanned {
		return fact.Outcome(futago.OutcomeRunning, nil)
	}
	return fact.Outcome(futago.OutcomeFailed, operationfact.StartLeftOut.New(trigger, sentence(start.Problem)))
}

// OfSeries judges the retry of several pieces of work, without what its current session may need.
func OfSeries(s work.Series) futago.Progress {
	switch {
	case s.IsActive():
		return fact.Outcome(futago.OutcomeRunning, nil)
	case s.Stopped != nil:
		return fact.Outcome(futago.OutcomeFailed, s.Stopped)
	}
	return Succeeded()
}

func ofEndedSession(whole *futago.SessionTree) futago.Progress {
	if whole.Status == futago.JobNormal {
		return Succeeded()
	}
	var first *futago.SessionTree
	for j := range jobsOf(whole) {
		isCause := j != whole && j.Jobs == nil && j.Status == whole.Status && j.Reason != futago.JobUnmet && j.Reason != futago.JobSkipped
		if isCause && (first == nil || j.EndedAt.Before(first.EndedAt)) {
			first = j
		}
	}
	job, detail := futago.JobID(""), whole.Detail
	if first != nil {
		job, detail = first.Job, first.Detail
	}
	status := cmp.Or(string(whole.Status), string(whole.Reason))
	return fact.Outcome(futago.OutcomeFailed, operationfact.SessionEndedBadly.New(whole.Session, status, job, sentence(detail)))
}

// jobsOf yields a job and all within it.
func jobsOf(top *futago.SessionTree) iter.Seq[*futago.SessionTree] {
	return func(yield func(*futago.SessionTree) bool) {
		for queue := []*futago.SessionTree{top}; len(queue) > 0 && yield(queue[0]); queue = queue[1:] {
			for i := range queue[0].Jobs {
				queue = append(queue, &queue[0].Jobs[i])
			}
		}
	}
}

// OfRun judges one run.
func OfRun(r *futago.Run) futago.Progress {
	end, detail := string(r.State), ""
	if r.Result != nil {
		detail = r.Result.Detail
	}
	ended := r.State == futago.RunStateEnded && r.Result != nil
	if ended {
		end = string(r.Result.End)
	}
	if ended && r.CutShort() {
		end = string(futago.RunIndeterminate)
	}
	exited := ended && end == string(futago.RunExited)
	switch {
	case !r.State.Over():
		return fact.Outcome(futago.OutcomeRunning, nil)
	case exited && r.Result.ExitCode == 0:
		return Succeeded()
	case exited:
		return fact.Outcome(futago.OutcomeFailed, operationfact.RunExited.New(r.Name, r.Result.ExitCode))
	case end == string(futago.RunIndeterminate):
		return fact.Outcome(futago.OutcomeNeedsPerson, operationfact.RunEndedBadly.New(r.Name, end, sentence(detail)))
	}
	return fact.Outcome(futago.OutcomeFailed, operationfact.RunEndedBadly.New(r.Name, end, sentence(detail)))
}

// weight orders the outcomes of the parts of one operation.
var weight = map[futago.OperationOutcome]int{futago.OutcomeFailed: 1, futago.OutcomeNeedsPerson: 2, futago.OutcomeRunning: 3}

// Together returns the outcome of two parts that run side by side. It is running until both have one.
func Together(a, b futago.Progress) futago.Progress {
	if weight[b.Outcome] > weight[a.Outcome] {
		return b
	}
	return a
}

// sentence returns nil for an empty text.
func sentence(text string) *futago.Fact {
	if text == "" {
		return nil
	}
	return fact.Sentence(text)
}
