package jobalerts

import (
	"context"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/replica/record"
)

// jobResult is the alert for the end status of a single job or net with notify: [failure].
const jobResult = "job-result"

// resultMark is the latest session that raised a job-result alert. The unit's failures do not
// replace it, because they leave out the jobs that never had their turn.
type resultMark struct {
	Day    string `json:"day,omitempty"`
	Number uint64 `json:"number"`
	ID     string `json:"id,omitempty"`
}

const classResultMark record.Class[resultMark] = "job result session"

func (r *round) mark(ctx context.Context, key string) (mark resultMark, changed bool, err error) {
	mark, changed = r.marks[key]
	if !changed {
		mark, _, err = classResultMark.Get(ctx, r.replica.Records(), key)
	}
	return mark, changed, err
}

// superseded reports whether an alert is open for a later business day, or a later run of the same day.
func (r *round) superseded(ctx context.Context, s *session, j *job, subject alert.Subject) (bool, error) {
	mark, changed, err := r.mark(ctx, subject.Key)
	if later := mark.Day > s.day || mark.Day == s.day && mark.Number > s.number; !later || err != nil {
		return false, err
	}
	if other, err := r.session(ctx, mark.ID); err != nil || s.retried(j, other) {
		return false, err
	}
	if changed {
		return true, nil
	}
	return r.isOpen(ctx, subject)
}

// retried reports whether a job has ended after it did in another attempt at the same run, or in a
// run for other variables, whose own failure keeps the alert open while it stands.
func (s *session) retried(j *job, other *session) bool {
	if other == nil || other.job(j.Job) == nil || !j.EndedAt.After(other.job(j.Job).EndedAt) {
		return false
	}
	return s.work.Same(other.work) || s.day == other.day && !failed(j.Status) && other.origin() != "" && other.origin() != s.origin()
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

// results reports each new end of the jobs that ask for it. It returns false if the round is full.
func (r *round) results(ctx context.Context, s *session, before, note *sessionNote) (complete bool, err error) {
	note.Results = copyTimes(before.Results)
	for _, j := range s.jobs {
		if !notifiesFailure(j.def) {
			continue
		}
		for _, e := range r.overwritten(s, j, note.Results[j.Job], j.EndedAt) {
			if !failed(e.status) {
				continue
			}
			if r.resultsFull() {
				return false, nil
			}
			signal := jobSignal(jobResult, s.key(j), s.unit, jobPriority[e.status], e.Trap.Message)
			if err := r.raiseResult(ctx, s, j, signal); err != nil {
				return false, err
			}
			note.Results[j.Job] = e.At
		}
		if j.State != futago.JobEnded {
			continue
		}
		seen := j.EndedAt.Equal(note.Results[j.Job])
		if seen && (!failed(j.Status) || j.overruled() == nil) {
			continue
		}
		signal := jobSignal(jobResult, s.key(j), s.unit, jobPriority[j.Status], "")
		switch {
		case (seen || !failed(j.Status)) && !r.alerts.IsOpen(signal.Subject):
			continue
		case r.resultsFull():
			return false, nil
		case seen:
			err = r.closeOverruled(ctx, s, j, signal)
		case failed(j.Status):
			if signal.Message, signal.Detail, err = r.describeResult(ctx, s, j); err == nil {
				err = r.raiseResult(ctx, s, j, signal)
			}
		default:
			err = r.resolveResult(ctx, s, j, signal)
		}
		if err != nil {
			return false, err
		}
		note.Results[j.Job] = j.EndedAt
	}
	return true, nil
}

func (r *round) resultsFull() bool {
	return len(r.alerts.Pending()) >= maxRoundSignals || r.outputs >= maxRoundUnits || len(r.marks) >= maxRoundWrites
}

// closeOverruled closes the alert that this session raised for a job, after an operator has ended its net as normal.
func (r *round) closeOverruled(ctx context.Context, s *session, j *job, signal alert.Signal) error {
	if mark, _, err := r.mark(ctx, signal.Key); err != nil || mark != (resultMark{s.day, s.number, s.id}) {
		return err
	}
	return r.resolveResult(ctx, s, j, signal)
}

func (r *round) raiseResult(ctx context.Context, s *session, j *job, signal alert.Signal) error {
	if old, err := r.superseded(ctx, s, j, signal.Subject); err != nil {
		return err
	} else if !old {
		r.marks[signal.Key] = resultMark{s.day, s.number, s.id}
	} else if r.alerts.Get(signal.Subject).Priority == alert.Critical { // the later failure still stands
		signal.Priority = alert.Critical
	}
	signal.Kind, signal.Event = alert.Again, s.event
	r.alerts.Send(about(s.id, signal))
	return nil
}

// describeResult names the job, and for a net the jobs that failed within it.
func (r *round) describeResult(ctx context.Context, s *session, j *job) (message, detail string, _ error) {
	texts, causes := []string{s.describe(j)}, s.causes(j)
	for _, k := range causes {
		if stoppedWithNet := j.Reason == futago.JobStopped && k.Reason == j.Reason && k.Detail == j.Detail; k != j && stoppedWithNet {
			texts = append(texts, s.title(k)+" was stopped")
		} else if k != j {
			texts = append(texts, s.describe(k))
		}
	}
	for _, k := range causes[:min(len(causes), maxNamed)] {
		_, output, err := r.evidence(ctx, k)
		if err != nil {
			return "", "", err
		}
		detail += output
	}
	detail = strings.TrimSpace(detail)
	if detail != "" {
		r.outputs++
	}
	return few(texts, "; "), detail, nil
}

// tolerates reports whether a failure of this session still stands, or lies in a branch that was not
// taken again. A net that ends normally despite it needs no repair.
func (s *session) tolerates(f failure) bool {
	j := s.job(f.Job)
	if f.Session != s.id || j == nil || j.overruled() != nil {
		return false
	}
	return failed(j.Status) || j.Reason == futago.JobUnmet
}

// bypassed reports whether an operator has started or ended a job in a net although a failure blocked it.
// The net's normal end then does not show that it tolerates the failure.
func (s *session) bypassed(net *job) bool {
	return slices.ContainsFunc(net.inner, func(j *job) bool {
		return (j.Forced || j.overruled() == j) && j.def.When != nil && s.blocks(*j.def.When) || s.bypassed(j)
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

// resolveResult closes a job's alert, unless a failure within it is not repaired.
func (r *round) resolveResult(ctx context.Context, s *session, j *job, signal alert.Signal) error {
	if old, err := r.superseded(ctx, s, j, signal.Subject); old || err != nil {
		return err
	}
	u, err := r.unitFailures(ctx, s.unit)
	if err != nil {
		return err
	}
	var proof unitFailures
	bypassed := s.bypassed(j)
	for _, f := range u.Failures {
		if findJob(j.def, f.Job) != nil && (bypassed || !j.succeeded() || !s.tolerates(f)) {
			if repaired, err := r.repairs(ctx, s, &proof, f); !repaired || err != nil {
				return err
			}
		}
	}
	switch set := j.overruled(); {
	case j.succeeded() && proof.Unproven == nil:
		signal.Priority, signal.Message = alert.OK, s.title(j)+" succeeded"
		if tolerated := s.causes(j); len(tolerated) > 0 {
			signal.Message = s.title(j) + " ended normally, although " + s.describe(tolerated[0])
		}
	case proof.Unproven != nil:
		signal.Priority, signal.Message = alert.Removed, few(proof.Unproven, "; ")
	case set != nil:
		signal.Priority, signal.Message = alert.Removed, s.title(set)+" was set to normal "+set.Detail
	default:
		return nil
	}
	r.marks[signal.Key] = resultMark{}
	r.alerts.Send(about(s.id, signal))
	return nil
}

// closeRemovedResults closes the alerts of jobs that were removed or no longer ask for them.
func (r *round) closeRemovedResults(ctx context.Context) error {
	keys := map[futago.JobID][]string{}
	for _, subject := range r.alerts.Open(jobResult) {
		unit, _, _ := strings.Cut(subject.Key, "/")
		keys[futago.JobID(unit)] = append(keys[futago.JobID(unit)], subject.Key)
	}
	for unit, list := range keys {
		def, err := r.replica.Store.JobUnit(ctx, unit)
		if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
			return err
		}
		for _, key := range list {
			id := futago.JobID(strings.TrimPrefix(key, string(unit)+"/"))
			if !notifiesFailure(findJob(&def.Job, id)) && !r.full() {
				r.marks[key] = resultMark{}
				r.alerts.Send(jobSignal(jobResult, key, unit, alert.Removed, "the job was removed or no longer notifies failures"))
			}
		}
	}
	return nil
}
