package task

import (
	"context"
	"time"
)

const (
	// pollBusy is the shortest pause of a Poller, which bounds its work while documents keep changing.
	pollBusy = 100 * time.Millisecond
	// pollIdle is the longest, for what changes without a log entry.
	pollIdle = time.Second
)

// Poller paces a loop that follows replicated documents, so that it rarely wakes while none change.
// The zero value is ready.
type Poller struct {
	revised <-chan struct{}
	woke    time.Time
}

// Wait returns when a document may have changed since the previous call returned, and at least
// once a second. It reports whether the loop should continue.
func (p *Poller) Wait(ctx context.Context, r *Replica) bool {
	if p.revised != nil {
		select {
		case <-p.revised:
		case <-time.After(Beat(pollIdle)):
		case <-r.Closed:
		case <-ctx.Done():
		}
		if rest := pollBusy - time.Since(p.woke); rest > 0 {
			Sleep(ctx, rest)
		}
	}
	p.revised, p.woke = r.Machine.Revised(), time.Now()
	select {
	case <-r.Closed:
		return false
	default:
		return ctx.Err() == nil
	}
}
