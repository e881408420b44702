package runs

import (
	"context"
	"time"

	"github.com/futago/futago/agent/output"
	"github.com/futago/futago/internal/futago"
)

// A run that writes without end must not fill the network: each stream sends followPart
// bytes in followPause at the most, and what is gone by then leaves a gap.
const (
	followPart  = 64 << 10
	followPause = 100 * time.Millisecond
)

// follower sends what a run writes to the managers, while somebody looks.
type follower struct {
	number string
	ctx    context.Context //nolint:containedctx // its life
	cancel context.CancelFunc
	end    *time.Timer
	done   chan struct{}
}

// wait returns when nothing is sent any more. f may be nil.
func (f *follower) wait() {
	if f != nil {
		<-f.done
	}
}

// followed takes an order to follow a run, and reports whether it was new. now is the
// manager's time. The caller holds mu.
func (r *Runs) followed(t *futago.Topic, now time.Time) bool {
	left := t.Follow.Until.Sub(now)
	x := r.all[t.Follow.Run]
	if x == nil || x.rec == nil {
		r.live.Go(func() { r.nothing(t) })
		return false
	}
	if f := x.follow; f != nil {
		if f.number == t.Number && f.ctx.Err() == nil {
			f.end.Reset(left)
			return false
		}
		f.cancel()
	}
	f := &follower{number: t.Number, done: make(chan struct{})}
	f.ctx, f.cancel = context.WithCancel(r.ctx)
	f.end = time.AfterFunc(left, f.cancel)
	x.follow = f
	r.live.Go(func() {
		defer close(f.done)
		defer f.cancel()
		x.send(f, t.Follow.From)
	})
	return true
}

// nothing tells those who look that no output comes from here any more.
func (r *Runs) nothing(t *futago.Topic) {
	o := t.Follow
	parts := []futago.OutputPart{
		{Run: o.Run, Stream: futago.Stdout, Offset: o.From.Stdout, Last: true, Order: t.Number},
		{Run: o.Run, Stream: futago.Stderr, Offset: o.From.Stderr, Last: true, Order: t.Number},
	}
	r.sendOutput(r.ctx, parts)
}

// sendOutput reports whether it makes sense to send more: not when nobody looks any more.
func (r *Runs) sendOutput(ctx context.Context, parts []futago.OutputPart) bool {
	err := r.o.Managers.Send(ctx, "/agent/v1/runs/output", parts, nil)
	if err != nil && ctx.Err() == nil && futago.CodeOf(err) != futago.CodeNotFound {
		r.o.Logger.Warn("the managers rejected the requested output", "run", parts[0].Run, "err", err)
	}
	return err == nil
}

// send sends the output from a place on, until both streams have ended.
func (x *run) send(f *follower, from futago.OutputPlace) {
	streams := []struct {
		name string
		next uint64
		over bool
	}{{futago.Stdout, from.Stdout, false}, {futago.Stderr, from.Stderr, false}}
	for !streams[0].over || !streams[1].over {
		over := closed(x.over) // asked first: nothing is written after that
		var parts []futago.OutputPart
		for i := range streams {
			s := &streams[i]
			if s.over {
				continue
			}
			data, at, err := output.Read(x.rec.Dir(), s.name, s.next, followPart)
			if len(data) > 0 {
				s.next = at + uint64(len(data))
			} else if s.over = over || gone(err); !s.over {
				continue
			}
			parts = append(parts, futago.OutputPart{Run: x.name, Stream: s.name, Offset: at, Data: data, Last: s.over, Order: f.number})
		}
		if len(parts) > 0 && !x.runs.sendOutput(f.ctx, parts) {
			return
		}
		select {
		case <-f.ctx.Done():
			return
		case <-time.After(followPause):
		}
	}
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
