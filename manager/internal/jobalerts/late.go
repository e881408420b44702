package jobalerts

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/manager/internal/task"
)

// jobLate has the key SESSION/JOB. With notify: [late] it has UNIT/JOB:start or UNIT/JOB:end, which a route can name.
const jobLate = "job-late"

// lateJob is what an open job-late alert last reported.
type lateJob struct {
	sessionJob
	at time.Time
}

// noteLate follows a stored alert if it is an open job-late.
func (w *watch) noteLate(a *alert.Alert) {
	if a.Source != alert.FromSystem || a.Name != jobLate || !a.Open() {
		return
	}
	job, _, _ := strings.Cut(a.Key[strings.LastIndex(a.Key, "/")+1:], ":")
	w.late[a.Subject] = lateJob{sessionJob{a.Session, futago.JobID(job)}, a.ChangedAt}
}

func (r *round) raiseLate(s *session, e report) {
	key := s.id + "/" + string(e.job)
	if j := s.job(e.job); j != nil && slices.Contains(j.def.Notify, "late") {
		key = s.key(j) + ":" + e.must
	}
	late := about(s.id, jobSignal(jobLate, key, s.unit, alert.Warning, s.describeLate(e)))
	late.Expire, late.Kind = task.OccurrenceLife, alert.Again // a job may have several deadlines
	r.alerts.Send(late)
	r.late[late.Subject] = lateJob{e.sessionJob, r.Env.Now()}
}

// closeLate closes the alerts of late jobs that have succeeded since. The deadline stays missed, so that is no recovery.
func (r *round) closeLate(ctx context.Context) (err error) {
	read := map[string]*session{}
	for subject, late := range r.late {
		age := r.Env.Now().Sub(late.at)
		if age >= task.OccurrenceLife {
			delete(r.late, subject)
		}
		if age < sweepInterval || r.full() { // a job channel starts nothing for an alert that is over
			continue
		}
		s, known := read[late.session]
		if !known {
			if s, err = r.session(ctx, late.session); err != nil {
				return err
			}
		}
		read[late.session] = s
		if s == nil {
			continue
		}
		if j := s.job(late.job); j != nil && j.succeeded() {
			r.alerts.Send(about(s.id, jobSignal(jobLate, subject.Key, s.unit, alert.Removed, jobfact.SucceededLate.New(s.title(j)))))
			delete(r.late, subject)
		}
	}
	return nil
}
