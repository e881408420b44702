package agent

import (
	"context"
	"strings"
	"time"

	"github.com/futago/futago/agent/uplink"
)

// pollFirst is the action of a manager that does not know this agent, such as one that was just elected again.
const pollFirst = "poll first"

// trier makes single requests. It is an [uplink.Uplink].
type trier interface {
	Try(ctx context.Context, path string, in, out any, hold time.Duration) error
	Pause(tries int) time.Duration
}

// reporter sends the starts and ends of runs. The agent postpones its next poll for them, so a manager that
// wants a poll first must end that wait.
type reporter struct {
	up     trier
	unseen chan struct{} // unbuffered: each refusal wakes one current waiter
}

// Send is [uplink.Uplink.Send].
func (r reporter) Send(ctx context.Context, path string, in, out any) error {
	for tries := 0; ; tries++ {
		err := r.up.Try(ctx, path, in, out, 0)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if !uplink.Passing(err) {
			return err
		}
		if strings.Contains(err.Error(), pollFirst) {
			select {
			case r.unseen <- struct{}{}:
			default:
			}
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(r.up.Pause(tries)):
		}
	}
}

// untilPollWanted calls wait with a context that ends when a manager asks for a poll.
func (r reporter) untilPollWanted(ctx context.Context, wait func(context.Context)) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-r.unseen:
			cancel()
		case <-ctx.Done():
		}
	}()
	wait(ctx)
}
