package jobalerts

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

var (
	// RecordUnitAlerts gives records of work to the open alerts of releases up to 0.3.0, which are about whole units.
	RecordUnitAlerts = task.Migration{Name: "job-alert-records", Version: clusterversion.Floor, Run: recordUnitAlerts}
	// RecordLateJobs stores the deadline of each job-late alert of 0.4.0, which would otherwise expire while its job is overdue.
	RecordLateJobs = task.Migration{Name: "job-late-deadlines", Version: clusterversion.Floor, Run: recordLateJobs}
)

// unitFailures is the reasons of a unit's one job-failed alert.
type unitFailures struct {
	Failures []unitFailure `json:"failures"`
	Unproven []string      `json:"unproven"`
}

type unitFailure struct {
	Job     futago.JobID     `json:"job"`
	Session string           `json:"session"`
	Day     string           `json:"day"`
	Status  futago.JobStatus `json:"status"`
	At      time.Time        `json:"at"`
	Earlier []string         `json:"earlier"`
}

// resultMark is the session that raised a unit's job-result alert.
type resultMark struct {
	ID string `json:"id"`
}

const (
	classUnitFailures record.Class[unitFailures] = "job unit failures"
	classResultMark   record.Class[resultMark]   = "job result session"
)

// conversion changes documents for a migration. It sends no signal, because the alert engine does
// not run yet. The first sweep of the job alerts makes each alert follow its records.
type conversion struct {
	*round
	log record.Log
}

func newConversion(ctx context.Context, m task.Migrating, names ...string) (conversion, error) {
	alerts, err := m.Replica.Alerts(ctx, nil, names...)
	w := &watch{Env: m.Env, replica: m.Replica, alerts: alerts}
	return conversion{&round{watch: w, changed: map[string]*work.Record{}}, m.Env.RecordLog(m.Replica)}, err
}

// commit writes the changed records and the other documents.
func (c conversion) commit(ctx context.Context) error {
	if err := c.storeRecords(); err != nil || len(c.batch.Writes) == 0 {
		return err
	}
	b, err := record.Begin(ctx, c.log, "migration")
	if err != nil {
		return err
	}
	b.Writes, c.batch.Writes = c.batch.Writes, nil
	clear(c.changed)
	return c.log.Write(ctx, b)
}

func recordUnitAlerts(ctx context.Context, m task.Migrating) error {
	c, err := newConversion(ctx, m, jobFailed, jobResult)
	if err != nil {
		return err
	}
	if err := c.loadRecords(ctx); err != nil {
		return err
	}
	for _, s := range slices.Concat(c.alerts.Open(jobFailed), c.alerts.Open(jobResult)) {
		switch {
		case s.Work != "":
		case s.Name == jobFailed:
			err = c.convertFailures(ctx, s)
		default:
			err = c.convertResult(ctx, s)
		}
		if err != nil {
			return err
		}
	}
	if err := c.waiveClosed(ctx); err != nil {
		return err
	}
	if err := m.DeleteAll(ctx, string(classUnitFailures)); err != nil {
		return err
	}
	return m.DeleteAll(ctx, string(classResultMark))
}

// waiveClosed gives up the work whose alert a leader without records has closed.
func (c conversion) waiveClosed(ctx context.Context) error {
	for _, x := range c.where(func(x *work.Record) bool { return x.Alerts.Shared && x.Alerts.Priority != "" }) {
		if c.alerts.IsOpen(failedSubject(x)) {
			continue
		}
		x.Waive(work.Waiver{Work: x.ID, Why: work.AlertClosed, At: c.Env.Now().UTC()})
		if err := c.keepActive(ctx, x); err != nil {
			return err
		}
	}
	return nil
}

func (c conversion) keepActive(ctx context.Context, x *work.Record) error {
	c.active[x.ID], c.changed[x.ID] = x, x
	return c.commit(ctx)
}

func (c conversion) convertFailures(ctx context.Context, s alert.Subject) error {
	old, found, err := classUnitFailures.Get(ctx, c.log, s.Key)
	if err != nil {
		return err
	}
	unit := futago.JobID(s.Key)
	if !found && !c.isHeld(s) { // 0.1.0 kept no reasons
		page, err := c.replica.Store.Sessions(ctx, futago.SessionQuery{Unit: unit, Result: "failed", Limit: 1})
		if err != nil {
			return err
		}
		for _, h := range page.Sessions {
			old.Failures = []unitFailure{{Session: h.ID}}
		}
	}
	for _, f := range old.Failures {
		for _, id := range append(f.Earlier, f.Session) {
			x, err := c.recordOfSession(ctx, id)
			if err != nil {
				return err
			}
			if x == nil {
				x = work.NewLost(unit, f.Day, work.JobRecord{Job: f.Job, At: f.At, Status: f.Status, Session: id})
			}
			if c.active[x.ID] != nil && x.Alerts.Priority != "" {
				continue
			}
			x.Alerts.Shared, x.Alerts.Unproven = true, old.Unproven != nil
			x.Alerts.Priority = string(cmp.Or(jobPriority[x.Worst()], c.alerts.Get(s).Priority))
			x.Alerts.Message = ownMessage(x) // the alert keeps its text until something changes
			if err := c.keepActive(ctx, x); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c conversion) convertResult(ctx context.Context, s alert.Subject) error {
	mark, found, err := classResultMark.Get(ctx, c.log, s.Key)
	if !found || err != nil {
		return err
	}
	x, err := c.recordOfSession(ctx, mark.ID)
	if x == nil || err != nil {
		return err
	}
	job := futago.JobID(s.Key[strings.Index(s.Key, "/")+1:])
	x.Alerts.Shared, x.Alerts.Results = true, copyTimes(x.Alerts.Results)
	x.Alerts.Results[job] = x.Last().At
	return c.keepActive(ctx, x)
}

// recordOfSession returns the record of a session's work, or nil if it has expired without one.
func (c conversion) recordOfSession(ctx context.Context, id string) (*work.Record, error) {
	s, err := c.session(ctx, id)
	if s == nil || err != nil {
		return c.active[id], err
	}
	x, err := c.find(ctx, s.stored.Start.Work.ID)
	if x != nil || err != nil {
		return x, err
	}
	e, err := c.ledger().Of(ctx, s.stored)
	if err != nil {
		return nil, err
	}
	return e.Record, nil
}

func recordLateJobs(ctx context.Context, m task.Migrating) error {
	c, err := newConversion(ctx, m, jobLate)
	if err != nil {
		return err
	}
	for _, a := range c.alerts.Expiring() {
		job, bySession := strings.CutPrefix(a.Key, a.Session+"/")
		if !bySession {
			continue
		}
		said, _, _ := strings.Cut(a.Message, alert.SessionPointer)
		missed := missedDeadline{Session: a.Session, Unit: futago.JobID(a.Unit), Job: futago.JobID(job), Must: "end", At: a.ChangedAt, Fact: fact.Sentence(said)}
		if err := classDeadline.Put(&c.batch, missed.name(), missed); err != nil {
			return err
		}
		if err := c.commit(ctx); err != nil {
			return err
		}
	}
	return nil
}
