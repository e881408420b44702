package jobalerts

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
)

// jobResult is the alert for the end status of a single job or net with notify: [failure].
const jobResult = "job-result"

func resultSubject(x *work.Record, job futago.JobID) alert.Subject {
	if job == x.Unit {
		return subject(x, jobResult, string(x.Unit))
	}
	return subject(x, jobResult, string(x.Unit)+"/"+string(job))
}

func notifiesFailure(def *futago.Job) bool {
	return def != nil && slices.Contains(def.Notify, "failure")
}

// key identifies a job in the alerts that it asks for.
func (s *session) key(j *job) string {
	if j.Job == s.unit {
		return string(s.unit)
	}
	return string(s.unit) + "/" + string(j.Job)
}

// results reports each new failure of the jobs that ask for it. It returns false if the round is full.
func (r *round) results(ctx context.Context, s *session, x *work.Record, before, note *sessionNote) (complete bool, _ error) {
	note.Results = copyTimes(before.Results)
	for _, j := range s.jobs {
		if !notifiesFailure(j.def) || j.kept() {
			continue
		}
		for _, e := range r.overwritten(s, j, note.Results[j.Job], j.EndedAt) {
			if !failed(e.status) {
				continue
			}
			if r.resultsFull() {
				return false, nil
			}
			r.raiseResult(s, x, failure{j.Job, e.status, e.At, e.end()}, "")
			note.Results[j.Job] = e.At
		}
		if j.State != futago.JobEnded || !failed(j.Status) || j.EndedAt.Equal(note.Results[j.Job]) {
			continue
		}
		if r.resultsFull() {
			return false, nil
		}
		message, detail, err := r.describeResult(ctx, s, j)
		if err != nil {
			return false, err
		}
		r.raiseResult(s, x, failure{j.Job, j.Status, j.EndedAt, message}, detail)
		note.Results[j.Job] = j.EndedAt
	}
	return true, nil
}

func (r *round) resultsFull() bool {
	return len(r.alerts.Pending()) >= maxRoundSignals || r.outputs >= maxRoundOutputs
}

func (r *round) raiseResult(s *session, x *work.Record, f failure, detail string) {
	resetAlerts(x)
	x.Alerts.Results = copyTimes(x.Alerts.Results)
	x.Alerts.Results[f.job] = f.at
	signal := signalOf(x, resultSubject(x, f.job), jobPriority[f.status], fact.All(f.fact, x.Subject()), s.id)
	signal.Kind, signal.Event, signal.Detail = alert.Again, s.event, detail
	r.alerts.Send(signal)
}

// describeResult names the job, and for a net the jobs that failed within it.
func (r *round) describeResult(ctx context.Context, s *session, j *job) (message *futago.Fact, detail string, _ error) {
	facts, causes := []*futago.Fact{s.describe(j)}, s.causes(j)
	for _, k := range causes {
		if stoppedWithNet := j.Reason == futago.JobStopped && k.Reason == j.Reason && k.Detail == j.Detail; k != j && stoppedWithNet {
			facts = append(facts, k.stopFact().New(s.title(k)))
		} else if k != j {
			facts = append(facts, s.describe(k))
		}
	}
	for _, k := range causes[:min(len(causes), maxNamed)] {
		_, output, err := r.evidence(ctx, s, k)
		if err != nil {
			return nil, "", err
		}
		detail += output
	}
	detail = strings.TrimSpace(detail)
	if detail != "" {
		r.outputs++
	}
	return fact.All(few(facts)...), detail, nil
}

// bypassed reports whether an operator has started or ended a job in a net although a failure blocked it.
// The net's normal end then does not show that it tolerates the failure.
func (s *session) bypassed(net *job) bool {
	return slices.ContainsFunc(net.inner, func(j *job) bool {
		return (j.Forced || j.overruled()) && j.def.When != nil && s.blocks(*j.def.When) || s.bypassed(j)
	})
}

// blocks reports whether part of a condition rejects the result of a job that did not end normally.
func (s *session) blocks(c futago.JobCondition) bool {
	j := s.job(c.Job)
	switch {
	case j == nil || c.Unit != "":
		return slices.ContainsFunc(c.All, s.blocks) || slices.ContainsFunc(c.Any, s.blocks)
	case j.Status == futago.JobNormal:
		return false
	case c.Values != "":
		return j.Status == "" || !c.Values.Has(j.Value)
	}
	return !slices.Contains(c.Ended, j.Status) && !slices.Contains(c.Ended, futago.JobAny)
}

// followResults closes a record's job-result alerts once nothing is left of their jobs. s is a
// session that counts for the record, or nil.
func (r *round) followResults(ctx context.Context, x *work.Record, s *session) error {
	if len(x.Alerts.Results) == 0 {
		return nil
	}
	unit, err := r.unit(ctx, x.Unit)
	if err != nil {
		return err
	}
	credited := x // job-result is about the job's latest end, whichever work that was for
	if s != nil {
		credited = x.Credited(s.stored)
	}
	for _, id := range slices.Sorted(maps.Keys(x.Alerts.Results)) {
		var def *futago.Job
		if unit != nil {
			def = findJob(&unit.Job, id)
		}
		if !notifiesFailure(def) {
			r.endResult(x, id, alert.Removed, jobfact.NotNotified.New(), "")
			continue
		}
		failedAt, part := x.Alerts.Results[id], credited.Within(func(job futago.JobID) bool { return findJob(def, job) != nil })
		changed := slices.ContainsFunc(part.Jobs, func(j work.JobRecord) bool { return j.At.After(failedAt) })
		switch {
		case changed && part.Complete():
			r.endResult(x, id, alert.OK, jobfact.Succeeded.New(titleOf(x.Unit, id)), part.Last().Session)
		case changed && len(part.Left()) == 0:
			r.endResult(x, id, alert.Removed, part.Waivers(), x.Latest)
		case s != nil && s.tolerates(id, part, failedAt):
			var although *futago.Fact
			if tolerated := s.causes(s.job(id)); len(tolerated) > 0 {
				although = s.describe(tolerated[0])
			}
			r.endResult(x, id, alert.OK, jobfact.Ended.New(titleOf(x.Unit, id), although), s.id)
		}
	}
	return nil
}

// tolerates reports whether a job has ended normally since it failed, although it gave what is left of it a turn.
func (s *session) tolerates(id futago.JobID, part *work.Record, failedAt time.Time) bool {
	net := s.job(id)
	if net == nil || !net.succeeded() || !net.EndedAt.After(failedAt) || s.bypassed(net) {
		return false
	}
	return !slices.ContainsFunc(part.Jobs, func(left work.JobRecord) bool {
		j := s.job(left.Job)
		stands := j != nil && (failed(j.Status) || j.Reason == futago.JobUnmet)
		return left.State == work.Waived || (left.Failed() && !stands)
	})
}

func (r *round) endResult(x *work.Record, job futago.JobID, p alert.Priority, why *futago.Fact, session string) {
	s := resultSubject(x, job)
	delete(x.Alerts.Results, job)
	if r.sharing(x, s) == nil {
		r.alerts.Send(signalOf(x, s, p, why, session))
	}
}

// retireResults closes the job-result alerts of work that is waived.
func (r *round) retireResults(x *work.Record) {
	for _, job := range slices.Sorted(maps.Keys(x.Alerts.Results)) {
		r.endResult(x, job, alert.Removed, cmp.Or(x.Waivers(), workfact.Waived.New()), x.Latest)
	}
}
