package agent

import (
	"context"

	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
)

// reporter sends the starts and ends of runs. The agent postpones its next poll for them, so a manager that
// wants a poll first must end that wait.
type reporter struct {
	up     *uplink.Uplink
	unseen chan struct{} // unbuffered: each refusal wakes one current waiter
}

// Send is [uplink.Uplink.Send], and notes the outcome of each attempt.
func (r reporter) Send(ctx context.Context, path string, in, out any) error {
	return r.up.Repeat(ctx, func() error {
		err := r.up.Try(ctx, path, in, out, 0)
		r.note(err)
		return err
	}, uplink.Passing)
}

// Put is [uplink.Uplink.Put].
func (r reporter) Put(ctx context.Context, path string, data []byte, again func(error)) error {
	return r.up.Put(ctx, path, data, again)
}

// note looks for the refusals that the next poll must not wait out: the manager does not know this agent,
// as after a re-election, or it postpones a start.
func (r reporter) note(err error) {
	if fact.Is(fact.InError(err), clusterfact.PollFirst) || uplink.StartWaits(err) {
		select {
		case r.unseen <- struct{}{}:
		default:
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
