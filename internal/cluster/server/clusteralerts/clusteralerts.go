// Package clusteralerts is the leader task that raises the built-in alerts about the managers,
// their hosts and their agents.
package clusteralerts

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/signin"
	"github.com/futago/futago/internal/task"
)

const (
	roundInterval  = time.Second
	statusInterval = 5 * time.Second
)

// cursor is up to where occurrences have raised their alerts.
type cursor struct {
	Term  uint64                     `json:"term"`
	Drops map[futago.MemberID]uint64 `json:"drops,omitempty"`
	// Resets has the last reset of each host.
	Resets map[futago.MemberID]time.Time `json:"resets,omitempty"`
}

const (
	classCursor record.Class[cursor] = "built-in alert cursor"
	cursorName  string               = "cursor"
)

// alertNames are those that last until this task ends them.
var alertNames = []string{
	redundancy, diskSpace, clockSkew, clockJump, agentClock, agentConflict, agentOutdated, addressTaken,
	credentialsRejected, safeMode, taskPanic,
}

// Runner raises the alerts about the cluster.
type Runner struct {
	Env    task.Env
	Sink   alert.Sink
	Status func(context.Context) futago.ClusterStatus
	// Conflicts, AgentClocks and OutdatedAgents are optional.
	Conflicts      Conflicts
	AgentClocks    AgentClocks
	OutdatedAgents OutdatedAgents
	// PeerLost reports whether the other host is confirmed off, except by a drill. It is optional.
	PeerLost func() bool
}

// Run works until ctx is done.
func (r Runner) Run(ctx context.Context) { r.Env.Loop(ctx, "built-in alerts", r.serve) }

// watch is the state of a Runner on one replica.
type watch struct {
	Runner
	replica     *task.Replica
	alerts      *task.Alerts
	cursor      cursor
	conflicts   map[futago.FacilityID]string // as last read
	degraded    time.Time                    // since when redundancy is not full
	recovered   time.Time                    // when its alert was last resolved
	rounds      map[string]int               // of rejected accounts, as stored
	wrongClocks map[alert.Subject]time.Time  // since when
}

func (r Runner) serve(ctx context.Context, replica *task.Replica) error {
	w := &watch{Runner: r, replica: replica}
	if err := w.load(ctx); err != nil {
		return err
	}
	// Disks do not wait for the first interval, which a short term or a failing step never reaches.
	w.storage(r.Status(ctx))
	if err := w.submit(ctx, false); err != nil {
		return err
	}
	began, checked := time.Now(), time.Now()
	for {
		select {
		case <-time.After(task.Beat(roundInterval)):
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
		if err := w.alerts.Reread(ctx, replica); err != nil {
			return err
		}
		if time.Since(checked).Round(roundInterval) >= statusInterval {
			checked = time.Now()
			if err := w.checkStatus(ctx, checked); err != nil {
				return err
			}
		}
		if err := w.round(ctx, time.Since(began)); err != nil {
			return err
		}
	}
}

func (w *watch) checkStatus(ctx context.Context, now time.Time) error {
	st := w.Status(ctx)
	w.storage(st)
	w.redundancy(st, now)
	w.clocks(st, now)
	w.addresses(st)
	w.resets(st)
	w.streams(st)
	w.outdatedAgents()
	return w.agentClocks(ctx)
}

// round checks what is cheap to ask, and commits.
func (w *watch) round(ctx context.Context, watched time.Duration) error {
	w.agentConflicts()
	w.rejectedAccounts(signin.GateOf(ctx), watched)
	w.safeMode()
	if err := errors.Join(w.storeRounds(ctx), w.failovers(ctx)); err != nil {
		return err
	}
	return w.submit(ctx, false)
}

func (w *watch) load(ctx context.Context) (err error) {
	w.alerts, err = w.replica.Alerts(ctx, w.Sink, alertNames...)
	if err := errors.Join(err, w.loadRounds(ctx)); err != nil {
		return err
	}
	var found bool
	w.cursor, found, err = classCursor.Get(ctx, w.replica.Records(), cursorName)
	if found || err != nil {
		return err
	}
	// History from before the first start raises nothing.
	latest, err := w.replica.Store.Switches(ctx, 0, 1)
	if err != nil {
		return err
	}
	for _, s := range latest {
		w.cursor.Term = s.Term
	}
	return w.submit(ctx, true)
}

// submit commits the pending signals together with the cursor and other documents. Without a
// signal, it commits only if always is set.
func (w *watch) submit(ctx context.Context, always bool, writes ...record.Doc) error {
	if len(w.alerts.Pending()) == 0 && !always {
		return nil
	}
	b := record.Batch{Writes: writes}
	if err := classCursor.Put(&b, cursorName, w.cursor); err != nil {
		return err
	}
	return w.alerts.Commit(ctx, b.Writes...)
}

// occurred raises an alert that expires.
func (w *watch) occurred(name, key string, kind alert.SignalKind, what *futago.Fact) {
	s := alert.System(name, key, alert.Warning, what)
	s.Expire, s.Kind = task.OccurrenceLife, kind
	w.alerts.Send(s)
}

// unchanged returns the problem of an open alert about which nothing new is known. Its priority is "" if none is open.
func (w *watch) unchanged(s alert.Subject) alert.Signal {
	return alert.Signal{Subject: s, Priority: w.alerts.Get(s).Priority}
}
