package ledger

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
)

// recordOfUnnamed returns the record of a listed session from before cluster version 4. Work that
// was finished before the upgrade has no stored one, so the sessions of its day make it.
func (l Ledger) recordOfUnnamed(ctx context.Context, h *futago.SessionHead) (*work.Record, error) {
	s, err := l.Session(ctx, h.ID)
	if s == nil || err != nil {
		return nil, err
	}
	r, err := l.Stored(ctx, s.Start.Work.ID)
	if r != nil || err != nil {
		return r, err
	}
	heads, err := Sessions(ctx, l.Replica, futago.SessionQuery{Unit: h.Unit, Day: h.Day, From: h.StartedAt})
	r = work.New(&s.Start)
	r.Add(s)
	for i := len(heads) - 1; i >= 0 && err == nil && r.Troubled; i-- {
		other := &heads[i]
		if other.Trigger.Kind != "manual" && other.Trigger.Run == "" && !other.Trigger.Due.Equal(h.Trigger.Due) {
			continue // those releases counted no other triggered run
		}
		s, err = l.Session(ctx, other.ID)
		if s != nil && err == nil {
			r.Add(s)
		}
	}
	return r, err
}
