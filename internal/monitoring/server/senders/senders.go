// Package senders watches the systems that push samples and alerts, so that their silence is
// never taken for a recovery. The alert of an expired token belongs to package enddates.
package senders

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/cluster/server/outages"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/monitoring/gap"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/internal/task"
)

const (
	silentAlert = "sender-silent"
	interval    = 5 * time.Second
	// A sender is steady once it has sent samples for steadyAfter, with no pause over steadyPause.
	steadyAfter = 5 * time.Minute
	steadyPause = 2 * time.Minute
	// silentAfter is below the 5 minutes for which a query still sees a sample.
	silentAfter = 3 * time.Minute
	// catchUp is how long a sender that resumes may need to send its backlog and its alerts.
	catchUp = gap.Wait
	// backlogTime is how long after an outage a request comes after the backlog. Prometheus retries every 5 seconds.
	backlogTime = 7 * time.Second
	// minLate is the shortest pause after which a steady sender is awaited.
	minLate    = 15 * time.Second
	maxSenders = 1000
)

// steadySender is the record of a steady sender, by its name.
type steadySender struct {
	Name string `json:"name"`
	// Since is set while it is not steady yet. It is the date at which its run of samples began.
	Since time.Time `json:"since,omitzero"`
	// Silent says that its alert was raised. If that is closed, an operator has retired the sender.
	Silent bool `json:"silent,omitempty"`
	// Quiet is how long it has been late, without the outages. The next leader continues from it.
	Quiet time.Duration `json:"quiet,omitzero"`
}

const steadySenders record.Class[steadySender] = "steady sender"

// contact is what one leader has received from a sender.
type contact struct {
	// first and last bound its current run of samples, and pause is the longest within that.
	first, last time.Time
	pause       time.Duration
	// accepted is the date of its last request, and resumed when that first followed a failure.
	accepted, resumed time.Time
}

// Watch belongs to one leadership term. Its methods are safe for concurrent use.
type Watch struct {
	env     task.Env
	sink    alert.Sink
	outages *outages.Watch

	mu       sync.Mutex
	contacts map[string]contact
	steady   map[string]steadySender // nil until it is read
	starting map[string]time.Time    // the Since of the others
	refused  map[string]time.Time    // when the expired token of a sender was first refused
	// carried has the Quiet of each steady sender when the leader resumed, at carriedAt.
	carried   map[string]time.Duration
	carriedAt time.Time
}

// New creates the watch of a term.
func New(env task.Env, sink alert.Sink, o *outages.Watch) *Watch {
	return &Watch{env: env, sink: sink, outages: o, contacts: map[string]contact{}}
}

// Heard notes an accepted request, which had samples or alerts.
func (w *Watch) Heard(name string, sampled bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	c, known := w.contacts[name]
	_, steady := w.steady[name]
	if !known && !steady && len(w.contacts) >= maxSenders {
		return
	}
	now := time.Now()
	if w.standing(name).Outcome != peer.Works {
		c.resumed = now
	}
	c.accepted = w.env.Now()
	if sampled {
		c.pause = max(c.pause, now.Sub(c.last))
		if c.pause > steadyPause {
			c.first = now
			c.pause = 0
		}
		c.last = now
	}
	w.contacts[name] = c
}

// Standing says whether the data of a sender is current.
func (w *Watch) Standing(name string) peer.Standing {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.standing(name)
}

func (w *Watch) standing(name string) peer.Standing {
	c := w.contacts[name]
	stored, steady := w.steady[name]
	quiet := time.Since(w.quietSince(name))
	switch {
	case w.refused[name].After(c.accepted):
		return peer.Standing{Outcome: peer.CredentialRefused}
	case steady && quiet > silentAfter, stored.Silent && c.last.IsZero():
		return peer.Standing{Outcome: peer.Silent}
	}
	late := steady && time.Since(c.last) > max(minLate, c.pause*3/2)
	return peer.Standing{Awaited: w.steady == nil || late || time.Since(c.resumed) < catchUp}
}

// Gaps returns those of the senders that have failed, are late, or have just resumed.
func (w *Watch) Gaps() (gaps []gap.Gap) {
	w.mu.Lock()
	defer w.mu.Unlock()
	names := slices.Collect(maps.Keys(w.contacts))
	names = slices.AppendSeq(names, maps.Keys(w.steady))
	names = slices.AppendSeq(names, maps.Keys(w.refused))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		c, standing := w.contacts[name], w.standing(name)
		source := gap.Source{Monitor: samples.SenderPrefix + name}
		switch {
		case standing.Current():
		case standing.Outcome != peer.Works:
			gaps = append(gaps, gap.Gap{Source: source, Kind: gap.Failed, Why: alertfact.SenderLost.New(name)})
		case time.Since(c.resumed) < catchUp:
			gaps = append(gaps, gap.ResumedAt(source, c.resumed, alertfact.SourceResumed.New()))
		default:
			late := futago.Period{From: time.Now(), Until: w.quietSince(name).Add(silentAfter + time.Second)}
			gaps = append(gaps, gap.Gap{Source: source, Kind: gap.Resumed, Period: late, Why: alertfact.SourceLate.New(name)})
		}
	}
	return gaps
}

// CatchingUp reports whether a steady sender has yet to deliver what it collected before the leader resumed.
func (w *Watch) CatchingUp() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	caughtUp := w.outages.Resumed().Add(backlogTime)
	for name, s := range w.steady {
		if !s.Silent && w.contacts[name].last.Before(caughtUp) {
			return true
		}
	}
	return w.steady == nil
}

// quietSince returns since when a sender has sent no samples although it could have, as if there had
// been no outage. After each outage it has minLate to send again.
func (w *Watch) quietSince(name string) time.Time {
	last, resumed := w.contacts[name].last, w.outages.Resumed()
	if last.After(resumed) {
		return last
	}
	return resumed.Add(-min(w.carried[name], silentAfter-minLate))
}

// Run works until ctx is done.
func (w *Watch) Run(ctx context.Context) {
	w.env.Loop(ctx, "senders", func(ctx context.Context, r *task.Replica) error {
		if err := w.load(ctx, r); err != nil {
			return err
		}
		if err := w.review(ctx, r); err != nil {
			return err
		}
		task.Sleep(ctx, task.Beat(interval))
		return nil
	})
}

func (w *Watch) load(ctx context.Context, r *task.Replica) error {
	list, err := steadySenders.Scan(ctx, r.Records(), record.Range{})
	if err != nil {
		return err
	}
	uses, err := r.Records().Scan(ctx, string(access.TokenUses), record.Range{})
	if err != nil {
		return err
	}
	refused := map[string]time.Time{}
	for _, d := range uses {
		var use access.TokenUse
		if err := json.Unmarshal(d.Value, &use); err != nil {
			return err
		}
		t, exists := r.Machine.Token(d.Name)
		name := access.TokenCaller(t)
		if exists && !use.Refused.IsZero() && use.Refused.After(refused[name]) {
			refused[name] = use.Refused
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for name := range w.refused {
		if refused[name].IsZero() { // its token was removed, and the next one may be about to arrive
			c := w.contacts[name]
			c.resumed = time.Now()
			w.contacts[name] = c
		}
	}
	w.refused = refused
	w.steady = map[string]steadySender{}
	w.starting = map[string]time.Time{}
	for _, s := range list {
		if s.Since.IsZero() {
			w.steady[s.Name] = s
		} else {
			w.starting[s.Name] = s.Since
		}
	}
	resumed := w.outages.Resumed()
	if !resumed.Equal(w.carriedAt) {
		w.carried, w.carriedAt = map[string]time.Duration{}, resumed
		for name, s := range w.steady {
			w.carried[name] = s.Quiet
		}
	}
	return nil
}

// review commits each change of a sender's record together with its alert.
func (w *Watch) review(ctx context.Context, r *task.Replica) (err error) {
	alerts := task.NewAlerts(w.sink, silentAlert)
	// Only this goroutine writes w.steady.
	if slices.ContainsFunc(slices.Collect(maps.Values(w.steady)), func(s steadySender) bool { return s.Silent }) {
		alerts, err = r.Alerts(ctx, w.sink, silentAlert)
		if err != nil {
			return err
		}
	}
	b, err := w.changes(alerts)
	if err != nil {
		return err
	}
	return alerts.Commit(ctx, b.Writes...)
}

func (w *Watch) changes(alerts *task.Alerts) (b record.Batch, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for name, s := range w.steady {
		problem := alert.System(silentAlert, name, alert.Critical, alertfact.SenderSilent.New(name))
		c := w.contacts[name]
		switch {
		case len(b.Writes) >= alert.MaxSignals:
		case s.Silent && time.Since(c.last) < silentAfter:
			alerts.Recover(problem.Subject, alertfact.SenderWorks.New())
			err = errors.Join(err, steadySenders.Put(&b, name, steadySender{Name: name}))
		case s.Silent && !alerts.IsOpen(problem.Subject):
			steadySenders.Delete(&b, name)
			delete(w.contacts, name)
		case !s.Silent && w.standing(name).Outcome == peer.Silent:
			alerts.Send(problem)
			err = errors.Join(err, steadySenders.Put(&b, name, steadySender{Name: name, Silent: true}))
		case !s.Silent && w.lateFor(name) != s.Quiet:
			err = errors.Join(err, steadySenders.Put(&b, name, steadySender{Name: name, Quiet: w.lateFor(name)}))
		}
	}
	err = errors.Join(err, w.qualify(&b))
	return b, err
}

// lateFor returns how long a steady sender has been quiet, in steps of minLate. It is zero within twice its usual pause.
func (w *Watch) lateFor(name string) time.Duration {
	quiet := time.Since(w.quietSince(name))
	if quiet <= 2*max(minLate, w.contacts[name].pause) {
		return 0
	}
	return quiet.Truncate(minLate)
}

// qualify follows the senders that are not steady yet. Their records let a run of samples continue under the next leader.
func (w *Watch) qualify(b *record.Batch) (err error) {
	for name, since := range w.starting {
		c := w.contacts[name]
		interrupted := time.Since(w.quietSince(name)) > steadyPause
		switch {
		case len(b.Writes) >= alert.MaxSignals:
		case interrupted:
			steadySenders.Delete(b, name)
		case !c.last.IsZero() && w.env.Now().Sub(since)-time.Since(c.last) >= steadyAfter:
			err = errors.Join(err, steadySenders.Put(b, name, steadySender{Name: name}))
		}
	}
	for name, c := range w.contacts {
		_, steady := w.steady[name]
		fits := len(b.Writes) < alert.MaxSignals && len(w.steady)+len(w.starting)+len(b.Writes) < maxSenders
		running := c.last.Sub(c.first) >= minLate && time.Since(c.last) < steadyPause
		if !steady && w.starting[name].IsZero() && fits && running {
			since := w.env.Now().Add(-time.Since(c.first)).UTC()
			err = errors.Join(err, steadySenders.Put(b, name, steadySender{Name: name, Since: since}))
		}
	}
	return err
}
