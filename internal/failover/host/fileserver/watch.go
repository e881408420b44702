package fileserver

import (
	"context"
	"time"
)

// watch is the life of a monitor: it looks again and again until too many looks in a row
// have failed.
type watch struct {
	look              func(context.Context) error
	interval, timeout time.Duration // from one look to the next; for one
	retries           int
	pause             <-chan bool // true suspends the looks, false resumes them

	// What run tells, from its own goroutine.
	failed func(err error, inRow int) // for each failure
	well   func(after int)            // for the first success, at all or after so many failures
	paused func(bool)
}

// outcome is that of a look.
type outcome struct{ err error }

// run returns true when the file server has failed, and false when ctx ends.
func (w watch) run(ctx context.Context) bool {
	var (
		failures, known = 0, false
		idle            = false
		next            = time.NewTimer(0)
		started         time.Time
		result          chan outcome // of the look under way, nil for none
		cancel          = func() {}
	)
	abandon := func() {
		cancel()
		if result != nil {
			<-result
			result = nil
		}
	}
	defer abandon()
	defer next.Stop()
	for {
		select {
		case <-ctx.Done():
			return false
		case p := <-w.pause:
			if p == idle {
				continue
			}
			idle = p
			abandon()
			next.Stop()
			if !p {
				known = known && failures == 0 // the next success ends those failures
				failures = 0
				next.Reset(0)
			}
			w.paused(p)
		case <-next.C:
			started = time.Now()
			result, cancel = w.begin(ctx)
		case o := <-result:
			cancel()
			result = nil
			if ctx.Err() != nil {
				return false
			}
			if o.err != nil {
				failures++
				w.failed(o.err, failures)
				if failures >= w.retries {
					return true
				}
			} else if !known || failures > 0 {
				w.well(failures)
				known, failures = true, 0
			}
			next.Reset(max(0, w.interval-time.Since(started)))
		}
	}
}

// begin starts a look in a goroutine of its own.
func (w watch) begin(ctx context.Context) (result chan outcome, cancel context.CancelFunc) {
	ctx, cancel = context.WithTimeout(ctx, w.timeout)
	result = make(chan outcome, 1)
	go func() { result <- outcome{w.look(ctx)} }()
	return result, cancel
}
