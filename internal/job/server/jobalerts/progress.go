package jobalerts

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
)

// progress notifies the starts and normal ends that jobs ask for. It reports whether all fitted the round.
func (r *round) progress(ctx context.Context, s *session, before, note *sessionNote) (complete bool, _ error) {
	note.Started, note.Ended, note.Began, complete = copyTimes(before.Started), copyTimes(before.Ended), copyTimes(before.Began), true
	tell := func(name string, j *job, told map[futago.JobID]time.Time, at time.Time, what *futago.Fact, detail string) {
		if at.IsZero() || at.Equal(told[j.Job]) {
			return
		}
		complete = len(r.alerts.Pending()) < maxRoundSignals
		if !complete {
			return
		}
		told[j.Job] = at
		signal := about(s.id, jobSignal(name, s.key(j), s.unit, alert.Info, what))
		signal.Detail = detail
		r.alerts.Send(signal)
	}
	for _, j := range s.jobs {
		if j.kept() {
			continue
		}
		if slices.Contains(j.def.Notify, "start") {
			for _, e := range r.overwritten(s, j, note.Started[j.Job], j.StartedAt) {
				if e.status == "" {
					tell("job-started", j, note.Started, e.At, jobfact.Started.New(s.title(j)), "")
				}
			}
			tell("job-started", j, note.Started, j.StartedAt, jobfact.Started.New(s.title(j)), "")
		}
		if !slices.Contains(j.def.Notify, "end") {
			continue
		}
		for _, e := range r.overwritten(s, j, note.Ended[j.Job], j.EndedAt) {
			if e.status == futago.JobNormal && j.repeated {
				tell("job-ended", j, note.Ended, e.At, jobfact.Ended.New(s.title(j), nil), "")
			}
		}
		if j.endedNormally() && !j.EndedAt.Equal(note.Ended[j.Job]) {
			var output string
			if slices.Contains(j.def.Notify, "output") {
				if r.resultsFull() {
					return false, nil
				}
				var err error
				if output, err = r.endOutput(ctx, s, j); err != nil {
					return false, err
				}
				r.outputs++
			}
			tell("job-ended", j, note.Ended, j.EndedAt, s.describeEnd(j, note.Began[j.Job]), output)
		}
		if complete && j.inner != nil && !j.repeated && j.State == futago.JobEnded && note.Began[j.Job].IsZero() {
			note.Began[j.Job] = j.StartedAt
		}
	}
	return complete, nil
}

// describeEnd says how a job came to its normal end. began is the first start of a net that has ended before.
func (s *session) describeEnd(j *job, began time.Time) *futago.Fact {
	switch {
	case j.Reason == futago.JobSet:
		return jobfact.EndedAsSet.New(s.title(j), jobfact.Detail(j.Detail))
	case !j.succeeded():
		return jobfact.EndedUnproven.New(s.title(j))
	case !began.IsZero():
		return jobfact.EndedResumed.New(s.title(j), j.EndedAt.Sub(began).Round(time.Second))
	}
	return jobfact.EndedAfter.New(s.title(j), j.EndedAt.Sub(cmp.Or(j.StartedAt, j.EndedAt)).Round(time.Second))
}

func copyTimes(from map[futago.JobID]time.Time) map[futago.JobID]time.Time {
	to := map[futago.JobID]time.Time{}
	maps.Copy(to, from)
	return to
}
