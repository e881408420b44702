// Package clock decides which time a manager acts on. It compares the host's clock with the
// other manager's and with the log's time, which is the last confirmed time plus what the
// monotonic clock has counted since.
//
// Schedules, deadlines and timestamps use [Clock.Now]. Whatever deletes by age uses
// [Clock.Expiry], which never passes the log's time.
package clock

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
)

const (
	// Tolerance is how far apart two clocks may be and still confirm each other.
	Tolerance = time.Minute
	// MaxJump is how far from the log's time a clock is accepted without the other manager.
	MaxJump = time.Hour

	// arrivalWindow is how old an arrival time may be and still be recognised as a wrong clock's.
	arrivalWindow = 10 * time.Minute
)

// Reading is a time that advances with the monotonic clock. The zero value is unknown.
type Reading struct{ date, at time.Time }

// Read starts a reading at this moment.
func Read(date time.Time) Reading { return Reading{date.Round(0), time.Now()} }

func (r Reading) known() bool { return !r.at.IsZero() }

func (r Reading) now() time.Time { return r.date.Add(time.Since(r.at)) }

func within(a, b time.Time, d time.Duration) bool { return a.Round(0).Sub(b).Abs() <= d }

// verdict is the outcome of one comparison.
type verdict struct {
	host, peer Reading
	// acting is the time to act on, and log the log's time.
	acting, log Reading
	// corrected says that acting is not the host's clock.
	corrected bool
	// confirmed says that acting is the log's time.
	confirmed bool
}

// decide compares the clocks. peer and log may be unknown, and last is nil at a start.
func decide(last *verdict, host, peer, log Reading) *verdict {
	v := &verdict{host: host, peer: peer, log: log}
	h := host.now()
	switch {
	case peer.known() && within(h, peer.now(), Tolerance), !peer.known() && (!log.known() || within(h, log.now(), Tolerance)):
		v.acting, v.log = host, host
	case peer.known() && !log.known():
		v.acting = host // nothing says which is right
	case peer.known():
		v.acting = nextAfter(log, host, peer)
	case last != nil && last.corrected && within(h, last.host.now(), Tolerance) && within(log.now(), last.log.now(), Tolerance):
		v.acting = last.acting // losing the peer does not make a rejected clock right
	case within(h, log.now(), MaxJump):
		v.acting, v.log = host, host
	case last != nil && last.confirmed && within(log.now(), last.log.now(), Tolerance):
		v.acting = last.acting
	case h.After(log.now()):
		v.acting = host // the host may have been shut down for that long
	default:
		v.acting = log
	}
	v.corrected = !within(h, v.acting.now(), Tolerance)
	if !v.corrected {
		v.acting = host
	}
	v.confirmed = v.log.known() && within(v.acting.now(), v.log.now(), MaxJump)
	return v
}

// nextAfter returns the earliest clock that is not behind the log, because time only advances.
func nextAfter(log Reading, clocks ...Reading) Reading {
	var best Reading
	for _, c := range clocks {
		if c.now().After(log.now().Add(-Tolerance)) && (!best.known() || c.now().Before(best.now())) {
			best = c
		}
	}
	if !best.known() {
		return log
	}
	return best
}

// Clock is one manager's clock. It is safe for concurrent use.
type Clock struct {
	host     func() time.Time
	peer     func(context.Context) Reading
	verdict  atomic.Pointer[verdict] // nil before the first review
	stepped  chan struct{}
	reviewed chan struct{} // closed by the first review
	first    sync.Once

	reviewing chan struct{} // a lock that a context can interrupt; guards seen
	seen      time.Time     // the stored time at the last review
}

// New creates the clock of a host. peer reads the other manager's host clock, if it answers.
func New(host func() time.Time, peer func(context.Context) Reading) *Clock {
	return &Clock{host: host, peer: peer, stepped: make(chan struct{}, 1), reviewed: make(chan struct{}), reviewing: make(chan struct{}, 1)}
}

// Host returns the host's clock, right or wrong.
func (c *Clock) Host() time.Time { return c.host() }

// Now returns the host's clock unless it was rejected. A step takes effect only after a review.
func (c *Clock) Now() time.Time {
	v, h := c.verdict.Load(), c.host()
	if v == nil {
		return h
	}
	if !within(h, v.host.now(), Tolerance) {
		select {
		case c.stepped <- struct{}{}:
		default:
		}
	} else if !v.corrected {
		return h
	}
	return v.acting.now()
}

// Expiry returns the time from which ages are counted for deletion. Without a confirmed
// time it is so early that nothing has expired.
func (c *Clock) Expiry() time.Time {
	v, now := c.verdict.Load(), c.Now()
	switch {
	case v == nil || !v.log.known():
		return time.Unix(0, 0)
	case now.After(v.log.now().Add(Tolerance)):
		return v.log.now()
	}
	return now
}

// Arrival corrects the arrival time of a recent trap, which either host's clock has stamped.
func (c *Clock) Arrival(at time.Time) time.Time {
	if c == nil {
		return at
	}
	v := c.verdict.Load()
	if v == nil || !v.corrected && (!v.peer.known() || within(v.peer.now(), v.host.now(), Tolerance)) {
		return at
	}
	now := v.acting.now()
	best, nearest := at, min(arrivalWindow, now.Sub(at).Abs())
	for _, r := range []Reading{v.host, v.peer} {
		if age := r.now().Sub(at); r.known() && age.Abs() < nearest {
			best, nearest = now.Add(-age), age.Abs()
		}
	}
	return best
}

// Skew returns how far the managers' clocks were apart at the last review, if the other one answered.
func (c *Clock) Skew() (_ time.Duration, known bool) {
	if c == nil {
		return 0, true
	}
	v := c.verdict.Load()
	if v == nil || !v.peer.known() {
		return 0, false
	}
	return v.peer.now().Sub(v.host.now()).Abs(), true
}

// Await waits for the first review, or until ctx is done.
func (c *Clock) Await(ctx context.Context) {
	select {
	case <-c.reviewed:
	case <-ctx.Done():
	}
}

// Doubt explains why this manager's clock is not in use or not confirmed. It is empty if it is both.
func (c *Clock) Doubt(self futago.MemberID) string {
	v := c.verdict.Load()
	if v == nil || v.confirmed && !v.corrected {
		return ""
	}
	text := fmt.Sprintf("the clock of manager %s shows %s", self, show(v.host))
	if v.log.known() {
		text += ", but the log's time is " + show(v.log)
	}
	if v.corrected {
		text += fmt.Sprintf("; %s acts on %s instead", self, show(v.acting))
	}
	if !v.confirmed {
		text += "; nothing is deleted for the time in between"
	}
	return fmt.Sprintf("%s: correct the clock or, if it is right, run futago clock confirm %s", text, self)
}

func show(r Reading) string { return r.now().UTC().Format("2006-01-02 15:04 UTC") }
