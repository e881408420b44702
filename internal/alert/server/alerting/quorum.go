package alerting

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// quorumGrace is longer than an election on every timing profile.
const quorumGrace = 15 * time.Second

// AlarmFile is the name of the file in which a manager keeps its no-quorum alert.
const AlarmFile = "alarm.json"

// maxCatchUp ends the wait for a database to reach the time of the saved routes, which a wrong clock may have set.
const maxCatchUp = 10 * time.Minute

// WatchQuorum runs on every manager. Without a leader nothing can enter the log, so the manager
// runs an alert state machine of its own for no-quorum, and keeps that in a file.
func WatchQuorum(ctx context.Context, env task.Env, courier Courier, path string) {
	a := &alarm{env: env, courier: courier, path: path, view: watchAlarmRoutes(), results: make(chan alert.Attempt), sending: map[string]bool{}}
	defer a.senders.Wait()
	if err := a.load(ctx); err != nil {
		env.Log.Warn("cannot read the last quorum alarm, so its end will not be notified", "err", err)
		a.docs = nil
		a.state, _ = a.docs.state(ctx) // there is nothing to decode
	}
	if saved, err := loadAlarmRoutes(path + routesSuffix); err == nil {
		a.configure(saved)
	} else if !errors.Is(err, fs.ErrNotExist) {
		env.Log.Warn("cannot read the saved routes, so the quorum alarm needs the database", "err", err)
	}
	tick, clock := time.NewTicker(time.Second), newClock(env)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			clock.follow(a.state)
			a.observe(ctx)
		case r := <-a.results:
			delete(a.sending, r.Channel)
			if r.Error != "" {
				env.Log.Warn("cannot send the quorum alarm", "channel", r.Channel, "err", r.Error)
			}
			clock.follow(a.state)
			a.state.Record(env.Now().UTC(), r)
		case <-ctx.Done():
			return
		}
		if a.config != nil {
			a.notify(ctx)
		}
	}
}

// alarm is one manager's no-quorum alert and its outbox.
type alarm struct {
	env     task.Env
	courier Courier
	path    string
	view    *task.View[*alarmRoutes]

	routes *alarmRoutes
	config *config   // of routes
	saveAt time.Time // zero if routes are saved
	docs   documents
	state  *alert.State
	lost   time.Time
	behind time.Time // since when the database has a leader, but is older than routes

	results chan alert.Attempt
	sending map[string]bool
	senders sync.WaitGroup
}

func (a *alarm) load(ctx context.Context) error {
	data, err := os.ReadFile(a.path)
	if err == nil {
		err = json.Unmarshal(data, &a.docs)
	}
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		a.state, err = a.docs.state(ctx)
	}
	return err
}

func (a *alarm) observe(ctx context.Context) {
	led, now := false, a.env.Now().UTC()
	replica, closed := a.env.Replica()
	if closed == nil {
		_, led = replica.Raft.Leader()
		a.follow(ctx, replica, led)
	}
	s := alert.System("no-quorum", string(a.env.Member), alert.OK, alertfact.Quorum.New(a.env.Member))
	switch open, _ := a.state.Stats(); {
	case led:
		a.lost = time.Time{}
		a.state.Accept(now, alert.Input{Signals: []alert.Signal{s}})
	case a.lost.IsZero():
		a.lost = time.Now()
	case open == 0 && time.Since(a.lost) >= quorumGrace:
		advice := alertfact.SeeStatus.New()
		if closed != nil && !fact.Is(fact.InError(closed), clusterfact.Starting) {
			advice = alertfact.DatabaseClosed.New()
		} else if closed == nil && a.env.QuorumAdvice != nil {
			advice = cmp.Or(a.env.QuorumAdvice(ctx), advice)
		}
		s = alert.System(s.Name, s.Key, alert.Critical, alertfact.NoQuorum.New(a.env.Member, advice))
		a.state.Accept(now.Add(-time.Since(a.lost)), alert.Input{Signals: []alert.Signal{s}})
	}
	a.state.Sweep(now)
}

// follow adopts and saves the database's routes, unless they are older than those in use.
// A manager that has rejoined starts with an empty database, in which its channels would seem removed.
func (a *alarm) follow(ctx context.Context, replica *task.Replica, led bool) {
	old := a.routes != nil && replica.Machine.Applied().LogTime < a.routes.LogTime
	if !old || !led || a.behind.IsZero() {
		a.behind = time.Now()
	}
	if old && time.Since(a.behind) < maxCatchUp {
		return
	}
	if fresh, err := a.view.Get(ctx, replica); err == nil && fresh != a.routes {
		a.configure(fresh)
		a.saveAt = time.Now()
	}
	if a.saveAt.IsZero() || time.Now().Before(a.saveAt) {
		return
	}
	a.saveAt = time.Time{}
	if err := a.routes.save(a.path + routesSuffix); err != nil {
		a.env.Log.Warn("cannot save the routes of the quorum alarm", "err", err)
		a.saveAt = time.Now().Add(time.Minute)
	}
}

func (a *alarm) configure(routes *alarmRoutes) {
	c := routes.config()
	for name, channel := range c.channels {
		if a.config != nil && !bytes.Equal(channel, a.config.channels[name]) {
			a.state.Retry(name)
		}
	}
	a.routes, a.config = routes, c
}

func (a *alarm) notify(ctx context.Context) {
	now, cfg := a.env.Now().UTC(), a.config
	for more := true; more; {
		more = a.state.Plan(now, &cfg.Config)
		if err := a.save(); err != nil { // a full disk must not keep the alarm from being sent
			a.env.Log.Warn("cannot save the quorum alarm", "err", err)
		}
	}
	for _, d := range a.state.Ready(now) {
		if a.sending[d.Channel] {
			continue
		}
		a.sending[d.Channel] = true
		for i := range d.Alerts {
			d.Alerts[i].ID = 0 // in the cluster, its number is another alert's
		}
		a.senders.Go(func() {
			select {
			case a.results <- attempt(ctx, a.courier, cfg, d):
			case <-ctx.Done():
			}
		})
	}
}

// save writes what is live. The file keeps no history.
func (a *alarm) save() error {
	b, changed, err := a.state.Flush()
	if err != nil || !changed {
		return err
	}
	for _, w := range b.Writes {
		a.docs = slices.DeleteFunc(a.docs, func(d record.Doc) bool { return d.Class == w.Class && d.Name == w.Name })
		if len(w.Value) > 0 && w.Class != string(alert.Archive) && w.Class != string(alert.Sent) {
			a.docs = append(a.docs, w)
		}
	}
	slices.SortFunc(a.docs, func(x, y record.Doc) int { return cmp.Compare(x.Name, y.Name) })
	data, err := json.Marshal(a.docs)
	if err != nil {
		return err
	}
	return atomicfile.Write(a.path, data, 0o600)
}

// documents is a [record.Reader] for [alert.Load], which reads whole classes in ascending order.
type documents []record.Doc

func (docs documents) state(ctx context.Context) (*alert.State, error) {
	s, err := alert.Load(ctx, docs, nonce())
	if err == nil {
		s.Alone = true
	}
	return s, err
}

// Get implements [record.Reader].
func (docs documents) Get(_ context.Context, class, name string) (value json.RawMessage, _ error) {
	if i := slices.IndexFunc(docs, func(d record.Doc) bool { return d.Class == class && d.Name == name }); i >= 0 {
		value = docs[i].Value
	}
	return value, nil
}

// Scan implements [record.Reader].
func (docs documents) Scan(_ context.Context, class string, within record.Range) ([]record.Doc, error) {
	return slices.DeleteFunc(slices.Clone(docs), func(d record.Doc) bool { return d.Class != class || d.Name <= within.After }), nil
}
