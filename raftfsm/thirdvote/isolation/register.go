package isolation

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// Options are what a Register is made of. All fields but Logger are needed.
type Options struct {
	// Path is that of this manager's copy, see [FileName].
	Path string
	// Self is this manager, a or b.
	Self futago.MemberID
	Peer Peer
	// Surroundings are looked at when the other manager does not answer.
	Surroundings Surroundings
	// Heartbeat is Raft's heartbeat time-out, the same on both managers.
	Heartbeat time.Duration
	Logger    *slog.Logger

	// For tests.
	disk     *atomicfile.Disk
	switches rules.Switches
}

// Presence is what there is to be seen of the other manager.
type Presence uint8

// From the least to the most.
const (
	Silent  Presence = iota // nothing answers, neither it nor its host
	Stopped                 // its host answers, and says that no manager runs there
	Present                 // it answers, or its host does without saying so
)

// Surroundings are what a manager sees around it. They are safe for concurrent use.
type Surroundings interface {
	// Around looks for the other manager, and whether somebody else than this host has
	// a floating address. It looks for silence until ctx ends, and returns before if
	// there is nothing more to find out.
	Around(ctx context.Context) (peer Presence, floating bool)
	// Outside returns nil if the isolation targets answer before ctx ends.
	Outside(ctx context.Context) error
}

// Register is a manager's share of the record: its copy, and the way to the other
// one's. It lives as long as the process, whether the manager takes part in Raft or
// not. It is safe for concurrent use.
type Register struct {
	o    Options
	cell *cell
	now  func() time.Time

	hooks rule.Hooks

	ctx    context.Context //nolint:containedctx // the life of what runs on without a caller
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu     sync.Mutex // guards what follows
	met    bool       // see rules.Side
	agreed rules.Mark // the last record known to be in both copies
	// heard is when the other manager was heard of last, and contacts how often it
	// has asked or answered.
	heard    time.Time
	contacts uint64
	// proof is the begin of the last question that proved that this manager is not cut
	// off from everything.
	proof  time.Time
	look   *look
	called time.Time // begin of the last try to meet the other one while alone
	kept   bool      // the other one has given its history up
	// refused says why this manager did not go on alone when it had no answer last.
	refused error
	// out: the other one has answered that it does not go on. That counts as long as
	// contacts is outSince.
	out      bool
	outSince uint64
	fencing  fencing
}

var _ register.Register = (*Register)(nil)

// New reads this manager's copy, if there is one. An error is a *futago.Error.
func New(o Options) (*Register, error) {
	if o.disk == nil {
		o.disk = atomicfile.OS()
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	o.Logger = o.Logger.With("component", "isolation")
	c, err := openCell(o.Path, o.disk, time.Now)
	if err != nil {
		return nil, err
	}
	r := &Register{o: o, cell: c, now: time.Now}
	r.heard, r.fencing.instance = r.now(), newInstance()
	r.ctx, r.cancel = context.WithCancel(context.Background())
	return r, nil
}

// Close ends what runs on without a caller, and waits for it; for a disk that hangs,
// no longer than a heartbeat time-out. Operations under way fail.
func (r *Register) Close() error {
	r.mu.Lock()
	r.cancel() // nobody begins anything after this
	r.mu.Unlock()
	r.wg.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), r.o.Heartbeat)
	defer cancel()
	_, err := r.cell.get(ctx)
	return err
}

// unavailable is an error that says that certainly nothing was done.
func unavailable(why rules.Reason, err error) error {
	return fmt.Errorf("%w: %w", register.ErrUnavailable, futago.Errorf(futago.CodeUnavailable, "%s", why).Wrap(err))
}

// Read implements [register.Register].
func (r *Register) Read(ctx context.Context) (register.Record, error) {
	own, err := r.settle(ctx)
	if err == nil && own.Empty() {
		err = register.ErrMissing
	}
	return own.Record, err
}

// CompareAndSet implements [register.Register].
func (r *Register) CompareAndSet(ctx context.Context, old, next register.Record) (register.Record, error) {
	next, err := next.After(old)
	if err != nil {
		return register.Record{}, err
	}
	for sent := false; ; {
		own, err := r.settle(ctx)
		switch {
		case err != nil && sent:
			return register.Record{}, fmt.Errorf("%w: %w", register.ErrAmbiguous, err)
		case err != nil:
			return register.Record{}, err
		case own.Empty():
			return register.Record{}, register.ErrMissing
		case own.Record == next:
			return next, nil
		case !own.Record.Same(old) && sent:
			return register.Record{}, fmt.Errorf("%w: overtaken by %v", register.ErrAmbiguous, own.Record)
		case !own.Record.Same(old):
			return register.Record{}, &register.ConflictError{Current: own.Record}
		case own.IsAlone():
			err = r.writeAlone(ctx, own, next)
		default:
			// Writers meet at the copy of a; settle brings it into the other one.
			var placed bool
			placed, err = r.writeFirst(ctx, own, next)
			sent = sent || placed
		}
		if err != nil {
			return register.Record{}, err
		}
	}
}

// Create implements [register.Register]. It needs the other manager.
func (r *Register) Create(ctx context.Context, first register.Record) (register.Record, error) {
	first.Version = 1
	if err := first.Validate(); err != nil {
		return register.Record{}, err
	}
	own, err := r.settle(ctx)
	if err != nil {
		return register.Record{}, err
	}
	if own.Empty() {
		// Until the other manager has it, it is this one's alone.
		if _, err = r.cell.swap(ctx, own, rules.Copy{Record: first, Standing: rules.Alone}, nil); err == nil {
			_, err = r.meet(ctx, true)
		}
		if err != nil {
			return register.Record{}, fmt.Errorf("%w: %w", register.ErrAmbiguous, err)
		}
	}
	if own = r.cell.peek(); own.Record != first {
		return register.Record{}, register.ErrExists
	}
	return first, nil
}

// writeFirst writes a record into the copy where writers meet, and reports whether it
// is there now. An error is ErrAmbiguous.
func (r *Register) writeFirst(ctx context.Context, own rules.Copy, record register.Record) (placed bool, err error) {
	next := rules.Copy{Record: record}
	var now rules.Copy
	if r.o.Self == futago.MemberA {
		now, err = r.cell.swap(ctx, own, next, nil)
	} else {
		var a Answer
		if a, err = r.exchange(ctx, Request{Old: &own, Next: &next}); err == nil && a.Out {
			err = errOut
		}
		now = a.Copy
	}
	if err != nil {
		return false, fmt.Errorf("%w: %w", register.ErrAmbiguous, err)
	}
	return now == next, nil
}

// writeAlone writes a record over the copy of a manager that is alone.
func (r *Register) writeAlone(ctx context.Context, own rules.Copy, record register.Record) error {
	if r.fenced() {
		if _, err := r.cell.swap(ctx, own, rules.Copy{Record: record, Standing: rules.Wrote}, nil); err != nil {
			return fmt.Errorf("%w: %w", register.ErrAmbiguous, err)
		}
		return nil
	}
	for {
		l := r.lookAround(r.o.Heartbeat * 3 / 2) //nolint:contextcheck // it goes on without the caller
		select {
		case <-l.done:
		case <-ctx.Done():
			return unavailable(rules.ReasonNoEvidence, ctx.Err())
		}
		sight, over := r.sight(l)
		why, ok := rules.MayWriteAlone(r.o.switches, r.side(own), sight)
		if ok {
			_, err := r.cell.swap(ctx, own, rules.Copy{Record: record, Standing: rules.Wrote}, func() bool { return r.unasked(l) })
			if err != nil {
				return fmt.Errorf("%w: %w", register.ErrAmbiguous, err)
			}
			return nil // settle tells what became of it
		}
		if why != rules.ReasonTooSoon {
			return unavailable(why, l.outside)
		}
		select {
		case <-time.After(over):
		case <-ctx.Done():
			return unavailable(why, nil)
		}
	}
}

// Apart returns nil while the managers may exchange votes and entries. Else each may
// have a history of its own. An error with CodeConflict is final: this manager's was
// given up, and it must not take part any more.
func (r *Register) Apart() error {
	own := r.cell.peek()
	switch {
	case own.Standing == rules.GivenUp:
		cause := "the network between the managers was cut, both continued"
		if r.fenced() {
			cause = "each manager continued alone, as after a forced takeover"
		}
		return futago.Errorf(futago.CodeConflict, "%s, and the history of manager %s was kept: "+
			"the data that this manager recorded since %s is only in its own database", cause, r.o.Self.Peer(), r.cell.since().Format(time.RFC3339)).
			WithAction("run futago recover on its host, which keeps that database; futago help third-vote explains how to keep this side instead of the other one")
	case !rules.MayMix(r.o.switches, own):
		return futago.Errorf(futago.CodeUnavailable, "this manager continued alone, and has not reached the other one since")
	default:
		return nil
	}
}
