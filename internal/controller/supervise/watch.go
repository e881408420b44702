package supervise

import (
	"time"

	"github.com/futago/futago/internal/host/controllerlink"
)

// Watch judges by its signs of life whether a process hangs. It reads no clock and
// is for one goroutine, or one at a time.
//
// A silence counts only as far as the watcher itself was seen to run. It looks at
// a fixed interval; when it comes late, because the virtual machine was stopped,
// both processes were frozen or the host is overloaded, then the process had no
// chance either. So each look adds the time since the last one to the silence, but never
// more than two intervals. After a stop of any length a process has nearly all
// of the limit left that it had before, and no process is blamed before
// limit/interval/2 looks in a row have found it silent. On a host where each look
// is late a process that hangs is still found, only later.
type Watch struct {
	limit, interval time.Duration

	last   controllerlink.Instant // sign of life; 0 before the first
	looked controllerlink.Instant // up to here the silence is counted
	silent time.Duration
}

// NewWatch returns a watch for a process that hangs when it gives no sign of life
// for the limit. Hung must be called at the interval, a tenth of the limit or so.
func NewWatch(limit, interval time.Duration) *Watch {
	return &Watch{limit: limit, interval: interval}
}

// SetLimit changes the limit. What was counted of a silence under way still counts.
func (w *Watch) SetLimit(limit time.Duration) { w.limit = limit }

// Alive takes a sign of life that came in at that time. The first one begins the
// watch, so call it at the start of a process to have its start judged too.
func (w *Watch) Alive(at controllerlink.Instant) {
	w.last = max(w.last, at)
	w.looked = max(w.looked, at)
	w.silent = 0
}

// Hung is the regular look. It returns whether the process hangs, and since when:
// its last sign of life.
func (w *Watch) Hung(now controllerlink.Instant) (since controllerlink.Instant, hung bool) {
	if w.last == 0 {
		return 0, false
	}
	if now > w.looked {
		w.silent += min(now.Sub(w.looked), 2*w.interval)
		w.looked = now
	}
	return w.last, w.silent >= w.limit
}
