package jobalerts

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/fact/runfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

// The events of the job engine are hashed state, so they keep the wording of their first release
// and have no facts. Nor have the events of triggers below cluster version 4.

// jobReport matches the job engine's events.
var jobReport = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?:session (\S+) of (\S+)|job (\S+) of session (\S+)) (?:ended as (\w+) |did not (\w+) |started$)`)
})

func reportOf(e *futago.Event) (_ report, ok bool) {
	if e.Trap.Own == nil || e.Trap.Own.Topic != "jobs" || e.Reason == futago.ReasonReplayed {
		return report{}, false
	}
	m := jobReport().FindStringSubmatch(e.Trap.Message)
	if m == nil {
		return report{}, false
	}
	return report{e, sessionJob{m[1] + m[4], futago.JobID(m[2] + m[3])}, m[2] != "", futago.JobStatus(m[5]), m[6]}, true
}

// namesNodes reports whether the event of an end says where a command has failed.
func (e report) namesNodes() bool { return strings.Contains(e.Trap.Message, ": on ") }

// end returns what the event of an end says.
func (e report) end() *futago.Fact {
	what, detail, _ := strings.Cut(e.Trap.Message, ": ")
	return jobfact.Because.New(fact.Sentence(what), jobfact.Detail(detail))
}

// describeLate gives the deadline in the unit's time zone, which the job engine must not read.
func (s *session) describeLate(e report) *futago.Fact {
	_, rest, _ := strings.Cut(e.Trap.Message, " by ")
	stamp, verb, _ := strings.Cut(rest, "; now: ")
	deadline, errTime := time.Parse(time.RFC3339, stamp)
	home, errZone := zone.Load(cmp.Or(s.zone, "UTC"))
	if errTime == nil && errZone == nil {
		stamp = deadline.In(home).Format(time.RFC3339)
	}
	title := jobfact.OfSession.New(e.job, e.session)
	if s.unit != "" {
		title = titleOf(s.unit, e.job)
	}
	if e.must == "start" {
		return jobfact.LateStart.New(title, stamp, verb)
	}
	return jobfact.LateEnd.New(title, stamp, verb)
}

// missReport matches the triggers' events about a start that did not take place.
var missReport = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?s)^trigger ([^\s:]+)(?: could not start a session: |: skipping starts: |: it was due .* no session was started$)`)
})

// triggerReport returns the fact of a trigger's event. Of those without one, it converts the missed starts.
func triggerReport(t *futago.Trap) *futago.Fact {
	if t.Own.Fact != nil {
		return t.Own.Fact
	}
	if match := missReport().FindStringSubmatch(t.Message); match != nil {
		return runfact.StartMissed.Recorded(t.Message, match[1])
	}
	return nil
}

// predatesRecords reports whether an event is about a missed start below cluster version 4, which has no record.
func predatesRecords(t *futago.Trap) bool {
	return t.Own.Fact == nil && triggerReport(t) != nil
}

// legacyFailures is how releases up to 0.3.0 keep the reasons of a unit's one job-failed alert.
type legacyFailures struct {
	Failures []legacyFailure `json:"failures"`
	Unproven []string        `json:"unproven"`
}

type legacyFailure struct {
	Job     futago.JobID     `json:"job"`
	Session string           `json:"session"`
	Day     string           `json:"day"`
	Status  futago.JobStatus `json:"status"`
	At      time.Time        `json:"at"`
	Earlier []string         `json:"earlier"`
}

// legacyMark is the session that raised one of their job-result alerts.
type legacyMark struct {
	ID string `json:"id"`
}

const (
	classLegacyFailures record.Class[legacyFailures] = "job unit failures"
	classLegacyMark     record.Class[legacyMark]     = "job result session"
)

// convertLegacy gives the open alerts of a leader of those releases their records, once in each term.
func (r *round) convertLegacy(ctx context.Context) error {
	if r.converted {
		return nil
	}
	for _, s := range slices.Concat(r.alerts.Open(jobFailed), r.alerts.Open(jobResult)) {
		var err error
		switch {
		case r.full():
			return nil
		case s.Work != "":
		case s.Name == jobFailed:
			err = r.convertFailures(ctx, s)
		default:
			err = r.convertResult(ctx, s)
		}
		if err != nil {
			return err
		}
		if s.Work == "" && r.where(func(x *work.Record) bool { return holds(x, s) }) == nil {
			unit, _, _ := strings.Cut(s.Key, "/")
			r.alerts.Retire(s, workfact.Unproven.New(unit))
		}
	}
	for _, x := range r.where(func(x *work.Record) bool { return x.Alerts.Shared && x.Alerts.Priority != "" }) {
		if r.full() {
			return nil
		}
		if r.alerts.IsOpen(failedSubject(x)) {
			continue
		}
		// Such a leader has closed it.
		if err := r.waive(ctx, x, work.Waiver{Why: work.AlertClosed, At: r.Env.Now().UTC()}); err != nil {
			return err
		}
	}
	for _, class := range []string{string(classLegacyFailures), string(classLegacyMark)} {
		docs, err := r.replica.Records().Scan(ctx, class, record.Range{Limit: inboxPage})
		if err != nil {
			return err
		}
		for _, d := range docs {
			r.batch.Writes = append(r.batch.Writes, record.Doc{Class: class, Name: d.Name})
		}
		r.more = r.more || len(docs) == inboxPage
	}
	r.converted = !r.more
	return nil
}

func (r *round) convertFailures(ctx context.Context, s alert.Subject) error {
	old, found, err := classLegacyFailures.Get(ctx, r.replica.Records(), s.Key)
	unit, open := futago.JobID(s.Key), r.alerts.Get(s)
	if err == nil && !found && r.where(func(x *work.Record) bool { return holds(x, s) }) == nil { // 0.1.0 kept no reasons
		var page futago.SessionPage
		page, err = r.replica.Store.Sessions(ctx, futago.SessionQuery{Unit: unit, Result: "failed", Limit: 1})
		for _, h := range page.Sessions {
			old.Failures = []legacyFailure{{Session: h.ID}}
		}
	}
	var list []*work.Record
	for _, f := range old.Failures {
		for _, id := range append(f.Earlier, f.Session) {
			x, errRecord := r.legacyRecord(ctx, id)
			err = cmp.Or(err, errRecord)
			if x == nil {
				x = work.NewLost(unit, f.Day, work.JobRecord{Job: f.Job, At: f.At, Result: work.Result{Status: f.Status, Session: id}})
			}
			if r.active[x.ID] == nil || x.Alerts.Priority == "" {
				x.Alerts.Shared, x.Alerts.Unproven = true, old.Unproven != nil
				x.Alerts.Priority = string(cmp.Or(jobPriority[x.Worst()], open.Priority))
				x.Alerts.Message = ownMessage(x) // the alert keeps its text until something changes
				r.active[x.ID], r.changed[x.ID], list = x, x, append(list, x)
			}
		}
	}
	for i := 0; err == nil && i < len(list); i++ {
		err = r.update(ctx, list[i], nil, unchanged)
	}
	return err
}

func (r *round) convertResult(ctx context.Context, s alert.Subject) error {
	mark, found, err := classLegacyMark.Get(ctx, r.replica.Records(), s.Key)
	if !found || err != nil {
		return err
	}
	x, err := r.legacyRecord(ctx, mark.ID)
	if x == nil || err != nil {
		return err
	}
	job := futago.JobID(s.Key[strings.Index(s.Key, "/")+1:])
	x.Alerts.Shared, x.Alerts.Results = true, copyTimes(x.Alerts.Results)
	x.Alerts.Results[job] = x.Last().At
	r.active[x.ID], r.changed[x.ID] = x, x
	return nil
}

// legacyRecord returns the record of a session's work, or nil if it has expired without one.
func (r *round) legacyRecord(ctx context.Context, id string) (*work.Record, error) {
	s, err := r.session(ctx, id)
	if s == nil || err != nil {
		return r.active[id], err
	}
	x, err := r.find(ctx, s.stored.Start.Work.ID)
	if x != nil || err != nil {
		return x, err
	}
	e, err := r.ledger().Of(ctx, s.stored)
	if err != nil {
		return nil, err
	}
	return e.Record, nil
}

// adoptLate keeps a job-late alert of release 0.4.0 from expiring while its job is still overdue.
func (w *watch) adoptLate(a *alert.Alert) bool {
	job, bySession := strings.CutPrefix(a.Key, a.Session+"/")
	if bySession {
		said, _, _ := strings.Cut(a.Message, alert.SessionPointer)
		m := missedDeadline{Session: a.Session, Unit: futago.JobID(a.Unit), Job: futago.JobID(job), Must: "end", At: a.ChangedAt, Fact: fact.Sentence(said)}
		w.adopted = append(w.adopted, m)
	}
	return bySession
}

// endUnlisted ends the job-waiting alerts that release 0.4.0 has raised for each session.
func (r *round) endUnlisted(ctx context.Context) error {
	listed := map[string]bool{}
	for _, b := range r.blockages.docs {
		listed[b.Name+b.Key] = true
	}
	for _, s := range r.alerts.Open(jobWaiting) {
		if listed[s.Name+s.Key] || r.obstructed[s.Key] || r.full() {
			continue
		}
		id, job, _ := strings.Cut(s.Key, "/")
		if err := r.endBlockage(ctx, blockage{Name: s.Name, Key: s.Key, Session: id, Job: futago.JobID(job)}); err != nil {
			return err
		}
	}
	return nil
}
