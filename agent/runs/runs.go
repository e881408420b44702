// Package runs carries out what the managers order, each run once at the most, and reports
// how it ended until a manager has it. Runs go on while the agent is away: a process of
// their own holds each, see package shim, and the journal says what is left to do.
package runs

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os/exec"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/agent/journal"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/evidence"
	"github.com/futago/futago/internal/text/shorten"
)

// Managers is the way to them. Send returns nil when a manager has taken the request, an
// error with a code when one refuses it for good, and the cause of ctx when that ends
// first. It is safe for concurrent use.
type Managers interface {
	Send(ctx context.Context, path string, in, out any) error
}

// Options are what New needs.
type Options struct {
	Journal  *journal.Journal
	Dir      string // of the journal
	Managers Managers
	// Shim returns the command that holds the run in a directory, see [shim.Hold]. Its
	// standard output is the notice.
	Shim     func(dir string) *exec.Cmd
	Instance string
	// Most is how many commands may run at once; more wait for their turn.
	Most int
	// KeepTail bounds what a result has of each stream, KeepFiles what stays on the disk of
	// it for those who follow; in bytes.
	KeepTail, KeepFiles int64
	Logger              *slog.Logger
	// Precondition, if set, is called between the grant and the start. A run does not start after an error.
	Precondition func(futago.FacilityID, *futago.RunOrder) error
	// History, if set, records each start and end.
	History *evidence.Journal
}

// Runs is safe for concurrent use.
type Runs struct {
	o        Options
	ctx      context.Context //nolint:containedctx // the life of the agent
	live     sync.WaitGroup
	slots    chan struct{} // has an element for each command that may run
	dropped  atomic.Uint64
	refused  atomic.Uint64
	finished finished
	// sendingLog is held while a log is packed and sent.
	sendingLog sync.Mutex

	mu     sync.Mutex // guards what follows
	all    map[string]*run
	asleep []*run // from before this process, until a manager has been heard
	fresh  []*run // begun by the last Take
}

// run is one that the agent has in hand.
type run struct {
	runs *Runs
	log  *slog.Logger
	name string
	// stop has it end, and may be called again; stopped is done then.
	stop    context.CancelFunc
	stopped context.Context //nolint:containedctx // a signal
	over    chan struct{}   // closed when nothing of it runs any more
	settled chan struct{}   // closed when it is over and reported, or has run for some time
	settle  func()          // does that; it may be called again
	slot    bool            // it has one

	// Runs.mu guards what follows against others than the run's own goroutine.
	rec    *journal.Run // nil while it waits, and for one that could not be noted
	follow *follower
}

// New takes up what the journal has. Nothing happens before [Runs.Take]: a run may have
// been stopped while the agent was away. All work ends with ctx, and [Runs.Wait] waits for
// that.
func New(ctx context.Context, o Options) (*Runs, error) {
	r := &Runs{o: o, ctx: ctx, slots: make(chan struct{}, o.Most), all: map[string]*run{}}
	if err := o.Journal.Sweep(); err != nil { // what a command has left behind may hold its files
		o.Logger.Warn("cannot remove old runs; retrying at the next start", "err", err)
	}
	if err := r.finished.load(o.Dir); err != nil {
		o.Logger.Error("cannot read the list of finished runs", "err", err)
	}
	list, err := journal.Runs(o.Dir)
	if err != nil {
		// The others must not suffer from it, and a person can look at the file.
		o.Logger.Error("a run's record is damaged, its end will not be reported", "err", err)
	}
	for _, rec := range list {
		x := r.add(rec.Run.Run)
		x.rec = rec
		r.asleep = append(r.asleep, x)
	}
	return r, nil
}

// add is called with mu held, or by New.
func (r *Runs) add(name string) *run {
	x := &run{runs: r, name: name, log: r.o.Logger.With("run", name), over: make(chan struct{}), settled: make(chan struct{})}
	x.settle = sync.OnceFunc(func() { close(x.settled) })
	x.stopped, x.stop = context.WithCancel(r.ctx)
	r.all[name] = x
	return x
}

// Wait returns when all work has ended.
func (r *Runs) Wait() { r.live.Wait() }

// Names returns the runs in hand, sorted: those that run, or whose result is under way.
func (r *Runs) Names() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	names := make([]string, 0, len(r.all))
	for n, x := range r.all {
		if x.rec != nil {
			names = append(names, n)
		}
	}
	slices.Sort(names)
	return names
}

// Counts tells how much there is to do, and what went wrong since the agent started.
type Counts struct {
	// Waiting are orders for which too many commands run.
	Waiting int `json:"waiting"`
	// Refused are orders that could not be noted, and Dropped results that the managers have
	// refused for a day.
	Refused uint64 `json:"refused"`
	Dropped uint64 `json:"dropped"`
}

// Counts returns the present ones.
func (r *Runs) Counts() Counts {
	c := Counts{Refused: r.refused.Load(), Dropped: r.dropped.Load()}
	if len(r.slots) < cap(r.slots) {
		return c // orders that are being noted now do not wait
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, x := range r.all {
		if x.rec == nil {
			c.Waiting++
		}
	}
	return c
}

// Take takes the orders of a poll, and reports whether there was something new. They may
// come any number of times.
func (r *Runs) Take(o futago.AgentOrders) (news bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.fresh = nil
	for i := range o.Topics {
		t := &o.Topics[i]
		switch {
		case t.Run != nil:
			if r.all[t.Run.Run] == nil {
				news = true
				r.begin(t.Facility, *t.Run, nil)
			}
		case t.Stop != nil:
			// One that is not here may run under another agent, which had the node before.
			if x := r.all[t.Stop.Run]; x != nil {
				news = news || x.stopped.Err() == nil
				x.stop()
			}
		case t.Follow != nil:
			news = r.followed(t, o.Now) || news
		}
	}
	for _, x := range r.asleep {
		select { // they were not too many before
		case r.slots <- struct{}{}:
			x.slot = true
		default:
		}
		r.live.Go(func() { r.carry(x, x.carryOut) })
	}
	r.asleep = nil
	return news
}

const (
	// brief is how long a command may run for its end to be reported before the next poll.
	brief = 100 * time.Millisecond
	// Patience bounds a pause of [Runs.Settle], for managers that do not answer. One that has too much to do must not
	// get a handshake from each agent besides.
	Patience = 30 * time.Second
)

// Settle returns when each run that the last Take has begun is over and reported, or takes
// longer. The connection that brought the orders is free for that. Once the next poll is held there, each short
// command needs another one, whose handshake costs a manager as much as all the rest; and most of all when it has
// too much to do.
func (r *Runs) Settle(ctx context.Context) {
	r.mu.Lock()
	fresh := r.fresh
	r.mu.Unlock()
	late := time.NewTimer(Patience)
	defer late.Stop()
	for _, x := range fresh {
		select {
		case <-x.settled:
		case <-late.C:
			return
		case <-ctx.Done():
			return
		}
	}
}

// Refuse reports that an order cannot be carried out, and whether it was new.
func (r *Runs) Refuse(node futago.FacilityID, o futago.RunOrder, why error) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all[o.Run] != nil {
		return false
	}
	r.begin(node, o, why)
	return true
}

// begin takes an order into hand, to refuse it when there is a reason. The caller holds mu.
func (r *Runs) begin(node futago.FacilityID, o futago.RunOrder, no error) {
	o.KeepOutput = min(max(o.KeepOutput, 0), int(r.o.KeepTail), futago.MaxKeptOutput)
	x := r.add(o.Run)
	r.fresh = append(r.fresh, x)
	r.live.Go(func() {
		defer x.settle()
		if len(r.slots) == cap(r.slots) {
			x.settle() // its turn may come in hours
		}
		select {
		case r.slots <- struct{}{}:
			x.slot = true
		case <-r.ctx.Done():
			return // the order comes again
		}
		start := futago.RunStart{Run: o.Run, Facility: node, Request: rand.Text(), Instance: r.o.Instance, At: time.Now().UTC()}
		var rec *journal.Run
		err := no
		if err == nil {
			rec, err = r.o.Journal.Add(journal.Order{Run: o, Start: start, KeepFiles: r.o.KeepFiles})
		}
		if err == nil {
			r.mu.Lock()
			x.rec = rec
			r.mu.Unlock()
			r.carry(x, x.carryOut)
			return
		}
		// What cannot be noted is not begun. The result has a request all the same: another
		// agent may have been granted the run.
		r.refused.Add(1)
		x.log.Error("rejected an order", "err", err)
		res := futago.RunResult{Run: o.Run, Facility: node, Request: start.Request, End: futago.RunNotStarted, Detail: err.Error()}
		if errors.Is(err, fs.ErrExist) {
			res.End, res.Detail = futago.RunIndeterminate, "the agent received this run earlier, and its record is damaged: "+err.Error()
		}
		r.carry(x, func(context.Context) (futago.RunResult, error) { return res, nil })
	})
}

// carry brings a run to its end, and the result to a manager.
func (r *Runs) carry(x *run, out func(context.Context) (futago.RunResult, error)) {
	var res futago.RunResult
	x.insist("cannot resume a run", func() (err error) {
		res, err = out(r.ctx)
		return err
	})
	close(x.over)
	if x.slot {
		<-r.slots
	}
	if r.ctx.Err() != nil {
		return
	}
	x.log.Info("a run has ended", "end", res.End, "exit_code", res.ExitCode, "signal", res.Signal, "detail", res.Detail)
	stopped := x.stopped.Err() != nil
	if x.report(r.ctx, res) != nil {
		return
	}
	r.o.History.Ended(&res, stopped)
	if x.rec != nil {
		r.mu.Lock()
		f := x.follow
		r.mu.Unlock()
		f.wait() // it reads what would be removed
		if res.End != futago.RunNotStarted {
			if err := r.finished.add(x.name); err != nil { // removing the record may free the space
				x.log.Warn("cannot save the run as finished", "err", err)
			}
		}
		x.sendLog(r.ctx, &res)
		if r.ctx.Err() != nil { // the next agent sends it
			return
		}
		x.insist("a run's record cannot be removed", x.rec.Forget)
	}
	if r.ctx.Err() != nil {
		return
	}
	x.stop() // frees the context
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.all, x.name)
}

// insist repeats something until it works or the agent ends: disks and open files have room
// again some day.
func (x *run) insist(trouble string, do func() error) {
	for first := true; ; first = false {
		err := do()
		if err == nil || x.runs.ctx.Err() != nil {
			return
		}
		if first {
			x.log.Error(trouble+" for now", "err", err)
		}
		select {
		case <-x.runs.ctx.Done():
			return
		case <-time.After(lookPause):
		}
	}
}

// Bounds for results that managers do not want.
const (
	refusedPause = 5 * time.Minute
	refusedLimit = 24 * time.Hour
)

// maxDetail is what managers take of a result's details, in bytes, with a margin for what
// JSON makes of them.
const maxDetail = 1000

// report repeats the result until a manager has committed it, or knows the run no more.
func (x *run) report(ctx context.Context, res futago.RunResult) error {
	res.Detail = shorten.To(res.Detail, maxDetail)
	for began := time.Now(); ; {
		err := x.runs.o.Managers.Send(ctx, "/agent/v1/runs/end", res, nil)
		switch code := futago.CodeOf(err); {
		case err == nil, code == futago.CodeNotFound, code == futago.CodeConflict:
			return nil
		case ctx.Err() != nil:
			return err
		case res.End == futago.RunNotStarted: // nothing has happened that anybody could miss
			x.log.Info("the managers rejected the result of a run that did not start", "err", err)
			return nil
		case time.Since(began) > refusedLimit:
			x.runs.dropped.Add(1)
			x.log.Error("dropped a result that the managers reject", "err", err, "result", fmt.Sprintf("%+v", res))
			return nil
		default:
			x.log.Warn("the managers rejected a result; retrying", "err", err, "in", refusedPause)
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(refusedPause):
		}
	}
}

// gone reports whether a record was removed.
func gone(err error) bool { return errors.Is(err, fs.ErrNotExist) }
