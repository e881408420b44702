// Package scheduler advances job sessions when their deadlines pass, and starts the
// sessions that jobs request. The rules are in package jobs.
package scheduler

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"strings"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

// SealFunc returns the given variables of a unit with their secrets encrypted.
type SealFunc func(u *futago.JobUnit, given map[string]string) (map[string]string, error)

// Scheduler keeps no state of its own. If two managers briefly run one each, the second
// one's proposals have no effect.
type Scheduler struct {
	env  task.Env
	seal SealFunc
}

// New creates a scheduler.
func New(env task.Env, seal SealFunc) *Scheduler { return &Scheduler{env: env, seal: seal} }

// Run schedules jobs until ctx is done. Only the leader calls it.
func (s *Scheduler) Run(ctx context.Context) { s.env.Loop(ctx, "job scheduler", s.schedule) }

// schedule handles what is due, then waits for the next deadline or change.
func (s *Scheduler) schedule(ctx context.Context, replica *task.Replica) error {
	agenda, changed := replica.Machine.Agenda()
	err := s.advance(ctx, replica)
	for _, o := range agenda.Starts { // a failed start blocks neither other starts nor deadlines
		err = errors.Join(err, s.start(ctx, replica, o), s.advance(ctx, replica))
	}
	if err != nil {
		return err
	}
	wait := task.MaxWait
	if !agenda.Next.IsZero() {
		wait = min(wait, agenda.Next.Sub(s.env.Now()))
	}
	select {
	case <-time.After(max(wait, task.MinWait)):
	case <-changed:
	case <-ctx.Done():
	}
	return nil
}

// advance proposes the current time if a deadline has passed.
func (s *Scheduler) advance(ctx context.Context, replica *task.Replica) error {
	agenda, _ := replica.Machine.Agenda()
	if agenda.Next.IsZero() || s.env.Now().Before(agenda.Next) {
		return nil
	}
	return s.env.Propose(ctx, replica, task.NewID(), &command.AdvanceJobs{})
}

// start starts a session that a job requested. An invalid request fails that job.
func (s *Scheduler) start(ctx context.Context, replica *task.Replica, o engine.Order) error {
	due, err := checkNesting(ctx, replica, o)
	var js futago.JobSession
	if err == nil {
		js, err = s.prepare(ctx, replica, nestedID(ctx, replica, o.Name), *o.Start, futago.JobTrigger{Kind: "job", Run: o.Name, Due: due}, "")
	}
	if err == nil {
		err = continueNested(ctx, ledger.Ledger{Replica: replica}, &js)
	}
	if err == nil {
		err = s.env.Propose(ctx, replica, task.NewID(), &command.StartSession{Session: js})
	}
	switch futago.CodeOf(err) {
	case futago.CodeInvalid, futago.CodeNotFound:
		return s.env.Propose(ctx, replica, task.NewID(), &command.EndRun{Result: futago.RunResult{Run: o.Name, End: futago.RunNotStarted, Detail: err.Error()}})
	default: // success, or a retryable error
		return err
	}
}

// nestedID returns the source of the ID of the session that a run starts. It derives from the run, so
// that after a lost history an agent recognises the runs that it has already done.
func nestedID(ctx context.Context, replica *task.Replica, run string) command.ID {
	sum := sha256.Sum256([]byte("nested " + run))
	id := command.ID(sum[:])
	if _, err := replica.Store.Session(ctx, sessionID(id)); err == nil { // the IDs of sessions are short
		return task.NewID()
	}
	return id
}

// StartOnce starts the session of a notification, at most once for each key. It holds one that a
// lost part of the history may have started too.
func (s *Scheduler) StartOnce(ctx context.Context, key string, start futago.JobStart, trigger futago.JobTrigger) error {
	replica, err := s.env.Replica()
	if err != nil {
		return err
	}
	sum := sha256.Sum256([]byte("notification " + key))
	id := command.ID(sum[:])
	js, err := s.Prepare(ctx, replica, id, start, trigger)
	if err != nil {
		return err
	}
	mayRepeat := trigger.Values[lost.MayRepeat] != ""
	if mayRepeat {
		batch.Find(&js.Unit.Job, js.Job).Hold = true
	}
	err = s.env.Propose(ctx, replica, id, &command.StartSession{Session: js})
	if err != nil || !mayRepeat {
		return err
	}
	return takeover.NoteUndecided(ctx, s.env, replica)
}

// checkNesting rejects a session that is its own ancestor or is nested too deeply. It returns
// the time at which the parent session was due.
func checkNesting(ctx context.Context, replica *task.Replica, o engine.Order) (due time.Time, err error) {
	run := o.Name
	for depth := range futago.MaxJobDepth {
		id, _, _ := strings.Cut(run, "~")
		parent, err := replica.Store.Session(ctx, id)
		if futago.CodeOf(err) == futago.CodeNotFound {
			return due, nil // the parent was pruned before part of this session was rerun
		}
		if err != nil {
			return due, err
		}
		if depth == 0 {
			due = parent.Start.Due()
		}
		if parent.Start.Unit.ID == o.Start.Unit && parent.Start.Job == o.Start.Job {
			return due, futago.Errorf(futago.CodeInvalid, "session %s would start itself again", id).WithAction("take the start out of unit %s, or of one that it starts", o.Start.Unit)
		}
		run = parent.Start.Trigger.Run
		if run == "" {
			return due, nil
		}
	}
	return due, futago.Errorf(futago.CodeInvalid, "%d sessions have started each other", futago.MaxJobDepth).WithAction("have one unit start the others")
}

// Prepare builds a session from the unit's current definition, on any manager. The session ID
// derives from the proposal ID, so a repeated request names the same session.
func (s *Scheduler) Prepare(ctx context.Context, replica *task.Replica, id command.ID, start futago.JobStart, trigger futago.JobTrigger) (futago.JobSession, error) {
	return s.prepare(ctx, replica, id, start, trigger, "")
}

func sessionID(id command.ID) string {
	return strings.ToLower(base32.StdEncoding.EncodeToString(id[:5]))
}

// prepare is Prepare for a business day, or for the current one if day is empty.
func (s *Scheduler) prepare(ctx context.Context, replica *task.Replica, id command.ID, start futago.JobStart, trigger futago.JobTrigger, day string) (none futago.JobSession, err error) {
	u, err := replica.ZonedUnit(ctx, start.Unit)
	if err != nil {
		return none, err
	}
	nodes, err := replica.Repository(ctx)
	if err != nil {
		return none, err
	}
	if err := access.CheckStart(&u, start.Job, trigger); err != nil {
		return none, err
	}
	if err := CheckSize(nodes, &u, start.Job); err != nil {
		return none, err
	}
	calendars, err := replica.ZonedCalendars(ctx)
	if err != nil {
		return none, err
	}
	given, err := s.seal(&u, start.Variables)
	if err != nil {
		return none, err
	}
	migrated, err := HasSafeDefaults(ctx, replica)
	if err != nil {
		return none, err
	}
	js, err := engine.Prepare(futago.JobSession{
		ID: sessionID(id), Unit: u, Job: start.Job, Trigger: trigger, Given: given, StartedAt: s.env.Now(), SafeDefaults: migrated,
	}, calendars)
	if err != nil {
		return js, err
	}
	js.Day = cmp.Or(day, js.Day)
	if s.env.Memory != nil {
		js.RunLimit = runLimit(s.env.Memory(), countRuns(nodes, &u.Job, start.Job))
	}
	var parent store.Session
	if id, _, nested := strings.Cut(trigger.Run, "~"); nested {
		parent, err = replica.Store.Session(ctx, id)
		if err != nil {
			return none, err
		}
		js.Trigger.Nodes = parent.Start.Trigger.Nodes
		if parent.Start.ClusterVersion >= clusterversion.V3 {
			js.Day = parent.Start.Day // also if the units' time zones differ
		}
	}
	if err := skipOtherScopes(nodes, &js); err != nil {
		return js, err
	}
	js.Work, err = ledger.Ledger{Replica: replica}.Identify(ctx, &js) // before the dates replace their variables
	if err != nil {
		return js, err
	}
	inheritFile(&parent, &js)
	if js.Work.File != nil {
		err = openCalendars(ctx, ledger.Ledger{Replica: replica}, &js, js.Work.File.Work)
	}
	if err != nil {
		return js, err
	}
	err = jobtext.FormatDates(&js)
	js.Commands, _ = jobtext.Commands(&js.Unit) // a stored command that would now be refused keeps its meaning
	return js, err
}
