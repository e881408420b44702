package alerting

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/calendar/zone"
	"github.com/futago/futago/internal/alert"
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
	id := alert.Notice{Subject: a.Subject, Unit: a.Unit, Message: a.Message}.Session()
	w.late[a.Subject] = lateJob{sessionJob{id, futago.JobID(job)}, a.ChangedAt}
}

// lateText gives the deadline in the unit's time zone, which the job engine must not read.
func (s *session) lateText(message string) string {
	_, rest, _ := strings.Cut(message, " by ")
	stamp, _, _ := strings.Cut(rest, ";")
	deadline, errTime := time.Parse(time.RFC3339, stamp)
	home, errZone := zone.Load(cmp.Or(s.zone, "UTC"))
	if errTime != nil || errZone != nil {
		return message
	}
	return strings.Replace(message, stamp, deadline.In(home).Format(time.RFC3339), 1)
}

func (r *round) raiseLate(s *session, e report) {
	key := s.id + "/" + string(e.job)
	if j := s.job(e.job); j != nil && slices.Contains(j.def.Notify, "late") {
		key = s.key(j) + ":" + e.must
	}
	late := jobSignal(jobLate, key, s.unit, alert.Warning, s.lateText(e.Trap.Message)+s.pointer())
	late.Expire, late.Again = occurrenceLife, true // a job may have several deadlines
	r.signal(late)
	r.late[late.Subject] = lateJob{e.sessionJob, r.Env.Now()}
}

// closeLate closes the alerts of late jobs that have succeeded since. The deadline stays missed, so that is no recovery.
func (r *round) closeLate(ctx context.Context) (err error) {
	read := map[string]*session{}
	for subject, late := range r.late {
		age := r.Env.Now().Sub(late.at)
		if age >= occurrenceLife {
			delete(r.late, subject)
		}
		if age < statusInterval || r.full() { // a job channel starts nothing for an alert that is over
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
			r.signal(jobSignal(jobLate, subject.Key, s.unit, alert.Removed, s.title(j)+" succeeded after it missed a deadline"+s.pointer()))
			delete(r.late, subject)
		}
	}
	return nil
}
