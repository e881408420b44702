package ledger

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// UndecidedWithin returns the nested work of some sessions that awaits a decision about an unknown outcome.
func (l Ledger) UndecidedWithin(ctx context.Context, sessions ...string) (list []*Entry, _ error) {
	queue := slices.Clone(sessions)
	for i := 0; i < len(queue); i++ {
		s, err := l.Session(ctx, queue[i])
		if err != nil {
			return nil, err
		}
		if s == nil {
			continue
		}
		undecided := false
		for _, r := range s.Runs {
			switch {
			case r.State != futago.JobRunning:
			case r.Child != "":
				queue = append(queue, r.Child)
			case r.End == futago.RunIndeterminate:
				undecided = true
			}
		}
		if !undecided || i < len(sessions) {
			continue
		}
		e, err := l.Of(ctx, s)
		if err != nil {
			return nil, err
		}
		list = append(list, e)
	}
	return list, nil
}

// undecidedUnder is [Ledger.UndecidedWithin] for the work of other units that one unit waits for.
func (l Ledger) undecidedUnder(ctx context.Context, unit futago.JobID) ([]*Entry, error) {
	if unit == "" {
		return nil, nil
	}
	open, err := Sessions(ctx, l.Replica, futago.SessionQuery{Unit: unit, Open: true})
	if err != nil {
		return nil, err
	}
	var ids []string
	for i := range open {
		ids = append(ids, open[i].ID)
	}
	list, err := l.UndecidedWithin(ctx, ids...)
	return slices.DeleteFunc(list, func(e *Entry) bool { return e.Unit == unit }), err
}
