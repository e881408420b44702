package jobalerts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/fact/runfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/task"
)

const (
	jobNotStarted = ledger.JobNotStarted
	// missPause is the least time between two notifications of a trigger that keeps missing starts.
	missPause = time.Hour
	// watchGrace lets a host with a file trigger restart, or get its agent.
	watchGrace = 5 * time.Minute
)

// miss is why a trigger has a job-not-started alert of its own: it cannot fire, or has missed starts
// that have no record. It is kept until the trigger has started a session again.
type miss struct {
	Trigger string       `json:"trigger"`
	Unit    futago.JobID `json:"unit"`
	At      time.Time    `json:"at"`
	Told    time.Time    `json:"told"`
	// Blocked is set while the trigger cannot start anything, so that there is no start to miss.
	Blocked bool `json:"blocked,omitempty"`
	// OnlyBlocked says that no start is known to be missed, so the next one is a recovery.
	OnlyBlocked bool `json:"only_blocked,omitempty"`
}

const classMiss record.Class[miss] = "missed trigger start"

// watchedTrigger is an enabled trigger.
type watchedTrigger struct {
	*futago.Trigger
	compiled  *trigger.Trigger
	invalid   error
	calendars []futago.Calendar // all of them
}

func watchTriggers() *task.View[[]watchedTrigger] {
	return task.Watch(func(ctx context.Context, r *task.Replica, _ []watchedTrigger) ([]watchedTrigger, error) {
		stored, errStored := task.CompiledTriggers.Of(r).Get(ctx, r)
		nodes, err := r.Repository(ctx)
		if err := errors.Join(errStored, err); err != nil {
			return nil, err
		}
		list := make([]watchedTrigger, 0, len(stored.List))
		for _, t := range stored.List {
			if t.Disabled {
				continue
			}
			invalid := t.Invalid
			if invalid == nil {
				invalid = checkNodes(&t.Trigger, nodes)
			}
			list = append(list, watchedTrigger{&t.Trigger, t.Ready, invalid, stored.Calendars.Stored})
		}
		return list, nil
	}, task.TriggerSources, task.Nodes)
}

func checkNodes(t *futago.Trigger, nodes *node.Index) (err error) {
	switch {
	case t.Event != nil && t.Event.From != nil:
		_, err = nodes.Origins(t.Event.From...)
	case t.File != nil && len(nodes.Nodes(t.File.On)) == 0:
		err = fmt.Errorf("there is no node %q, or none in that scope", t.File.On)
	}
	return err
}

// triggerEvent raises the missed starts that have no record. The trigger's state may not show them any more.
func (r *round) triggerEvent(ctx context.Context, e *futago.Event) error {
	report := triggerReport(&e.Trap)
	if !fact.Is(report, workfact.Unrecorded) && !predatesRecords(&e.Trap) {
		return nil
	}
	name := fact.Arg(report, "trigger")
	t, err := r.replica.Store.Trigger(ctx, name)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return err
	}
	return r.missed(miss{Trigger: name, Unit: t.Start.Unit, At: e.At}, e.ID, cmp.Or(e.Trap.Own.Fact, fact.Sentence(e.Trap.Message)))
}

func (r *round) missed(m miss, event uint64, message *futago.Fact) error {
	if m.Unit != "" {
		message = jobfact.NotStarted.New(m.Unit, message)
	}
	s := jobSignal(jobNotStarted, m.Trigger, m.Unit, alert.Critical, message)
	s.Event = event
	before, known := r.jobs.misses[m.Trigger]
	m.Told = before.Told
	m.OnlyBlocked = m.Blocked && (!known || before.OnlyBlocked)
	if m.At.Sub(m.Told).Abs() >= missPause {
		s.Kind, m.Told = alert.Again, m.At
	}
	r.alerts.Send(s)
	return r.keep(m)
}

func (r *round) keep(m miss) error {
	r.jobs.misses[m.Trigger] = m
	return classMiss.Put(&r.batch, m.Trigger, m)
}

func (r *round) closeMiss(m miss, p alert.Priority, message *futago.Fact) {
	delete(r.jobs.misses, m.Trigger)
	classMiss.Delete(&r.batch, m.Trigger)
	r.alerts.Send(jobSignal(jobNotStarted, m.Trigger, m.Unit, p, message))
}

// checkTriggers raises what no event reports, and closes the alerts of triggers that have
// started a session or are gone.
func (r *round) checkTriggers(ctx context.Context) error {
	list, err := r.jobs.triggers.Get(ctx, r.replica)
	if err != nil || len(list)+len(r.jobs.misses) == 0 {
		return err
	}
	isEnabled := func(name string) bool {
		_, found := slices.BinarySearchFunc(list, name, func(t watchedTrigger, name string) int { return cmp.Compare(t.Name, name) })
		return found
	}
	for i := range list {
		if r.full() {
			return nil
		}
		if err := r.checkTrigger(ctx, &list[i]); err != nil {
			return err
		}
	}
	maps.DeleteFunc(r.jobs.unwatched, func(name string, _ time.Time) bool { return !isEnabled(name) })
	for name, m := range r.jobs.misses {
		if !isEnabled(name) && !r.full() {
			r.closeMiss(m, alert.Removed, jobfact.TriggerGone.New(name))
		}
	}
	return nil
}

func (r *round) checkTrigger(ctx context.Context, t *watchedTrigger) error {
	now := r.Env.Now().UTC()
	m, known := r.jobs.misses[t.Name]
	obstacle, err := r.obstacle(ctx, t, now)
	switch {
	case err != nil, obstacle != nil && m.Blocked:
		return err
	case obstacle != nil:
		return r.missed(miss{Trigger: t.Name, Unit: t.Start.Unit, At: now, Blocked: true}, 0, runfact.TriggerReport.New(t.Name, obstacle))
	case m.Blocked, m.At.After(now.Add(time.Minute)): // a clock that was ahead would keep it open
		m.Blocked, m.At = false, now
		return r.keep(m)
	case !known:
		return nil
	}
	state, _, err := r.replica.Store.TriggerState(ctx, t.Name)
	if err != nil || state.Problem != "" || state.Session == "" {
		return err
	}
	s, err := r.replica.Store.Session(ctx, state.Session)
	switch {
	case err != nil || !s.Start.StartedAt.After(m.At):
	case !m.OnlyBlocked: // what it missed has no record that could show a make-up run
		r.closeMiss(m, alert.Removed, workfact.NotMadeUp.New(t.Name))
	default:
		r.closeMiss(m, alert.OK, jobfact.TriggerStarted.New(t.Name, state.Session, s.Start.Unit.ID))
	}
	if futago.CodeOf(err) == futago.CodeNotFound {
		return nil
	}
	return err
}

// obstacle returns what keeps a trigger from ever running its jobs, or nil.
func (r *round) obstacle(ctx context.Context, t *watchedTrigger, now time.Time) (*futago.Fact, error) {
	if t.invalid != nil {
		return fact.Of(t.invalid), nil //nolint:nilerr // the error is the obstacle
	}
	if unwatched, err := r.checkWatch(ctx, t); unwatched || err != nil {
		return jobfact.Unwatched.New(t.File.On, watchGrace), err
	}
	var used []string
	for _, c := range t.calendars {
		if !hasEnded(&c, now) {
			continue
		}
		if used == nil {
			unit, err := r.replica.Store.JobUnit(ctx, t.Start.Unit)
			if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
				return nil, err
			}
			used = []string{unit.Calendar}
			if j := findJob(&unit.Job, t.Start.Job); j != nil {
				used[0] = j.Calendar
			}
			if t.Schedule != nil {
				used = append(used, t.Schedule.Calendar)
			}
		}
		if slices.Contains(used, c.Name) {
			return jobfact.CalendarEnded.New(c.Name, c.Until), nil
		}
	}
	return nil, nil //nolint:nilnil // as documented
}

// checkWatch reports whether none of a file trigger's nodes has had an agent for watchGrace.
func (r *round) checkWatch(ctx context.Context, t *watchedTrigger) (unwatched bool, _ error) {
	if t.File == nil || r.WatchesFiles == nil {
		return false, nil
	}
	nodes, err := r.replica.Repository(ctx)
	if err != nil || slices.ContainsFunc(nodes.Nodes(t.File.On), r.WatchesFiles) {
		delete(r.jobs.unwatched, t.Name)
		return false, err
	}
	if r.jobs.unwatched[t.Name].IsZero() {
		r.jobs.unwatched[t.Name] = time.Now()
	}
	return time.Since(r.jobs.unwatched[t.Name]) >= watchGrace, nil
}

func hasEnded(c *futago.Calendar, now time.Time) bool {
	if c.Until == 0 {
		return false
	}
	if location, err := zone.Load(c.TimeZone); err == nil {
		now = now.In(location)
	}
	return futago.DateOf(now) > c.Until
}
