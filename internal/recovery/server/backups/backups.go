// Package backups is the leader task that writes scheduled backups. The log has each schedule's
// last result, so a new leader continues the schedule, with a directory on its own host.
package backups

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task"
)

const (
	alertName    = "backup-failed"
	pollInterval = time.Second
	// retryDelay and grace apply unless the schedule's interval is shorter.
	retryDelay = 5 * time.Minute
	grace      = 2 * time.Hour
	// repeatAlert is how soon an alert that an operator resolved is raised again.
	repeatAlert = time.Minute
)

// state is what became of a schedule.
type state struct {
	// Setup identifies the directory and passphrase. After a change of either, a backup is due at once.
	Setup string    `json:"setup"`
	Since time.Time `json:"since"`
	// Current says that Last was written with this setup.
	Current bool    `json:"current,omitempty"`
	Last    written `json:"last,omitzero"`
	// Error is that of the attempt at Failed, unless a later one has succeeded.
	Error  string    `json:"error,omitempty"`
	Failed time.Time `json:"failed,omitzero"`
}

// written is a complete backup.
type written struct {
	At    time.Time `json:"at"`
	Place string    `json:"place"` // manager and host
	File  string    `json:"file"`
}

const states record.Class[state] = "backup state"

func (s *state) due(of *retention.BackupSchedule) time.Time {
	if !s.Current {
		return s.Since
	}
	return of.Due(s.Last.At)
}

// ready also holds if the clock was set back, which must not suspend backups.
func (s *state) ready(of *retention.BackupSchedule, now time.Time) bool {
	if s.Error != "" {
		return now.Sub(s.Failed).Abs() >= min(retryDelay, of.Interval())
	}
	return !s.Current || !now.Before(s.due(of)) || s.Last.At.Sub(now) > grace
}

func stamp(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 UTC") }

func (s *state) latest() string {
	if s.Last.File == "" {
		return "no backup has been written yet"
	}
	return fmt.Sprintf("the latest backup was written to %s on %s, at %s", s.Last.File, s.Last.Place, stamp(s.Last.At))
}

// problem is empty while the schedule is kept.
func (s *state) problem(of *retention.BackupSchedule, now time.Time) (alert.Priority, string) {
	priority, due := alert.Warning, s.due(of)
	overdue := !due.IsZero() && now.Sub(due) > min(grace, of.Interval())
	if overdue {
		priority = alert.Critical
	}
	switch {
	case s.Error != "":
		return priority, fmt.Sprintf("backup %s failed %s; %s", of.Name, s.Error, s.latest())
	case overdue:
		return priority, fmt.Sprintf("backup %s is overdue since %s; %s", of.Name, stamp(due), s.latest())
	}
	return "", ""
}

// Report adds the schedules to a status.
func Report(ctx context.Context, r record.Reader, st *futago.ClusterStatus) {
	schedules, err := retention.BackupSchedules.All(ctx, r)
	if err == nil {
		schedules, err = inSiteZone(ctx, r, schedules)
	}
	for i := 0; err == nil && i < len(schedules); i++ {
		of := &schedules[i]
		var s state
		if s, _, err = states.Get(ctx, r, of.Name); err != nil {
			break
		}
		line := of.Name + ": " + s.latest()
		if _, problem := s.problem(of, st.Now); of.Disabled {
			line = of.Name + ": disabled"
		} else if problem != "" {
			clusterfact.AdviseText(st, problem)
		}
		st.Backups = append(st.Backups, line)
	}
	if err != nil {
		clusterfact.AdviseText(st, "scheduled backups cannot be checked: "+err.Error())
	}
}

// Runner writes the backups that are due, one at a time.
type Runner struct {
	Env     task.Env
	Keys    resource.Keys
	Alerts  alert.Sink
	Cluster string
	// DataDir must not contain the backups.
	DataDir string
	// Backup writes this manager's database.
	Backup func(ctx context.Context, passphrase string, to io.Writer) error
}

// Run works until ctx is done.
func (r Runner) Run(ctx context.Context) { r.Env.Loop(ctx, "scheduled backups", r.serve) }

// worker is the state of a Runner on one replica.
type worker struct {
	Runner
	replica *task.Replica
	states  map[string]*state
	// results is nil unless a backup is in progress.
	results  chan result
	problems []alert.Signal
	reported time.Time
}

type result struct {
	schedule, setup string
	written
	err error
}

func (r Runner) serve(ctx context.Context, replica *task.Replica) error {
	w, view := &worker{Runner: r, replica: replica, states: map[string]*state{}}, task.WatchAll(retention.BackupSchedules.Records())
	docs, err := replica.Records().Scan(ctx, string(states), record.Range{})
	for _, d := range docs {
		w.states[d.Name] = &state{}
		err = errors.Join(err, json.Unmarshal(d.Value, w.states[d.Name]))
	}
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		cancel()
		if w.results != nil {
			<-w.results
		}
	}()
	for err == nil {
		var schedules []retention.BackupSchedule
		if schedules, err = view.Get(ctx, replica); err == nil {
			schedules, err = inSiteZone(ctx, replica.Records(), schedules)
		}
		if err == nil {
			err = w.step(ctx, slices.DeleteFunc(schedules, func(s retention.BackupSchedule) bool { return s.Disabled }))
		}
		if err != nil {
			break
		}
		select {
		case res := <-w.results:
			w.results = nil
			err = w.finish(ctx, res)
		case <-time.After(task.Beat(pollInterval)):
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
	return err
}

// step follows the enabled schedules, starts a backup that is due, and keeps the alerts current.
func (w *worker) step(ctx context.Context, schedules []retention.BackupSchedule) error {
	if len(schedules)+len(w.states) == 0 {
		return nil
	}
	now := w.Env.Now().UTC()
	var problems []alert.Signal
	for i := range schedules {
		of := &schedules[i]
		s, setup := cmp.Or(w.states[of.Name], &state{}), resource.Revision([]byte(of.Directory+"\n"+string(of.Passphrase)))
		if s.Setup != setup {
			s = &state{Setup: setup, Since: now, Last: s.Last, Error: s.Error}
			if err := w.store(ctx, of.Name, s); err != nil {
				return err
			}
		}
		if w.results == nil && s.ready(of, now) {
			w.start(ctx, *of, setup, now)
		}
		if p, message := s.problem(of, now); p != "" {
			problems = append(problems, alert.Signal{Source: alert.FromSystem, Name: alertName, Key: of.Name, Priority: p, Message: message})
		}
	}
	enabled := func(name string) bool {
		return slices.ContainsFunc(schedules, func(s retention.BackupSchedule) bool { return s.Name == name })
	}
	same := slices.EqualFunc(problems, w.problems, func(a, b alert.Signal) bool { return a.Message == b.Message && a.Priority == b.Priority })
	if !same || w.reported.IsZero() || len(problems) > 0 && time.Since(w.reported) >= repeatAlert {
		alerts, err := w.replica.Alerts(ctx, w.Alerts, alertName)
		if err != nil {
			return err
		}
		for _, s := range alerts.SetAll(alertName, problems) {
			if enabled(s.Key) {
				alerts.Recover(s, fact.Sentence(w.states[s.Key].latest()))
			} else {
				alerts.Retire(s, alertfact.ScheduleRemoved.New(s.Key))
			}
		}
		if err := alerts.Commit(ctx); err != nil {
			return err
		}
		w.problems, w.reported = problems, time.Now()
	}
	// A state outlives its alert, so that the next leader closes that if this one cannot.
	for name := range w.states {
		if !enabled(name) {
			return w.store(ctx, name, nil)
		}
	}
	return nil
}

func (w *worker) store(ctx context.Context, name string, s *state) error {
	var b record.Batch
	w.states[name] = s
	if s == nil {
		delete(w.states, name)
		states.Delete(&b, name)
	} else if err := states.Put(&b, name, *s); err != nil {
		return err
	}
	return w.Alerts.Submit(ctx, alert.Input{Writes: b.Writes})
}

func (w *worker) start(ctx context.Context, of retention.BackupSchedule, setup string, now time.Time) {
	host, _ := os.Hostname() // the member's name identifies it too
	res, results := result{of.Name, setup, written{At: now, Place: fmt.Sprintf("manager %s (host %s)", w.Env.Member, host)}, nil}, make(chan result, 1)
	w.results = results
	go func() {
		res.err = resource.Open(&of, w.Keys)
		if res.err == nil {
			res.File, res.err = w.write(ctx, &of, now)
		}
		results <- res
	}()
}

func (w *worker) finish(ctx context.Context, res result) error {
	s := w.states[res.schedule]
	if s == nil || s.Setup != res.setup || ctx.Err() != nil {
		return ctx.Err()
	}
	s.Error, s.Failed = "", (time.Time{})
	if res.File != "" {
		s.Last, s.Current = res.written, true
		w.Env.Log.Info("scheduled backup written", "schedule", res.schedule, "file", res.File)
	}
	if res.err != nil {
		s.Error, s.Failed = fmt.Sprintf("on %s: %.400s", res.Place, res.err), w.Env.Now().UTC()
		w.Env.Log.Warn("scheduled backup failed", "schedule", res.schedule, "err", res.err)
	}
	return w.store(ctx, res.schedule, s)
}

// inSiteZone returns a copy of some schedules in which each time of day has its zone.
func inSiteZone(ctx context.Context, r record.Reader, schedules []retention.BackupSchedule) ([]retention.BackupSchedule, error) {
	site, err := sitezone.Read(ctx, r)
	schedules = slices.Clone(schedules)
	for i, s := range schedules {
		if s.At != "" {
			schedules[i].TimeZone = site.Or(s.TimeZone)
		}
	}
	return schedules, err
}
