// Package alerting runs the alert state machine on the leader: it commits what the machine
// decides, sends the outbox, and raises Futago's own alerts.
package alerting

import (
	"bytes"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/alert"
	eventorigin "github.com/futago/futago/internal/event/origin"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

const (
	sweepInterval = time.Second
	// expiryGrace lets a new leader's sources catch up before an alert expires.
	expiryGrace = 10 * time.Second
)

// Engine is the only writer of alerts and the outbox. Each leadership term has its own.
type Engine struct {
	env     task.Env
	courier Courier
	config  *task.View[*config]
	inputs  chan submission
	results chan alert.Attempt
	wake    chan struct{}
	ended   endedRules
	// Ignored, if set before Run, is told of the senders whose alerts start no job.
	Ignored *eventorigin.Ignored
	// Senders is [alert.State.Senders]. It is set before Run.
	Senders func(name string) peer.Standing
	// Open and Queued count open alerts and queued messages.
	Open, Queued atomic.Int64
	// RefusedPosts changes whenever an alert of a Prometheus server finds no space.
	RefusedPosts atomic.Int64

	// The rest belongs to Run. It outlives a reload of the state.
	senders  sync.WaitGroup
	sending  map[string]bool // channels with an attempt whose result is not committed
	attempts []alert.Attempt // results that are not committed
	doubtful bool            // the last write failed
	waiting  chan<- error    // of the input in that write
}

type submission struct {
	alert.Input
	done chan<- error
}

// New creates an engine.
func New(env task.Env, courier Courier) *Engine {
	return &Engine{
		env: env, courier: courier, inputs: make(chan submission), results: make(chan alert.Attempt), wake: make(chan struct{}, 1),
		sending: map[string]bool{}, config: watchConfig(),
	}
}

// Submit implements alert.Sink. The context must end with the leadership term.
func (e *Engine) Submit(ctx context.Context, in alert.Input) error {
	if len(in.Signals) > alert.MaxSignals || len(in.Writes)+len(in.Events) > alert.MaxExtras {
		return fmt.Errorf("an input of %d signals and %d other changes is too large", len(in.Signals), len(in.Writes)+len(in.Events))
	}
	done := make(chan error, 1)
	select {
	case e.inputs <- submission{in, done}:
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Wake has the engine read operators' requests now rather than at its next sweep.
func (e *Engine) Wake() {
	select {
	case e.wake <- struct{}{}:
	default:
	}
}

// Run works until ctx is done.
func (e *Engine) Run(ctx context.Context) {
	defer e.senders.Wait()
	e.env.Loop(ctx, "alert engine", e.serve)
}

// serve loads the state and commits one change after another, until one fails.
func (e *Engine) serve(ctx context.Context, replica *task.Replica) error {
	log := e.env.RecordLog(replica)
	state, err := e.load(ctx, log)
	if err != nil {
		return err
	}
	sweep := time.NewTicker(sweepInterval)
	defer sweep.Stop()
	always := make(chan struct{})
	close(always)
	cfg, clock := new(config), newClock(e.env)
	state.ExpireFrom = e.now().Add(expiryGrace)
	state.Senders = e.Senders
	for {
		if cfg, err = e.refresh(ctx, replica, cfg, state); err != nil {
			return err
		}
		state.Version = replica.Machine.Version()
		clock.follow(state)
		state.Configure(&cfg.Config)
		if e.env.Memory != nil {
			state.SetMemory(e.env.Memory())
		}
		for _, a := range e.attempts {
			state.Record(e.now(), a)
		}
		var again <-chan struct{}
		if state.Plan(e.now(), &cfg.Config) {
			again = always
		}
		if err := e.commit(ctx, log, state); err != nil {
			return err
		}
		e.ended.add(state.TakeEndedRules())
		e.reply(nil)
		// Waiting for the next sweep would add up to a second to each pause, and waste a rate limit.
		var resume <-chan time.Time
		if end := state.PauseEnd(e.now()); !end.IsZero() {
			resume = time.After(end.Sub(e.now()))
		}
		e.dispatch(ctx, replica, cfg, state)
		select {
		case <-resume:
		case in := <-e.inputs:
			e.waiting = in.done
			state.Version = replica.Machine.Version() // the source may already use a new one
			clock.follow(state)
			e.ended.withdraw(in.Signals)
			state.Accept(e.now(), in.Input)
		case a := <-e.results:
			e.attempts = append(e.attempts, a)
		case <-sweep.C:
			state.Sweep(e.now())
			err = e.operate(ctx, log, state)
		case <-e.wake:
			err = e.operate(ctx, log, state)
		case <-again:
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (e *Engine) now() time.Time { return e.env.Now().UTC() }

func nonce() string {
	id := task.NewID()
	return fmt.Sprintf("%x", id[:6])
}

// load reads the state. The source of a failed write is answered only when that write can
// no longer take effect, so that it reads its cursor correctly.
func (e *Engine) load(ctx context.Context, log record.Log) (*alert.State, error) {
	state, err := alert.Load(ctx, log, nonce())
	if err == nil && e.doubtful {
		state.Fence()
		err = e.commit(ctx, log, state)
	}
	if err == nil {
		e.reply(futago.Errorf(futago.CodeUnknown, "the alert change may not have been committed"))
	}
	return state, err
}

func (e *Engine) reply(err error) {
	if e.waiting != nil {
		e.waiting <- err
		e.waiting = nil
	}
}

func (e *Engine) commit(ctx context.Context, log record.Log, state *alert.State) error {
	b, changed, err := state.Flush()
	if err == nil && changed {
		err = log.Write(ctx, b)
		e.doubtful = err != nil
	}
	open, queued := state.Stats()
	e.RefusedPosts.Add(state.TakeRefusedPosts())
	e.Open.Store(int64(open))
	e.Queued.Store(int64(queued))
	return err
}

// refresh returns the current configuration, and applies what changed since before.
func (e *Engine) refresh(ctx context.Context, replica *task.Replica, before *config, state *alert.State) (*config, error) {
	cfg, err := e.config.Get(ctx, replica)
	if err != nil || cfg == before {
		return cfg, err
	}
	for name, c := range before.channels {
		if !bytes.Equal(c, cfg.channels[name]) {
			state.Retry(name)
		}
	}
	state.Sweep(e.now())
	return cfg, nil
}

func (e *Engine) operate(ctx context.Context, log record.Reader, state *alert.State) error {
	requests, err := alert.Requests.Scan(ctx, log, record.Range{Limit: 1})
	for _, r := range requests {
		if err := state.CommentArchived(ctx, log, e.now(), r); err != nil {
			return err
		}
		state.Operate(e.now(), r)
		e.Wake() // there may be more
	}
	return err
}

// dispatch starts an attempt on each channel that has a message and no attempt in flight.
func (e *Engine) dispatch(ctx context.Context, replica *task.Replica, cfg *config, state *alert.State) {
	for _, a := range e.attempts {
		delete(e.sending, a.Channel)
	}
	e.attempts = nil
	for _, d := range state.Ready(e.now()) {
		if e.sending[d.Channel] {
			continue
		}
		e.sending[d.Channel] = true
		e.senders.Go(func() {
			select {
			case e.results <- e.attempt(ctx, replica, cfg, d):
			case <-ctx.Done():
			}
		})
	}
}

func (e *Engine) attempt(ctx context.Context, replica *task.Replica, cfg *config, d alert.Delivery) alert.Attempt {
	// A first attempt usually follows a commit, which proves the leadership. Others do not.
	if (d.Attempts > 0 || d.Number == 0) && replica.Raft.VerifyRead(ctx) != nil {
		task.Sleep(ctx, sweepInterval)
		return alert.Attempt{Channel: d.Channel}
	}
	if cfg.Traits[d.Channel].Job {
		for _, n := range d.Alerts {
			if n.Origin.IsUnaccepted() {
				e.Ignored.Note(n.Origin.Address())
			}
		}
		if err := takeover.MarkRepeats(ctx, replica, d.Alerts, e.now()); err != nil {
			return alert.Attempt{Channel: d.Channel, Number: d.Number, Routine: d.Number == 0, Error: err.Error()}
		}
	}
	var a alert.Attempt
	if err := e.env.Guard.Recover("channel "+d.Channel, func() error { a = attempt(ctx, e.courier, cfg, d); return nil }); err != nil {
		return alert.Attempt{Channel: d.Channel, Number: d.Number, Routine: d.Number == 0, Error: err.Error()}
	}
	return a
}
