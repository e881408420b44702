package jobalerts

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// jobLate has the key SESSION/JOB. With notify: [late] there is also a warning with UNIT/JOB:start or UNIT/JOB:end, which a route can name.
const jobLate = "job-late"

// lateJob is what such a warning last reported.
type lateJob struct {
	sessionJob
	at time.Time
}

// noteLate follows a stored alert if it is an open job-late.
func (w *watch) noteLate(a *alert.Alert) {
	if a.Source != alert.FromSystem || a.Name != jobLate || !a.Open() {
		return
	}
	job, _, isWarning := strings.Cut(a.Key[strings.LastIndex(a.Key, "/")+1:], ":")
	if isWarning {
		w.late[a.Subject] = lateJob{sessionJob{a.Session, futago.JobID(job)}, a.ChangedAt}
	}
}

// missedDeadline is kept from its event until a while after the job has caught up. A session's
// state does not tell a missed deadline from one that was excused.
type missedDeadline struct {
	Session string       `json:"session"`
	Unit    futago.JobID `json:"unit"`
	Job     futago.JobID `json:"job"`
	Must    string       `json:"must"`
	At      time.Time    `json:"at"`
	Fact    *futago.Fact `json:"fact"`
	// Over is when the job was seen to have started or ended.
	Over time.Time `json:"over,omitzero"`
	// Repeated says that another session has just missed it too. The alert then stays until a later session has ended.
	Repeated bool `json:"repeated,omitempty"`
}

const classDeadline record.Class[missedDeadline] = "missed deadline"

// remedyTime is how long the else of a deadline may take before the job counts as stuck.
const remedyTime = time.Minute

func (m *missedDeadline) name() string { return m.Session + "/" + string(m.Job) + ":" + m.Must }

func (r *round) raiseLate(s *session, e report) error {
	m := missedDeadline{Session: s.id, Unit: s.unit, Job: e.job, Must: e.must, At: r.Env.Now().UTC(), Fact: s.describeLate(e)}
	for _, o := range r.deadlines.docs {
		m.Repeated = m.Repeated || (o.Unit == m.Unit && o.Job == m.Job && o.Session != m.Session)
	}
	j := s.job(e.job)
	if j != nil && slices.Contains(j.def.Notify, "late") {
		late := about(s.id, jobSignal(jobLate, s.key(j)+":"+e.must, s.unit, alert.Warning, m.Fact))
		late.Expire, late.Kind = task.OccurrenceLife, alert.Again
		r.alerts.Send(late)
		r.late[late.Subject] = lateJob{e.sessionJob, r.Env.Now()}
	}
	r.nextSurvey = time.Time{}
	return r.deadlines.put(r, m.name(), m)
}

// lateJobs returns an obstacle for each missed deadline that still matters.
func (r *round) lateJobs(ctx context.Context) (list []obstacle, err error) {
	var s *session // of the last deadline, which the next may share
	now := r.Env.Now().UTC()
	for _, name := range slices.Sorted(maps.Keys(r.deadlines.docs)) {
		m := r.deadlines.docs[name]
		if !m.Over.IsZero() && now.Sub(m.Over).Abs() > task.OccurrenceLife && !r.full() {
			r.deadlines.delete(r, name)
			continue
		}
		if !m.Over.IsZero() && !m.Repeated {
			continue
		}
		if s == nil || s.id != m.Session {
			if s, err = r.session(ctx, m.Session); err != nil {
				return nil, err
			}
		}
		found, err := r.lateJob(ctx, m, cmp.Or(s, &session{}), now)
		if err != nil {
			return nil, err
		}
		list = append(list, found...)
	}
	return list, nil
}

func (r *round) lateJob(ctx context.Context, m missedDeadline, s *session, now time.Time) (_ []obstacle, err error) {
	j := s.job(m.Job)
	overdue := m.Over.IsZero() && j != nil && j.State != futago.JobEnded && (m.Must == "end" || j.State != futago.JobRunning)
	young := now.Sub(m.At).Abs() < sweepInterval // a job channel starts nothing for an alert that is over
	if !overdue && !young && !r.full() {
		m.Over = cmp.Or(m.Over, now)
		if m.Repeated {
			if m.Repeated, err = r.isLatest(ctx, s); err != nil {
				return nil, err
			}
		}
		err = r.deadlines.put(r, m.name(), m)
	}
	if j == nil || (!m.Over.IsZero() && !m.Repeated) {
		return nil, err
	}
	remedied := slices.ContainsFunc(j.Passed, func(n int) bool {
		d := j.def.Deadlines[n]
		return d.Must == m.Must && d.Else != "" && d.Else != futago.JobVerbHold
	})
	o := newObstacle(s, j, jobLate, m.Must, m.Fact)
	o.nodes = j.owedNodes()
	o.stuck = overdue && (!remedied || now.Sub(m.At) >= remedyTime)
	if !o.stuck && slices.Contains(j.def.Notify, "late") { // it has had its warning
		return nil, err
	}
	if overdue {
		o.fact = withOwedNodes(o.fact, o.nodes)
	}
	return []obstacle{o}, err
}

// isLatest reports whether no later session of the unit has ended.
func (r *round) isLatest(ctx context.Context, s *session) (bool, error) {
	page, err := r.replica.Store.Sessions(ctx, futago.SessionQuery{Unit: s.unit, Limit: 10})
	return !slices.ContainsFunc(page.Sessions, func(h futago.SessionHead) bool {
		return h.Number > s.number && h.Whole.State == futago.JobEnded
	}), err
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
