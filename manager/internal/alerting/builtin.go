package alerting

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/manager/internal/task"
)

const (
	builtinInterval = time.Second
	statusInterval  = 5 * time.Second
	// rereadInterval is how soon a problem that an operator resolved is raised again.
	rereadInterval = time.Minute
	// redundancyGrace lets a manager restart without an alert.
	redundancyGrace = 15 * time.Second
	// occurrenceLife is how long the alert of a failover or a missed deadline stays open.
	occurrenceLife = 15 * time.Minute
	// maxRescan bounds the events that a new leader reads again.
	maxRescan = 100_000
)

// cursor is up to where occurrences have raised their alerts.
type cursor struct {
	Event  uint64                     `json:"event"`
	Term   uint64                     `json:"term"`
	Grants map[string]uint64          `json:"grants,omitempty"` // by failover group
	Drops  map[futago.MemberID]uint64 `json:"drops,omitempty"`
}

const (
	classCursor record.Class[cursor] = "built-in alert cursor"
	cursorName  string               = "cursor"
)

// Builtin raises the alerts that need no set-up.
type Builtin struct {
	Env    task.Env
	Sink   alert.Sink
	Status func(context.Context) futago.ClusterStatus
}

// Run works until ctx is done.
func (b Builtin) Run(ctx context.Context) { b.Env.Loop(ctx, "built-in alerts", b.serve) }

// watch is the state of Builtin on one replica.
type watch struct {
	Builtin
	replica  *task.Replica
	cursor   cursor
	open     map[alert.Subject]alert.Priority
	units    map[string]futago.JobID // of open job sessions; nil until they are read
	changes  uint64                  // of runs, when the sessions were read
	degraded time.Time               // since when redundancy is not full
	signals  []alert.Signal
}

func (b Builtin) serve(ctx context.Context, replica *task.Replica) error {
	if !replica.AwaitRecords(ctx) {
		return nil
	}
	w := &watch{Builtin: b, replica: replica}
	if err := w.load(ctx); err != nil {
		return err
	}
	// Disks do not wait for the first interval, which a short term or a failing step never reaches.
	if w.storage(b.Status(ctx)); len(w.signals) > 0 {
		if err := w.submit(ctx); err != nil {
			return err
		}
	}
	stored, checked, read := w.cursor.Event, time.Now(), time.Now()
	for {
		select {
		case <-time.After(builtinInterval):
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
		if len(w.open) > 0 && time.Since(read) >= rereadInterval {
			if err := w.readOpen(ctx); err != nil {
				return err
			}
			read = time.Now()
		}
		if time.Since(checked) >= statusInterval {
			checked = time.Now()
			w.cluster(b.Status(ctx), checked)
			if err := w.certificates(ctx); err != nil {
				return err
			}
		}
		if err := errors.Join(w.sessions(ctx), w.jobReports(ctx), w.failovers(ctx)); err != nil {
			return err
		}
		if len(w.signals) > 0 || w.cursor.Event-stored > maxRescan {
			if err := w.submit(ctx); err != nil {
				return err
			}
			stored = w.cursor.Event
		}
	}
}

func (w *watch) readOpen(ctx context.Context) error {
	live, err := alert.Live.Scan(ctx, w.replica.Records(), record.Range{})
	w.open = map[alert.Subject]alert.Priority{}
	for _, a := range live {
		if a.Source == alert.FromSystem && a.Open() && a.ExpiresAt.IsZero() {
			w.open[a.Subject] = a.Priority
		}
	}
	return err
}

func (w *watch) load(ctx context.Context) (err error) {
	if err := w.readOpen(ctx); err != nil {
		return err
	}
	var found bool
	if w.cursor, found, err = classCursor.Get(ctx, w.replica.Records(), cursorName); found || err != nil {
		return err
	}
	// History from before the first start raises nothing.
	w.cursor.Event = max(w.replica.Machine.Applied().NextEvent, 1) - 1
	if err := w.failovers(ctx); err != nil {
		return err
	}
	w.signals = nil
	return w.submit(ctx)
}

// submit commits the signals, the last of them together with the cursor.
func (w *watch) submit(ctx context.Context) error {
	for ; len(w.signals) > alert.MaxSignals; w.signals = w.signals[alert.MaxSignals:] {
		if err := w.Sink.Submit(ctx, alert.Input{Signals: w.signals[:alert.MaxSignals]}); err != nil {
			return err
		}
	}
	var b record.Batch
	if err := classCursor.Put(&b, cursorName, w.cursor); err != nil {
		return err
	}
	in := alert.Input{Signals: w.signals, Writes: b.Writes}
	w.signals = nil
	return w.Sink.Submit(ctx, in)
}

func system(name, key string, p alert.Priority, message string) alert.Signal {
	return alert.Signal{Subject: alert.Subject{Source: alert.FromSystem, Name: name, Key: key}, Priority: p, Message: message}
}

func (w *watch) emit(s alert.Signal) {
	if s.Priority == alert.OK && w.open[s.Subject] == "" {
		return
	}
	if w.open[s.Subject] = s.Priority; s.Priority == alert.OK {
		delete(w.open, s.Subject)
	}
	w.signals = append(w.signals, s)
}

func (w *watch) occurred(name, key, message string) {
	s := system(name, key, alert.Warning, message)
	s.Expire = occurrenceLife
	w.signals = append(w.signals, s)
}

// reconcile makes problems the only open alerts of a name.
func (w *watch) reconcile(name, recovery string, problems ...alert.Signal) {
	over := maps.Clone(w.open)
	for _, s := range problems {
		if delete(over, s.Subject); w.open[s.Subject] != s.Priority {
			w.emit(s)
		}
	}
	for s := range over {
		if s.Name == name {
			w.emit(alert.Signal{Subject: s, Priority: alert.OK, Message: recovery})
		}
	}
}

func (w *watch) cluster(st futago.ClusterStatus, now time.Time) {
	w.storage(st)
	switch {
	case st.Redundancy == futago.RedundancyFull:
		w.degraded = time.Time{}
		w.reconcile("redundancy", "redundancy is FULL")
	case w.degraded.IsZero() || len(st.Maintenance) > 0:
		w.degraded = now
	case now.Sub(w.degraded) >= redundancyGrace:
		p := alert.Critical
		if st.Redundancy == futago.RedundancySurvivesOne {
			p = alert.Warning
		}
		w.reconcile("redundancy", "", system("redundancy", "", p, fmt.Sprintf("redundancy is %s: %s", st.Redundancy, strings.Join(st.Findings, "; "))))
	}
	var down []alert.Signal
	for _, g := range st.Groups {
		if g.Needs != "" {
			down = append(down, system("group-down", g.Group, alert.Critical, g.Needs))
		}
	}
	w.reconcile("group-down", "the group no longer needs an operator", down...)
}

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

// failovers reports unplanned moves of the leadership and of failover groups.
func (w *watch) failovers(ctx context.Context) error {
	switches, err := w.replica.Store.Switches(ctx, 0, 5)
	if err != nil {
		return err
	}
	for _, s := range slices.Backward(switches) {
		if s.Term > w.cursor.Term && s.Cause != futago.CausePlanned && s.Cause != futago.CauseStarted {
			w.occurred("failover", "", s.String())
		}
		w.cursor.Term = max(w.cursor.Term, s.Term)
	}
	groups, err := w.replica.Store.GroupStates(ctx)
	grants := map[string]uint64{}
	for _, g := range groups {
		if g.Grant != w.cursor.Grants[g.Group] && g.Event == futago.GroupFailover {
			w.occurred("group-failover", g.Group, fmt.Sprintf("group %s failed over: %s", g.Group, g.Why))
		}
		grants[g.Group] = g.Grant
	}
	w.cursor.Grants = grants
	return err
}
