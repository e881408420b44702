package monitors

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"sync"
	"time"

	"github.com/futago/futago/agent/internal/hostchecks"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/signin"
)

const (
	// stuckAfter is how long a check may overrun its timeout before it is left behind.
	stuckAfter    = 2 * time.Second
	directTimeout = 10 * time.Second
)

// worker runs one assignment.
type worker struct {
	*monitoring.Assignment
	m        *Monitors
	check    monitoring.Checker
	cancel   context.CancelFunc
	schedule *monitoring.Schedule

	running  sync.Mutex // guards the rest
	last     monitoring.Result
	reported time.Time
}

func (m *Monitors) start(ctx context.Context, a *monitoring.Assignment, within time.Duration) *worker {
	ctx, cancel := context.WithCancel(ctx)
	w := &worker{Assignment: a, m: m, cancel: cancel}
	if a.Check.Log != nil {
		w.check, within = abandonable(w.tail(ctx)), 0
	} else {
		w.check = abandonable(m.checker(a))
	}
	if c := a.Check.Containers; c != nil {
		m.tasks.Go(func() { m.containers.Follow(ctx, c) })
	}
	w.schedule = m.scheduler.Add(phaseOf(a), max(a.Every.D(), time.Second), within, func(due time.Time) { w.run(ctx, due) })
	return w
}

// measuresHost reports whether a check only reads the state of the agent's own host, which takes moments.
func measuresHost(a *monitoring.Assignment) bool {
	kind := a.Check.Type()
	return a.Target == nil && kind.OnAgent && !kind.Slow
}

// phaseOf decides when in its interval a check runs. Those that measure the host run
// together, so that their results share one commit and one report.
func phaseOf(a *monitoring.Assignment) string {
	if measuresHost(a) {
		return string(a.Node)
	}
	return nameOf(a)
}

func (m *Monitors) checker(a *monitoring.Assignment) monitoring.Checker {
	if a.Target != nil {
		return m.relayedChecker(a)
	}
	if a.Check.Containers != nil {
		return withUnit(m.containers.Checker(a.Check.Containers).Selecting(a.Selection), a)
	}
	if a.Check.EventLog != nil {
		return m.ownEventLog(a)
	}
	return m.hostChecker(a)
}

// hostChecker returns a check of the host. A command that the policy forbids has an unknown result.
func (m *Monitors) hostChecker(a *monitoring.Assignment) monitoring.Checker {
	c := &a.Check
	check := hostchecks.New(c, a.Charset, a.Limits).Selecting(a.Selection)
	if c.Command == nil {
		return check
	}
	return func(ctx context.Context) monitoring.Result {
		if err := m.Policy.Check(c.Command.User); err != nil {
			return monitoring.Unknown(err.Error())
		}
		return check(ctx)
	}
}

// stop waits for a check in progress, so that a successor reads the final offsets.
func (w *worker) stop() {
	w.cancel()
	w.running.Lock()
	defer w.running.Unlock()
	w.schedule.Stop()
}

func (w *worker) operates(at time.Time) bool {
	c := (*w.m.calendars.Load())[w.Calendar]
	return c == nil || c.Operates(at)
}

func (w *worker) run(ctx context.Context, due time.Time) {
	w.running.Lock()
	defer w.running.Unlock()
	isLog := w.Check.Log != nil // its offsets advance outside the calendar too
	if ctx.Err() != nil || !isLog && !w.operates(due) {
		return
	}
	r := sendable(w.Selection, w.check.Run(ctx, w.Timeout.D()))
	if ctx.Err() != nil || isLog && (!w.operates(due) || reflect.DeepEqual(r, w.last) && due.Sub(w.reported) < monitoring.LogHeartbeat) {
		return
	}
	w.last, w.reported = r, due
	e := monitoring.Entry{Revision: w.Revision, At: due.UTC(), Result: r}
	if w.Check.System == nil {
		_ = w.store(ctx, e) // the next result replaces it
		return
	}
	err := w.m.incidents.Report(ctx, nameOf(w.Assignment), func(incidents []monitoring.Incident) error {
		e.Incidents = incidents
		return w.store(ctx, e)
	})
	if err != nil {
		w.m.warn("cannot record the host's restarts and killed processes", err)
	}
}

// store puts a result into the outbox. The disk may be full, which is just what a monitor must be able to report.
func (w *worker) store(ctx context.Context, e monitoring.Entry) error {
	err := w.m.outbox.add(w.Assignment, nil, e)
	if err == nil {
		return nil
	}
	w.m.warn("cannot store a monitoring result; sending it directly", err)
	return w.m.sendDirectly(ctx, w.Assignment, e)
}

func (m *Monitors) sendDirectly(ctx context.Context, a *monitoring.Assignment, e monitoring.Entry) error {
	ctx, cancel := context.WithTimeout(ctx, directTimeout)
	defer cancel()
	e.Monitor, e.Node = a.Monitor, a.Node
	err := m.managers.Send(ctx, monitoring.ReportPath, monitoring.Report{Entries: []monitoring.Entry{e}}, nil)
	if err != nil {
		m.warn("a monitoring result was dropped", err)
	}
	return err
}

// sharedCheck returns the worker's own check for a request that repeats it, or nil. Some checks remember what a
// new one could not find, such as the crashes of a unit that is now stopped, and the leader takes that result as the monitor's.
func (w *worker) sharedCheck(a *monitoring.Assignment) monitoring.Checker {
	if w == nil || !a.Check.Type().Stateful || !reflect.DeepEqual(w.Check, a.Check) {
		return nil
	}
	return func(ctx context.Context) monitoring.Result {
		w.running.Lock()
		defer w.running.Unlock()
		return w.check(ctx)
	}
}

// answer runs a check once for a test, a job or the leader. scheduled is the monitor's worker, if it has one.
func (m *Monitors) answer(ctx context.Context, a *monitoring.Assignment, scheduled *worker) {
	if a.Walk != nil || a.Sweep != nil {
		m.answerWalk(ctx, a)
		return
	}
	if a.Survey {
		m.answerSurvey(ctx, a)
		return
	}
	if a.Retry {
		ctx = signin.GateOf(ctx).With(ctx, signin.Retry)
	}
	check := scheduled.sharedCheck(a)
	if check == nil {
		check = m.checker(a)
	}
	if a.Check.Log != nil {
		check = preview(a.Check.Log, a.Charset)
	}
	_ = m.sendDirectly(ctx, a, monitoring.Entry{Request: a.Request, Result: sendable(a.Selection, abandonable(check).RunOnce(ctx, a.Timeout.D()))}) // it has been logged
}

func sendable(selection monitoring.Selection, r monitoring.Result) monitoring.Result {
	doc, _ := json.Marshal(r)
	if len(doc) > maxReport {
		r = selection.Compact(r)
		doc, _ = json.Marshal(r)
	}
	if len(doc) > maxReport {
		if s := r[0].Samples; s != nil { // a failed scrape stores up
			message := fmt.Sprintf("%d samples exceed a relay's limit of 1 MiB; reduce them with keep or drop", s.Kept)
			return monitoring.Result{{Outcome: monitoring.Failed, Message: message, Samples: &monitoring.Samples{Seconds: s.Seconds, Scraped: s.Scraped, Kept: s.Kept}}}
		}
		return monitoring.Unknown(fmt.Sprintf("the result exceeds %d bytes", maxReport))
	}
	return r
}

// abandonable makes a checker return even if it is stuck in the kernel, as on a dead mount.
// No further call starts until that one has ended.
func abandonable(check monitoring.Checker) monitoring.Checker {
	var busy sync.Mutex
	return func(ctx context.Context) monitoring.Result {
		stuck, done := monitoring.Unknown("the check is stuck in a system call; a file system may be hanging"), make(chan monitoring.Result, 1)
		if !busy.TryLock() {
			return stuck
		}
		go func() {
			r := check.Run(ctx, monitoring.MaxTimeout)
			busy.Unlock()
			done <- r
		}()
		select {
		case r := <-done:
			return r
		case <-ctx.Done():
		}
		select {
		case r := <-done:
			return r
		case <-time.After(stuckAfter):
			return stuck
		}
	}
}
