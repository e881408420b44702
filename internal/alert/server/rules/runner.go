// Package rules runs the event rules on the leader.
package rules

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/event/origin"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/compiled"
)

const (
	// The least time between commits that change an alert's priority, and between others.
	urgentInterval = 20 * time.Millisecond
	lazyInterval   = 500 * time.Millisecond
	sweepInterval  = 500 * time.Millisecond
	// spoolGrace lets the spools deliver to a new leader before an event counts as absent.
	spoolGrace = 5 * time.Second
)

// Runner feeds committed events to the rules, and their signals to the sink.
type Runner struct {
	Env  task.Env
	Sink alert.Sink
	// Ended returns the subjects whose alerts have ended without a signal, since its last call. It is optional.
	Ended func() []alert.Subject
	// Ignored, if set, is told of the senders whose events could not end an alert.
	Ignored *origin.Ignored
	// Polls is optional.
	Polls Polls
}

// Polls are the monitors of the parts that events are about.
type Polls interface {
	// AwaitPorts waits briefly until FindPort knows what earlier leaders have polled.
	AwaitPorts(ctx context.Context)
	// FindPort is an [eventrule.PortFinder].
	FindPort(node futago.FacilityID, name, index string) (eventrule.Port, bool)
	// RelateEvents is given the signals of rules before they are committed, and returns those that count.
	RelateEvents(signals []alert.Signal) []alert.Signal
	// NoteEvents is given the committed signals of rules. Onset is the time of their events.
	NoteEvents(signals []alert.Signal)
}

// Run works until ctx is done.
func (r Runner) Run(ctx context.Context) { r.Env.Loop(ctx, "event rules", r.serve) }

// run is the state of a Runner on one replica.
type run struct {
	Runner
	replica *task.Replica
	feed    *feed
	view    *task.View[*eventrule.Config]
	config  *eventrule.Config // of set
	set     *eventrule.Set
	first   uint64 // the first event that any rule applies to
	state   *eventrule.State
	cursor  cursor
	gate    *origin.Gate // nil while no origin is judged
	// recalled says that state knows the order of the handled events.
	recalled bool
	skew     skew
	// unreadable is the error of a read for state, which then must not be committed.
	unreadable error

	allowance compiled.Allowance
	risen     []uint64 // repeated events that the last scan had no time for

	stored       uint64 // the committed cursor's event
	reconfigured bool   // since the last commit
	committedAt  time.Time
	sweepAt      time.Time
	// A sweep for the time markedAt waits until the events before marked are handled.
	marked   uint64
	markedAt time.Time
}

// open loads the committed state. The caller closes the feed.
func (r Runner) open(ctx context.Context, replica *task.Replica) (*run, error) {
	c, resumed, errCursor := classCursor.Get(ctx, replica.Records(), cursorName)
	state, err := eventrule.Load(ctx, replica.Records())
	if err := errors.Join(err, errCursor); err != nil {
		return nil, err
	}
	x := &run{Runner: r, replica: replica, feed: newFeed(replica.Machine), view: watchConfig(), set: new(eventrule.Set), state: state, cursor: c, stored: c.Event}
	if r.Polls != nil {
		r.Polls.NoteEvents(state.Loaded)
	}
	state.Loaded, state.Ignore = nil, r.Ignored.Note
	if resumed {
		x.sweepAt = time.Now().Add(spoolGrace)
	}
	return x, nil
}

func (r Runner) serve(ctx context.Context, replica *task.Replica) error {
	x, err := r.open(ctx, replica)
	if err != nil {
		return err
	}
	defer x.feed.Close()
	for {
		wait, err := x.step(ctx)
		if err != nil || x.state.Bloated() && !x.state.Pending() { // the next call loads the state again
			return err
		}
		select {
		case c := <-x.feed.C:
			x.feed.queue = append(x.feed.queue, c)
		case <-time.After(wait):
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
}

// step handles what is new, and returns the time until more is due.
func (x *run) step(ctx context.Context) (wait time.Duration, err error) {
	// The configuration is read second, so that it is no older than the events.
	news := x.feed.take(x.state.Awaited())
	if err := x.configure(ctx); err != nil {
		return 0, err
	}
	if x.gate, err = x.replica.OriginGate(ctx); err != nil {
		return 0, err
	}
	if err := x.prepareState(ctx); err != nil {
		return 0, err
	}
	if x.Ended != nil {
		x.state.NoteEnded(x.Ended())
	}
	x.state.Reconsider(news.copied)
	if err := x.scan(ctx, news); err != nil {
		return 0, err
	}
	if err := x.sweep(ctx, news.next); err != nil {
		return 0, err
	}
	if x.unreadable != nil {
		return 0, x.unreadable
	}
	wait = task.Beat(sweepInterval)
	// After a change of rules, a new leader must not try them on events that were handled.
	if x.state.Pending() || x.provisionalChanged() || !x.set.Empty() && (x.reconfigured && x.cursor.Event > x.stored || x.cursor.Event > x.stored+maxRescan) {
		interval := lazyInterval
		if x.state.Urgent() || x.reconfigured {
			interval = urgentInterval
		}
		wait = interval - time.Since(x.committedAt)
		if wait <= 0 {
			err = x.commit(ctx)
		}
	}
	if x.cursor.Event+1 < news.next || len(x.risen) > 0 {
		wait = 0
	}
	return wait, err
}

func (x *run) configure(ctx context.Context) error {
	current, err := x.view.Get(ctx, x.replica)
	if err != nil || current == x.config {
		return err
	}
	c := *current
	c.Starts = maps.Clone(c.Starts)
	if x.Polls != nil {
		c.Ports = x.Polls.FindPort
		if x.config == nil && slices.ContainsFunc(c.Rules, isAboutLinks) {
			x.Polls.AwaitPorts(ctx)
		}
	}
	for _, r := range c.Rules {
		if _, found := c.Starts[r.Name]; !found { // it was removed between the two reads
			c.Starts[r.Name] = eventrule.Start{Event: x.feed.next, Changed: x.Env.Now()}
		}
	}
	if x.set, err = x.set.Update(c); err != nil {
		return err
	}
	x.config, x.first, x.reconfigured = current, x.set.FirstEvent(), true
	x.state.FollowNodes(x.set)
	return nil
}

func isAboutLinks(r *eventrule.Compiled) bool { return r.Condition == eventrule.Link }

func (x *run) sweep(ctx context.Context, next uint64) error {
	if x.marked == 0 && !time.Now().Before(x.sweepAt) {
		x.marked, x.markedAt = max(next, x.replica.Machine.Applied().NextEvent), x.Env.Now()
	}
	if x.marked == 0 || x.cursor.Event+1 < x.marked || len(x.risen) > 0 {
		return nil
	}
	x.marked = 0
	x.state.Sweep(x.set, x.markedAt)
	if x.state.Full() {
		return x.commit(ctx)
	}
	x.sweepAt = time.Now().Add(task.Beat(sweepInterval))
	return nil
}

// commit submits signals, tallies and the cursor as one input. Only an event that affects
// very many alerts needs several; the cursor is then in the last.
func (x *run) commit(ctx context.Context) error {
	if x.unreadable != nil {
		return x.unreadable
	}
	x.cursor.Provisional = x.state.Provisional()
	in, err := x.state.Flush()
	b := record.Batch{Writes: in.Writes}
	if err := errors.Join(err, classCursor.Put(&b, cursorName, x.cursor)); err != nil {
		return err
	}
	if x.Polls != nil {
		in.Signals = x.Polls.RelateEvents(in.Signals)
	}
	for len(b.Writes) > 0 {
		part := alert.Input{Signals: in.Signals[:min(len(in.Signals), alert.MaxSignals)]}
		in.Signals = in.Signals[len(part.Signals):]
		if len(in.Signals) == 0 {
			part.Writes = b.Writes[:min(len(b.Writes), alert.MaxSignals)]
			b.Writes = b.Writes[len(part.Writes):]
		}
		if err := x.Sink.Submit(ctx, part); err != nil {
			return err
		}
		if x.Polls != nil {
			x.Polls.NoteEvents(part.Signals)
		}
	}
	x.stored, x.reconfigured, x.committedAt = x.cursor.Event, false, time.Now()
	return nil
}
