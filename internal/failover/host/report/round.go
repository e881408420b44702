package report

import (
	"context"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// refusalPause limits the rate of requests while managers refuse them.
const refusalPause = 20 * time.Millisecond

// attempt is one request to one manager. Its results are valid once it has been received from round.done.
type attempt struct {
	to   string
	sent controllerlink.Instant
	groupdef.Reply
}

// round delivers one report. An overdue attempt stays open beside the later ones, because a slow
// leader cannot be told from a lost one. Its answer is safe to use: a lease counts from the
// sending of its own attempt, and a round accepts only one answer.
type round struct {
	*Client
	done chan *attempt
	open int
}

// deliver returns the first attempt that a leader answers. ctx must end afterwards.
func (x *round) deliver(ctx context.Context, r futago.GroupReport) (*attempt, error) {
	for tries := 1; ctx.Err() == nil; tries++ {
		patience := x.hold()
		if x.led {
			patience += x.hold()
		}
		a := x.await(ctx, x.send(ctx, r), patience)
		if a.Err == nil {
			return a, nil
		}
		if ctx.Err() != nil { // this says nothing about the manager
			break
		}
		x.led, r.Seen = false, "" // a leader does not hold a report without Seen
		turned := x.turn(&a.Reply)
		if x.open == 0 && !turned {
			return nil, a.Err
		}
		if x.open == 0 && tries >= len(x.route.Managers()) {
			break
		}
		if tries >= len(x.route.Managers()) {
			a = x.await(ctx, nil, refusalPause)
			if a.Err == nil {
				return a, nil
			}
		}
	}
	return nil, futago.Errorf(futago.CodeUnavailable, "no manager answers as the leader").WithAction("see futago status").Wrap(ctx.Err())
}

func (x *round) send(ctx context.Context, r futago.GroupReport) *attempt {
	a := &attempt{to: x.to, sent: controllerlink.Now()}
	x.open++
	go func() {
		a.Reply = x.route.Ask(ctx, a.to, &r)
		select {
		case x.done <- a:
		case <-ctx.Done():
		}
	}()
	return a
}

// await returns any successful attempt, or current if it fails, or a timeout.
func (x *round) await(ctx context.Context, current *attempt, timeout time.Duration) *attempt {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		select {
		case a := <-x.done:
			x.open--
			if a.Err == nil || a == current {
				return a
			}
		case <-ctx.Done():
			return &attempt{Err: ctx.Err()}
		}
	}
}
