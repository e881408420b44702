package alerting

import (
	"context"
	"fmt"
	"regexp"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

// sessions reports the jobs that wait for a person.
func (w *watch) sessions(ctx context.Context) error {
	changes := w.replica.Store.RunChanges()
	if w.units != nil && changes == w.changes {
		return nil
	}
	w.units, w.changes = map[string]futago.JobID{}, changes
	var waiting []alert.Signal
	for q := (futago.SessionQuery{Open: true, Limit: futago.MaxPage}); ; {
		page, err := w.replica.Store.Sessions(ctx, q)
		if err != nil {
			return err
		}
		for _, s := range page.Sessions {
			w.units[s.ID] = s.Unit
			for _, p := range s.Persons {
				what := "waits for approval"
				if p.Node != "" {
					what = fmt.Sprintf("may or may not have run on %s, and waits for a decision", p.Node)
				}
				waiting = append(waiting, system("job-waiting", s.ID+"/"+string(p.Job), alert.Warning,
					fmt.Sprintf("job %s of %s %s; see futago session show %s", p.Job, s.Unit, what, s.ID)))
			}
		}
		if q.Before = page.Next; page.Next == 0 {
			w.reconcile("job-waiting", "the job no longer waits", waiting...)
			return nil
		}
	}
}

// jobReport matches the job engine's events. Their text is hashed state, so it is stable.
var jobReport = regexp.MustCompile(`^(?:session (\S+) of (\S+)|job (\S+) of session (\S+)) (?:ended as (\w+)|did not) `)

var jobPriority = map[futago.JobStatus]alert.Priority{futago.JobNormal: alert.OK, futago.JobWarning: alert.Warning, futago.JobAbnormal: alert.Critical}

// jobReports reports failed and late jobs.
func (w *watch) jobReports(ctx context.Context) error {
	next := w.replica.Machine.Applied().NextEvent
	if w.cursor.Event+1 >= next {
		return nil
	}
	page, err := w.replica.Store.Events(ctx, futago.EventQuery{
		Kinds: []futago.Kind{futago.KindInternal}, After: w.cursor.Event, Before: next, Ascending: true, Limit: futago.MaxPage,
	})
	if err != nil {
		return err
	}
	if w.cursor.Event = page.Next; page.Next == 0 {
		w.cursor.Event = next - 1
	}
	for _, e := range page.Events {
		m := jobReport.FindStringSubmatch(e.Trap.Message)
		if m == nil || e.Trap.Own == nil || e.Trap.Own.Topic != "jobs" || e.Reason == futago.ReasonReplayed {
			continue
		}
		session, whole, job, status := m[1]+m[4], m[2], m[3], futago.JobStatus(m[5])
		if status == "" {
			w.occurred("job-late", session+"/"+whole+job, e.Trap.Message)
			continue
		}
		s := system("job-failed", string(w.units[session]), jobPriority[status], e.Trap.Message)
		if s.Event = e.ID; whole != "" {
			if s.Key, err = w.unitOf(ctx, session, whole); err != nil {
				return err
			}
		}
		// A job in a session that is still open only ever makes the alert worse.
		if whole != "" || s.Key != "" && s.Priority.Rank() >= w.open[s.Subject].Rank() {
			w.emit(s)
		}
	}
	return nil
}

// unitOf returns the unit of a session. Its first job is the unit unless only a part was started.
func (w *watch) unitOf(ctx context.Context, session, first string) (string, error) {
	if _, err := w.replica.Store.JobUnit(ctx, futago.JobID(first)); futago.CodeOf(err) != futago.CodeNotFound {
		return first, err
	}
	s, err := w.replica.Store.Session(ctx, session)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return first, nil
	}
	return string(s.Start.Unit.ID), err
}
