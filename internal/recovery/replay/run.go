package replay

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store"
)

const (
	// pageEvents is how many events of the other history are looked at together.
	pageEvents = 1000
	// stepEvents and stepBytes bound one step: it is one entry of the log, behind
	// which live traps wait.
	stepEvents = 500
	stepBytes  = 256 << 10
)

// look goes through the events from an id on without their traps. It returns
// how many there are, when the latest arrived, and for each page when the earliest
// in it or after it did.
func (h *History) look(ctx context.Context, from uint64) (n uint64, last int64, least []int64, err error) {
	for row, err := range h.store.OpenEvents(ctx, from) {
		if err != nil {
			return 0, 0, nil, err
		}
		if n%uint64(h.page) == 0 {
			least = append(least, math.MaxInt64)
		}
		n++
		last = max(last, row.At)
		least[len(least)-1] = min(least[len(least)-1], row.At)
	}
	for i := len(least) - 2; i >= 0; i-- {
		least[i] = min(least[i], least[i+1])
	}
	return n, last, least, nil
}

// walk finds out for each event behind after what the cluster lacks, and hands it
// to step with the event up to which that goes.
func (h *History) walk(ctx context.Context, c Cluster, after uint64, step func(through uint64, events []futago.ReplayedEvent) error) error {
	from := max(h.first, after+1)
	_, _, least, err := h.look(ctx, from)
	if err != nil || len(least) == 0 {
		return err
	}
	f, err := newFinder(ctx, c, least[0])
	if err != nil {
		return err
	}
	for k := range least {
		var page []store.EventRow
		if err := h.store.Traps(ctx, from, h.page, func(e *store.EventRow, _ *futago.Trap) error {
			page = append(page, *e)
			return nil
		}); err != nil {
			return err
		}
		early := make([]int64, len(page)+1) // arrival of the earliest event from here on
		early[len(page)] = math.MaxInt64
		if k+1 < len(least) {
			early[len(page)] = least[k+1]
		}
		for i := range slices.Backward(page) {
			early[i] = min(early[i+1], page[i].At)
		}
		var events []futago.ReplayedEvent
		size := 0
		for i := range page {
			r, none, err := f.find(ctx, &page[i], early[i])
			if err != nil {
				return err
			}
			if none {
				continue
			}
			if len(events) == h.step || len(events) > 0 && size+len(r.Trap) > stepBytes {
				if err := step(page[i].ID-1, events); err != nil {
					return err
				}
				events, size = nil, 0
			}
			events, size = append(events, r), size+len(r.Trap)
		}
		from = page[len(page)-1].ID + 1
		if err := step(from-1, events); err != nil {
			return err
		}
	}
	return nil
}

// Options of [Run].
type Options struct {
	// Send brings the events in; without it nothing is changed anywhere.
	Send bool
	// Progress is told how many events of how many were dealt with. May be nil.
	Progress func(done, total uint64)
}

// patience is how long a replay goes on trying while the cluster takes nothing.
const patience = time.Minute

// Run compares the other history with the cluster and, where it is to send,
// brings in what the cluster lacks. After an error, or when it was killed, the
// same call goes on where it was. Whoever runs it vouches that the other
// history's manager does not run.
func Run(ctx context.Context, h *History, c Cluster, o Options) (*Report, error) {
	total, last, _, err := h.look(ctx, h.first)
	if err != nil {
		return nil, err
	}
	if err := h.settled(ctx, c, time.Unix(0, last)); err != nil {
		return nil, err
	}
	r := &Report{Path: h.Path, Cluster: h.Cluster, Shared: h.Shared, DryRun: !o.Send, ChangesKnown: h.Changes != nil, Problems: h.Problems()}
	if r.Differences, err = h.differences(ctx, c); err != nil {
		return nil, err
	}
	if r.Alerts, err = h.ruleAlerts(ctx, c, time.Unix(0, last)); err != nil {
		return nil, err
	}
	s := &sender{h: h, c: c, o: o, total: total, at: futago.Replay{History: h.ID, Member: h.Member}}
	if o.Send {
		err = s.run(ctx, r)
	} else {
		err = h.walk(ctx, c, 0, s.count)
	}
	r.Replay = s.at
	return r, err
}

// sender takes the steps of one replay.
type sender struct {
	h     *History
	c     Cluster
	o     Options
	total uint64
	at    futago.Replay
}

// count only counts.
func (s *sender) count(through uint64, events []futago.ReplayedEvent) error {
	s.at.Count(events)
	s.progress(through)
	return nil
}

func (s *sender) progress(through uint64) {
	if s.o.Progress != nil {
		s.o.Progress(through+1-s.h.first, s.total)
	}
}

// look asks how far the cluster is. A standby answers from its own database, so
// it waits until what was confirmed is there.
func (s *sender) look(ctx context.Context) error {
	for deadline := time.Now().Add(patience); ; {
		list, err := s.c.Replays(ctx)
		if err != nil {
			return err
		}
		at := futago.Replay{History: s.h.ID, Member: s.h.Member}
		if i := slices.IndexFunc(list, func(r futago.Replay) bool { return r.History == s.h.ID }); i >= 0 {
			at = list[i]
		}
		switch {
		case at.Through >= s.at.Through && (at.Ended || !s.at.Ended):
			s.at = at
			return nil
		case time.Now().After(deadline):
			return futago.Errorf(futago.CodeUnavailable, "the manager that answers is behind the leader").WithAction("see futago status")
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// run takes all steps, and looks anew where the cluster is whenever one fails for
// a reason that passes.
func (s *sender) run(ctx context.Context, r *Report) error {
	newest, err := s.h.store.NewestEvent(ctx)
	if err != nil {
		return err
	}
	since, through := time.Now(), uint64(0)
	for {
		err := s.session(ctx, newest, r)
		if err == nil || ctx.Err() != nil {
			return err
		}
		switch futago.CodeOf(err) {
		case futago.CodeUnavailable, futago.CodeUnknown, futago.CodeNotLeader, futago.CodeConflict:
		default:
			return err
		}
		if s.at.Through > through {
			since, through = time.Now(), s.at.Through
		}
		if time.Since(since) > patience {
			return fmt.Errorf("the cluster has imported events up to %d of %d: %w", s.at.Through, newest, err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// session goes on where the cluster is, to the end or to the first failure.
func (s *sender) session(ctx context.Context, newest uint64, r *Report) error {
	if err := s.look(ctx); err != nil {
		return err
	}
	if s.at.Ended && s.at.Through >= newest {
		return nil
	}
	err := s.h.walk(ctx, s.c, s.at.Through, func(through uint64, events []futago.ReplayedEvent) error {
		if len(events) == 0 {
			return nil // told with the next step
		}
		return s.step(ctx, through, events, "")
	})
	if err != nil {
		return err
	}
	if err := s.look(ctx); err != nil {
		return err
	}
	if s.at.New+s.at.Known == 0 && len(r.Differences) == 0 {
		return nil // it is a part of the cluster's own history
	}
	r.Replay = s.at
	if err := r.write(); err != nil {
		return err
	}
	if err := s.step(ctx, max(s.at.Through, newest), nil, r.summary()); err != nil {
		return err
	}
	return s.look(ctx)
}

func (s *sender) step(ctx context.Context, through uint64, events []futago.ReplayedEvent, summary string) error {
	if s.h.dir != nil {
		// From now on its manager would bring its spool in a second time.
		if err := s.h.dir.Retire(time.Now()); err != nil {
			return err
		}
	}
	err := s.c.Replay(ctx, futago.ReplayBatch{
		History: s.h.ID, Member: s.h.Member, After: s.at.Through, Through: through, Events: events, Summary: summary,
	})
	if err == nil {
		s.at.Through, s.at.Ended = through, summary != ""
		s.progress(through)
	}
	return err
}
