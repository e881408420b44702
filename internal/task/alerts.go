package task

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// rereadInterval is how soon a problem that an operator has resolved is raised again, and how
// often the message of an open alert is corrected.
const rereadInterval = time.Minute

// OccurrenceLife is how long the alert of a failover or a missed deadline stays open.
const OccurrenceLife = 15 * time.Minute

// Alerts is how a leader task raises its built-in alerts. It knows which alerts of some names are
// open, and collects signals until [Alerts.Commit]. It is for one goroutine.
type Alerts struct {
	sink  alert.Sink
	names []string
	read  time.Time

	open     map[alert.Subject]OpenAlert
	expiring []alert.Alert
	pending  []alert.Signal
}

// OpenAlert is what an open alert last reported. The zero value stands for none.
type OpenAlert struct {
	alert.Problem
	// Since is zero until the alert has been read from the replica.
	Since time.Time
	// Affects is what it is selected by.
	Affects alert.Affected
	// stored says that no signal has followed since it was read.
	stored bool
}

// NewAlerts returns the alerts of some names, with none open until they are loaded.
func NewAlerts(sink alert.Sink, names ...string) *Alerts {
	return &Alerts{sink: sink, names: names, open: map[alert.Subject]OpenAlert{}}
}

// Alerts returns the open built-in alerts of some names. It scans all live alerts, but decodes only these.
func (r *Replica) Alerts(ctx context.Context, sink alert.Sink, names ...string) (*Alerts, error) {
	a := NewAlerts(sink, names...)
	return a, a.load(ctx, r)
}

// Reread reads the open alerts again if that is due, because an operator may have resolved one.
// Call it while no signal is pending.
func (a *Alerts) Reread(ctx context.Context, r *Replica) error {
	if len(a.open) == 0 || time.Since(a.read) < rereadInterval {
		return nil
	}
	return a.load(ctx, r)
}

func (a *Alerts) load(ctx context.Context, r *Replica) error {
	stored, err := a.Stored(ctx, r)
	if err != nil {
		return err
	}
	a.Adopt(stored)
	return nil
}

// Stored returns the alerts that the replica has open now, whatever is pending.
func (a *Alerts) Stored(ctx context.Context, r *Replica) ([]alert.Alert, error) {
	var open []alert.Alert
	err := alert.EachOpen(ctx, r.Records(), alert.FromSystem, a.names, func(x *alert.Alert) { open = append(open, *x) })
	return open, err
}

// Adopt replaces what is known with alerts that [Alerts.Stored] has returned.
func (a *Alerts) Adopt(stored []alert.Alert) {
	a.open, a.expiring, a.read = map[alert.Subject]OpenAlert{}, nil, time.Now()
	for _, x := range stored {
		if x.ExpiresAt.IsZero() {
			a.open[x.Subject] = OpenAlert{Problem: x.LastProblem(), Since: x.Since, Affects: x.Affects, stored: true}
		} else {
			a.expiring = append(a.expiring, x)
		}
	}
}

// Expiring returns the alerts that end by themselves, as they were last read. They do not count as open.
func (a *Alerts) Expiring() []alert.Alert { return a.expiring }

// Get returns a subject's open alert.
func (a *Alerts) Get(s alert.Subject) OpenAlert { return a.open[s.Clipped()] }

// IsOpen reports whether a subject has an open alert.
func (a *Alerts) IsOpen(s alert.Subject) bool { return a.Get(s).Priority != "" }

// Open returns the subjects of a name's open alerts, in order.
func (a *Alerts) Open(name string) (list []alert.Subject) {
	for s := range a.open {
		if s.Name == name {
			list = append(list, s)
		}
	}
	slices.SortFunc(list, func(x, y alert.Subject) int { return cmp.Or(cmp.Compare(x.Node, y.Node), cmp.Compare(x.Key, y.Key)) })
	return list
}

// Send adds a signal whatever is known of its alert, which an operator may have changed.
func (a *Alerts) Send(s alert.Signal) {
	a.pending = append(a.pending, s)
	subject := s.Clipped()
	before, open := a.open[subject]
	opens := s.Priority != alert.Info && s.Expire == 0 && s.Kind != alert.Refresh
	switch {
	case s.Priority.Closes():
		delete(a.open, subject)
	case open || opens:
		problem := alert.Problem{Priority: s.Priority, Message: s.Message, Fact: s.Fact, Session: s.Session}
		a.open[subject] = OpenAlert{Problem: problem, Since: before.Since, Affects: s.Affects}
	}
}

// Set reports a problem that lasts. It raises the alert or changes its priority. Otherwise it
// corrects an outdated message, at most once in rereadInterval. An empty message says that
// nothing new is known.
func (a *Alerts) Set(s alert.Signal) {
	open := a.Get(s.Subject)
	if open.Priority != s.Priority || open.stored && s.Message != "" {
		a.Update(s)
	}
}

// Update is [Alerts.Set] for a message that must not be outdated for a minute.
func (a *Alerts) Update(s alert.Signal) {
	switch open := a.Get(s.Subject); {
	case open.Priority != s.Priority:
		a.Send(s)
	case open.Message != s.Message, s.Affects.Moves(open.Affects):
		s.Kind = alert.Refresh
		a.Send(s)
	}
}

// Recover ends an open alert with a recovery, for which the caller has evidence.
func (a *Alerts) Recover(s alert.Subject, why *futago.Fact) { a.end(s, alert.OK, why) }

// Retire ends an open alert without a recovery.
func (a *Alerts) Retire(s alert.Subject, why *futago.Fact) { a.end(s, alert.Removed, why) }

func (a *Alerts) end(s alert.Subject, p alert.Priority, why *futago.Fact) {
	if a.IsOpen(s) {
		a.Send(alert.Signal{Subject: s, Priority: p}.Saying(why))
	}
}

// RetireGone retires the alerts of a name whose objects no longer exist.
func (a *Alerts) RetireGone(name string, why *futago.Fact, exists func(key string) bool) {
	for _, s := range a.Open(name) {
		if !exists(s.Key) {
			a.Retire(s, why)
		}
	}
}

// SetAll sets the problems of a name, and returns its other open alerts, which the caller ends.
func (a *Alerts) SetAll(name string, problems []alert.Signal) (over []alert.Subject) {
	current := map[alert.Subject]bool{}
	for _, s := range problems {
		current[s.Clipped()] = true
		a.Set(s)
	}
	return slices.DeleteFunc(a.Open(name), func(s alert.Subject) bool { return current[s] })
}

// Reconcile makes problems the only open alerts of a name. The others recover.
func (a *Alerts) Reconcile(name string, recovery *futago.Fact, problems ...alert.Signal) {
	for _, s := range a.SetAll(name, problems) {
		a.Recover(s, recovery)
	}
}

// Pending returns the signals that are not committed yet.
func (a *Alerts) Pending() []alert.Signal { return a.pending }

// Commit submits the pending signals. The last [alert.MaxSignals] of them and the task's own
// documents, such as its cursor, are one log entry. After an error, the task must start again.
func (a *Alerts) Commit(ctx context.Context, writes ...record.Doc) error {
	signals := a.pending
	a.pending = nil
	for ; len(signals) > alert.MaxSignals; signals = signals[alert.MaxSignals:] {
		if err := a.sink.Submit(ctx, alert.Input{Signals: signals[:alert.MaxSignals]}); err != nil {
			return err
		}
	}
	if len(signals)+len(writes) == 0 {
		return nil
	}
	return a.sink.Submit(ctx, alert.Input{Signals: signals, Writes: writes})
}
