package ledger

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/job/work"
)

// AlertWork lists the unfinished work that keeps some alerts open, which resolving them gives up.
func (l Ledger) AlertWork(ctx context.Context, ids []uint64) (list []work.UnfinishedWork, _ error) {
	var subjects []alert.Subject
	for _, id := range ids {
		a, found, err := alert.Live.Get(ctx, l.Records(), alert.DocName(id))
		if err != nil {
			return nil, err
		}
		if found && a.Open() {
			subjects = append(subjects, a.Subject)
		}
	}
	records, err := l.OfAlerts(ctx, subjects...)
	if len(records) == 0 || err != nil {
		return nil, err
	}
	held := map[string]bool{}
	for i := range records {
		held[records[i].ID] = true
	}
	list, err = l.List(ctx, "")
	return slices.DeleteFunc(list, func(w work.UnfinishedWork) bool { return !held[w.ID] }), err
}

// OwingAlerts returns those of some alerts that stand for work of which every run counts. Only a waiver gives that up.
func (l Ledger) OwingAlerts(ctx context.Context, ids []uint64) (owing []uint64, _ error) {
	for _, id := range ids {
		a, found, err := alert.Live.Get(ctx, l.Records(), alert.DocName(id))
		if err != nil {
			return nil, err
		}
		if !found || !a.Open() || a.Source != alert.FromSystem {
			continue
		}
		records, err := l.OfAlerts(ctx, a.Subject)
		if err != nil {
			return nil, err
		}
		for i := range records {
			if records[i].Exact {
				owing = append(owing, id)
				break
			}
		}
	}
	return owing, nil
}
