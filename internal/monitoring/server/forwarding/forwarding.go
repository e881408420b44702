// Package forwarding sends the history to destinations, at least once. Each has a cursor in
// the log that advances only after the destination has taken the data.
package forwarding

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/server/rules"
	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

const (
	sequence    = "destinations"
	failedAlert = destination.FailedAlert
	gapAlert    = "destination-gap"
)

// Runner is the leader task.
type Runner struct {
	Env    task.Env
	Keys   resource.Keys
	Alerts alert.Sink
	Gate   *Gate
	Dial   destination.Dial // nil except in simulations
}

// Run works until ctx is done.
func (r Runner) Run(ctx context.Context) { r.Env.Loop(ctx, "destinations", r.serve) }

// serve runs one sender for each destination, until a destination or safe mode changes.
func (r Runner) serve(ctx context.Context, replica *task.Replica) error {
	if err := replica.Raft.VerifyRead(ctx); err != nil {
		return err
	}
	view := task.WatchEach(destination.Destinations.Class, func(d record.Doc) (record.Doc, error) { return d, nil })
	generation := r.Env.Guard.Generation()
	docs, err := view.Get(ctx, replica)
	if err != nil {
		return err
	}
	senders, err := r.open(ctx, replica, docs)
	if err != nil {
		return err
	}
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, s := range senders {
		running.Go(func() { s.run(ctx) })
	}
	for poll := new(task.Poller); poll.Wait(ctx, replica); {
		current, err := view.Get(ctx, replica)
		if err != nil || generation != r.Env.Guard.Generation() || !slices.EqualFunc(docs, current, func(a, b record.Doc) bool { return bytes.Equal(a.Value, b.Value) }) {
			return err
		}
	}
	return nil
}

// open creates the cursors of new destinations, and deletes those of removed ones.
func (r Runner) open(ctx context.Context, replica *task.Replica, docs []record.Doc) (senders []*sender, err error) {
	log := r.Env.RecordLog(replica)
	b, err1 := record.Begin(ctx, log, sequence)
	cursors, err2 := log.Scan(ctx, string(destination.Cursors), record.Range{})
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	for _, c := range cursors {
		// A cursor is stored with its destination, which may be newer than docs.
		stored, err := log.Get(ctx, destination.Destinations.Class, c.Name)
		if err != nil {
			return nil, err
		}
		if len(stored) == 0 {
			destination.Cursors.Delete(&b, c.Name)
			if err := r.Alerts.Submit(ctx, removal(c.Name)); err != nil {
				return nil, err
			}
		}
	}
	committing, names := task.NewMutex(), rules.WatchNames()
	for _, doc := range docs {
		s := &sender{Runner: r, replica: replica, committing: committing, names: names, object: safemode.Of(safemode.Destinations, doc)}
		if err := json.Unmarshal(doc.Value, &s.to); err != nil {
			return nil, err
		}
		if err := s.loadCursor(ctx, &b); err != nil {
			return nil, err
		}
		if !r.Env.Guard.Suspended(s.object) { // its cursor waits
			senders = append(senders, s)
		}
	}
	if len(b.Writes) > 0 {
		err = log.Write(ctx, b)
	}
	return senders, err
}

func signal(name, key string, p alert.Priority, message string, expire time.Duration) alert.Input {
	return alert.Input{Signals: []alert.Signal{{Source: alert.FromSystem, Name: name, Key: key, Priority: p, Message: message, Expire: expire}}}
}

func failure(name string, p alert.Priority, message string) alert.Input {
	return signal(failedAlert, name, p, message, 0)
}

func gap(name string, p alert.Priority, message string, expire time.Duration) alert.Input {
	return signal(gapAlert, name, p, message, expire)
}

// removal ends the alerts of a destination.
func removal(name string) alert.Input {
	in := failure(name, alert.Removed, "the destination was removed; its backlog is sent only if another destination has replaced it")
	in.Signals = append(in.Signals, gap(name, alert.Removed, "the destination was removed", 0).Signals...)
	return in
}
