package alerting

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/signin"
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
	Grants map[string]uint64          `json:"grants,omitempty"` // by failover group; only a leader of an earlier release reads them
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
	// OpenOrder decrypts an order and lists its secrets in it. It and Conflicts are optional.
	OpenOrder func(*futago.RunOrder)
	Conflicts Conflicts
	// Connected reports whether an agent serves a node. It is optional.
	Connected func(futago.FacilityID) bool
	// AgentClocks is optional.
	AgentClocks AgentClocks
	// Groups returns the failover groups with their hosts' reports. It is optional.
	Groups func(context.Context) ([]futago.GroupStatus, error)
	// PeerLost reports whether the other host is confirmed off, except by a drill. It is optional.
	PeerLost func() bool
}

// Run works until ctx is done.
func (b Builtin) Run(ctx context.Context) { b.Env.Loop(ctx, "built-in alerts", b.serve) }

// watch is the state of Builtin on one replica.
type watch struct {
	Builtin
	replica   *task.Replica
	cursor    cursor
	open      map[alert.Subject]alert.Priority
	stored    map[alert.Subject]string // the messages of open alerts, if unchanged since readOpen
	jobs      jobWatch
	late      map[alert.Subject]lateJob
	conflicts map[futago.FacilityID]string // as last read
	degraded  time.Time                    // since when redundancy is not full
	recovered time.Time                    // when its alert was last resolved
	findings  string                       // the last message of that alert
	signals   []alert.Signal
	rounds    map[string]int // of rejected accounts, as stored

	wrongClocks map[alert.Subject]time.Time // since when
	group       groupWatch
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
	w.storage(b.Status(ctx))
	if len(w.signals) > 0 {
		if err := w.submit(ctx); err != nil {
			return err
		}
	}
	stored, checked, read := w.cursor.Event, time.Now(), time.Now()
	for began := time.Now(); ; {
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
			st := b.Status(ctx)
			w.cluster(st, checked)
			w.clocks(st, checked)
			w.addresses(st)
			if err := errors.Join(w.groups(ctx), w.certificates(ctx), w.agentClocks(ctx)); err != nil {
				return err
			}
		}
		w.agentConflicts()
		w.rejectedAccounts(signin.GateOf(ctx), time.Since(began))
		if err := w.storeRounds(ctx); err != nil {
			return err
		}
		w.safeMode()
		if err := w.jobAlerts(ctx); err != nil {
			return err
		}
		if err := w.failovers(ctx); err != nil {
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
	w.open, w.late = map[alert.Subject]alert.Priority{}, map[alert.Subject]lateJob{}
	w.stored = map[alert.Subject]string{}
	w.group.load(live, w.Env.Now())
	for _, a := range live {
		w.noteLate(&a)
		if a.Source == alert.FromSystem && a.Open() && a.ExpiresAt.IsZero() {
			w.open[a.Subject], w.stored[a.Subject] = a.Priority, a.Message
		}
	}
	return err
}

func (w *watch) load(ctx context.Context) (err error) {
	if err := errors.Join(w.loadRounds(ctx), w.readOpen(ctx), w.loadJobs(ctx)); err != nil {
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

// submit commits the signals, the last of them together with the cursor and other documents.
func (w *watch) submit(ctx context.Context, writes ...record.Doc) error {
	for ; len(w.signals) > alert.MaxSignals; w.signals = w.signals[alert.MaxSignals:] {
		if err := w.Sink.Submit(ctx, alert.Input{Signals: w.signals[:alert.MaxSignals]}); err != nil {
			return err
		}
	}
	b := record.Batch{Writes: writes}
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
	w.open[s.Subject] = s.Priority
	if s.Priority == alert.OK {
		delete(w.open, s.Subject)
	}
	delete(w.stored, s.Subject)
	w.signals = append(w.signals, s)
}

// report emits a signal that changes a priority. Otherwise it corrects an outdated message,
// at most once in rereadInterval. An empty message means that nothing new is known.
func (w *watch) report(s alert.Signal) {
	stored, found := w.stored[s.Subject]
	s.Refresh = w.open[s.Subject] == s.Priority
	if !s.Refresh || found && s.Message != "" && s.Message != stored {
		w.emit(s)
	}
}

// occurred raises an alert that expires. A separate occurrence is notified even if that is open.
func (w *watch) occurred(name, key, message string, separate bool) {
	s := system(name, key, alert.Warning, message)
	s.Expire, s.Again = occurrenceLife, separate
	w.signals = append(w.signals, s)
}

// reconcile makes problems the only open alerts of a name.
func (w *watch) reconcile(name, recovery string, problems ...alert.Signal) {
	over := maps.Clone(w.open)
	for _, s := range problems {
		delete(over, s.Subject)
		w.report(s)
	}
	for s := range over {
		if s.Name == name {
			w.emit(alert.Signal{Subject: s, Priority: alert.OK, Message: recovery})
		}
	}
}

func (w *watch) cluster(st futago.ClusterStatus, now time.Time) {
	w.storage(st)
	// The recovery may not have been sent yet, so a new fault reopens the alert at once.
	relapse := now.Sub(w.recovered) < 2*redundancyGrace
	lost := st.Redundancy == futago.RedundancyNoSpare && w.PeerLost != nil && w.PeerLost()
	switch {
	case st.Redundancy == futago.RedundancyFull:
		w.degraded = (time.Time{})
		if w.open[system("redundancy", "", "", "").Subject] != "" {
			w.recovered = now
		}
		// The past tense, because a route may delay this message until after the next fault.
		w.reconcile("redundancy", "redundancy returned to FULL")
	case w.degraded.IsZero() && !relapse && !lost || len(st.Maintenance) > 0:
		w.degraded = now
	case relapse || lost || now.Sub(w.degraded) >= redundancyGrace:
		p := alert.Critical
		if st.Redundancy == futago.RedundancySurvivesOne {
			p = alert.Warning
		}
		s := system("redundancy", "", p, fmt.Sprintf("redundancy is %s: %s", st.Redundancy, strings.Join(st.Findings, "; ")))
		// The findings give advice, which must not outlast its cause.
		s.Refresh = w.open[s.Subject] == p
		if !s.Refresh || s.Message != w.findings {
			w.emit(s)
		}
		w.findings = s.Message
	}
}

// failoverKey keeps drills apart from real failovers, so that neither is taken for a repeat of the other.
func failoverKey(s futago.Switch) string {
	if s.Drill {
		return "drill"
	}
	return ""
}

// failoverMessage gives the cause and the time until the new leader could commit. The floating address may not have moved yet.
func failoverMessage(s futago.Switch) string {
	text := futago.Switch{From: s.From, To: s.To, Cause: s.Cause, Detail: s.Detail}.String()
	if failoverKey(s) != "" {
		text = "this was a drill: " + futago.Switch{From: s.From, To: s.To, Cause: s.Cause}.String()
	}
	// A manager that started during the outage has measured only its election.
	partial := s.Cause == futago.CauseSilent && s.Detect == 0
	if total := s.Writes().D().Round(time.Millisecond); total > 0 && !partial {
		text += "; the new leader was ready after " + total.String()
	}
	return text + "; see futago why"
}

// failovers reports unplanned moves of the leadership.
func (w *watch) failovers(ctx context.Context) error {
	switches, err := w.replica.Store.Switches(ctx, 0, 5)
	if err != nil {
		return err
	}
	for _, s := range slices.Backward(switches) {
		if s.Term > w.cursor.Term && s.Cause != futago.CausePlanned && s.Cause != futago.CauseStarted {
			w.occurred("failover", failoverKey(s), failoverMessage(s), true)
		}
		w.cursor.Term = max(w.cursor.Term, s.Term)
	}
	groups, err := w.replica.Store.GroupStates(ctx)
	grants := map[string]uint64{}
	for _, g := range groups {
		grants[g.Group] = g.Grant
	}
	w.cursor.Grants = grants
	return err
}
