// Package health looks after a host, or after what runs there: a [Checker] makes
// checks and keeps their state. What a look does is the business of packages like
// those below probes; what follows from a state, that of whoever has the checker.
package health

import (
	"context"
	"log/slog"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Check is one thing to look at again and again.
type Check struct {
	Name string
	// Interval between the starts of two looks; 0 for no such check.
	Interval time.Duration
	// Timeout of a look; 0 for Interval. The look's context ends after nine
	// tenths of it, so that the look has time to say what it waited for.
	Timeout time.Duration
	// Failures in a row that make the check fail; at least 1. Successes in a row that
	// make it well; 0 for as many as Failures.
	Failures, Successes int
	// overdue is how long the check is unknown after its Timeout, before that counts as a failure.
	overdue time.Duration
	// Switch is handed on in the status.
	Switch bool
	// Look returns nil when all is well. There is one at a time. One that does
	// not return in time is left alone until it does; its silence counts as a
	// failure, and as one more each Interval.
	Look func(ctx context.Context) error
}

// Patient returns a check that is unknown for some time after its Timeout, and only then fails. It is for
// checks that only ask the kernel, and are slow when the host is busy. A result within that time counts.
func (c Check) Patient(limit time.Duration) Check {
	c.overdue = limit
	return c
}

// Options configure a Checker.
type Options struct {
	Checks []Check
	// Changed, when set, is told of each change of a check's state, in order and
	// one at a time, from the goroutine of Run. It may take its time.
	Changed func(futago.CheckStatus)
	Logger  *slog.Logger
}

// Checker makes checks. Its methods are safe for concurrent use.
type Checker struct {
	changed func(futago.CheckStatus)
	log     *slog.Logger
	checks  []*check
	wake    chan struct{} // holds one token when changes is not empty

	mu      sync.Mutex // guards what is below, and the state of each check
	changes []futago.CheckStatus
}

// New returns a Checker that does nothing before Run.
func New(o Options) *Checker {
	h := &Checker{changed: o.Changed, log: o.Logger, wake: make(chan struct{}, 1)}
	if h.changed == nil {
		h.changed = func(futago.CheckStatus) {}
	}
	if h.log == nil {
		h.log = slog.New(slog.DiscardHandler)
	}
	for _, c := range o.Checks {
		if c.Interval <= 0 {
			continue
		}
		if c.Timeout <= 0 {
			c.Timeout = c.Interval
		}
		c.Failures = max(c.Failures, 1)
		if c.Successes <= 0 {
			c.Successes = c.Failures
		}
		h.checks = append(h.checks, &check{
			now:    make(chan struct{}, 1),
			Check:  c,
			status: futago.CheckStatus{Name: c.Name, State: futago.CheckUnknown, Switch: c.Switch},
		})
	}
	return h
}

// firstPause is from one first look to the next where there are many. What they look at may
// have to start a process for each.
const firstPause = 10 * time.Millisecond

// Run makes the checks until ctx ends. The first looks are spread over a second, over more
// where firstPause asks for that, or over the interval where that is shorter. When Run returns, no look is under
// way but those that did not heed their context.
func (h *Checker) Run(ctx context.Context) {
	var loops sync.WaitGroup
	defer loops.Wait()
	for i, c := range h.checks {
		first := min(c.Interval, max(time.Second, firstPause*time.Duration(len(h.checks)))) * time.Duration(i) / time.Duration(len(h.checks))
		loops.Go(func() { h.watch(ctx, c, first) })
	}
	for {
		select {
		case <-ctx.Done():
			return
		case <-h.wake:
			h.mu.Lock()
			changes := h.changes
			h.changes = nil
			h.mu.Unlock()
			for _, s := range changes {
				h.changed(s)
			}
		}
	}
}

// Statuses returns the checks in the order in which they were given.
func (h *Checker) Statuses() []futago.CheckStatus {
	h.mu.Lock()
	defer h.mu.Unlock()
	all := make([]futago.CheckStatus, len(h.checks))
	for i, c := range h.checks {
		all[i] = c.status
	}
	return all
}

// Push hands in what an event told about a check, between looks. An error is
// certain, and makes the check fail at once; nil counts like a look that went
// well. Nothing happens when there is no check of that name.
func (h *Checker) Push(name string, err error) {
	i := slices.IndexFunc(h.checks, func(c *check) bool { return c.Name == name })
	if i < 0 {
		return
	}
	c := h.checks[i]
	weight := 1
	if err != nil {
		weight = c.Failures
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	c.pushed = time.Now()
	h.count(c, err, weight)
}

// LookNow makes the next look of a check at once, for an event has told that there is
// something to see. It counts like any other look. When one is under way, which may have
// missed what there is to see, another one follows. Nothing happens when there is no check
// of that name.
func (h *Checker) LookNow(name string) {
	if i := slices.IndexFunc(h.checks, func(c *check) bool { return c.Name == name }); i >= 0 {
		select {
		case h.checks[i].now <- struct{}{}:
		default:
		}
	}
}

// check is a Check with its state, which [Checker.mu] guards.
type check struct {
	Check
	now    chan struct{} // holds one token when a look is wanted at once
	status futago.CheckStatus
	failed bool      // the last result
	row    int       // how many equal ones there were in a row
	pushed time.Time // when an event was last told of
}

// count takes a result that weighs as much as so many looks. The caller holds mu.
func (h *Checker) count(c *check, err error, weight int) {
	c.status.At = time.Now()
	if failed := err != nil; failed != c.failed {
		c.failed, c.row = failed, 0
	}
	c.row += weight
	state, enough := futago.CheckOK, c.Successes
	if err != nil {
		state, enough = futago.CheckFailing, c.Failures
		c.status.Detail = err.Error()
	}
	if c.row < enough {
		return
	}
	if state == futago.CheckOK {
		c.status.Detail = ""
	}
	if c.status.State == state {
		return
	}
	c.status.State, c.status.Since = state, c.status.At
	h.changes = append(h.changes, c.status)
	select {
	case h.wake <- struct{}{}:
	default:
	}
}

// look is a look under way.
type look struct {
	began  time.Time
	silent bool          // its time is over, and that was counted
	done   chan struct{} // closed when it has returned
	err    error         // its result, valid after done
}

// grace is how long Run waits at its end for looks whose context has ended.
const grace = 100 * time.Millisecond

// watch makes the looks of one check.
func (h *Checker) watch(ctx context.Context, c *check, first time.Duration) {
	timer := time.NewTimer(first)
	defer timer.Stop()
	l := &look{} // none is under way while done is nil
	for {
		now := c.now
		if l.done != nil {
			now = nil // the token stays until this look is over
		}
		select {
		case <-now:
			timer.Reset(0)
		case <-ctx.Done():
			if l.done != nil {
				select {
				case <-l.done:
				case <-time.After(grace):
				}
			}
			return
		case <-timer.C:
			if l.done == nil {
				l = h.look(ctx, c)
				timer.Reset(c.Timeout)
				continue
			}
			left := c.Timeout + c.overdue - time.Since(l.began)
			if c.overdue > 0 && left > 0 {
				h.doubt(c)
				timer.Reset(left)
				continue
			}
			l.silent = true
			h.result(c, l, futago.Errorf(futago.CodeUnavailable, "no answer for %s", time.Since(l.began).Round(time.Millisecond)))
			timer.Reset(c.Interval)
		case <-l.done:
			if ctx.Err() != nil {
				return // it may have failed for that alone
			}
			if !l.silent {
				h.result(c, l, l.err)
			}
			timer.Reset(c.pause(time.Since(l.began)))
			l = &look{}
		}
	}
}

// doubt withdraws a healthy state while its check is overdue.
func (h *Checker) doubt(c *check) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if c.status.State == futago.CheckOK {
		c.status.State, c.status.Since = futago.CheckUnknown, time.Now()
	}
}

// result counts the result of a look, unless an event has overtaken it.
func (h *Checker) result(c *check, l *look, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if l.silent || c.pushed.Before(l.began) {
		h.count(c, err, 1)
	}
}

// patience is how long a look may wait for an answer.
func (c *check) patience() time.Duration { return c.Timeout * 9 / 10 }

// pause is from a look that took so long to the next one. Looks keep their beat. But after a long one, or a
// pause of the whole host, the next must not follow at once, for two in a row would be one
// look; one that has waited for an answer all its time has seen enough by itself.
func (c *check) pause(took time.Duration) time.Duration {
	beat := c.Interval - took%c.Interval
	if took >= c.patience() && took <= c.Timeout {
		return beat
	}
	return max(c.Interval/2, beat)
}

// look starts a look in a goroutine that ends with it.
func (h *Checker) look(ctx context.Context, c *check) *look {
	l := &look{began: time.Now(), done: make(chan struct{})}
	ctx, cancel := context.WithTimeout(ctx, c.patience())
	go func() {
		defer close(l.done)
		defer cancel()
		// This process must outlive a fault in a probe, which reads what strangers
		// send.
		defer func() {
			if r := recover(); r != nil {
				h.log.Error("a check panicked", "check", c.Name, "panic", r, "stack", string(debug.Stack()))
				l.err = futago.Errorf(futago.CodeInternal, "the check itself is at fault: %v", r).
					WithAction("report it with the log of this process")
			}
		}()
		l.err = c.Look(ctx)
	}()
	return l
}
