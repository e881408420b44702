package expiry

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/retention"
)

const (
	sequence    = "retention"
	recordPage  = 500
	silenceDays = 7
)

func (w *worker) expireRecords(ctx context.Context) error {
	return errors.Join(
		expireNumbered(ctx, w, retention.Alerts, alert.Archive, func(a *alert.Alert) (uint64, time.Time) { return a.ID, a.ChangedAt }),
		expireNumbered(ctx, w, retention.Messages, alert.Sent, func(d *alert.Delivery) (uint64, time.Time) { return d.Number, d.EndedAt }),
		w.expireSilences(ctx), w.expireJournal(ctx), w.expireNotes(ctx))
}

// expireNumbered deletes documents, oldest first, until a page has none that has expired.
func expireNumbered[T any](ctx context.Context, w *worker, name retention.Name, class record.Class[T], describe func(*T) (number uint64, ended time.Time)) error {
	excess, err := excessOf(ctx, w, class, describe)
	if err != nil {
		return err
	}
	before := w.daysAgo(cmp.Or(w.policy.Alerts.Days, retention.DefaultDays))
	for more := true; more && err == nil; {
		var expired []T
		err = w.write(ctx, sequence, func(b *record.Batch) error {
			page, err := class.Scan(ctx, w.replica.Records(), record.Range{Limit: recordPage})
			expired = nil // of an earlier attempt
			deletion := retention.Deletion{History: name}
			for i := range page {
				n, ended := describe(&page[i])
				if i < excess || ended.Before(before) {
					class.Delete(b, alert.DocName(n))
					expired = append(expired, page[i])
					if ended.After(deletion.Through) {
						deletion.Through = ended
						deletion.BySize = !ended.Before(before)
					}
				}
			}
			more = len(expired) > 0
			if !more {
				return err
			}
			first, _ := describe(&expired[0])
			if err := deletion.Record(ctx, w.replica.Records(), b); err != nil {
				return err
			}
			return cmp.Or(archive(w, string(name), first, expired), w.checkPolicy(ctx))
		})
		excess -= len(expired)
	}
	return err
}

// excessOf returns by how many documents a class exceeds the policy. Their numbers only bound that, because a restore skips some.
func excessOf[T any](ctx context.Context, w *worker, class record.Class[T], describe func(*T) (uint64, time.Time)) (int, error) {
	first, errFirst := class.Scan(ctx, w.replica.Records(), record.Range{Limit: 1})
	last, errLast := class.Scan(ctx, w.replica.Records(), record.Range{Descending: true, Limit: 1})
	if err := cmp.Or(errFirst, errLast); err != nil || len(first) == 0 || len(last) == 0 {
		return 0, err
	}
	keep := cmp.Or(w.policy.Alerts.MaxCount, retention.DefaultAlertCount)
	oldest, _ := describe(&first[0])
	newest, _ := describe(&last[0])
	if newest-oldest < uint64(keep) { //nolint:gosec // the policy is validated
		return 0, nil
	}
	count, err := w.replica.Store.CountRecords(ctx, string(class))
	return int(count - keep), err
}

func (w *worker) expireSilences(ctx context.Context) error {
	return w.write(ctx, record.Configuration, func(b *record.Batch) error {
		all, err := alert.Silences.All(ctx, w.replica.Records())
		for _, s := range all {
			if !s.Until.IsZero() && s.Until.Before(w.daysAgo(silenceDays)) && len(b.Writes) < record.MaxWrites-1 {
				alert.Silences.Records().Delete(b, s.Name)
			}
		}
		return cmp.Or(err, report.Journal(ctx, w.replica.Records(), b, w.replica.Machine.Version(), w.daysAgo(0), nil))
	})
}

// expireJournal keeps past maintenance windows as long as the samples that they apply to.
func (w *worker) expireJournal(ctx context.Context) (err error) {
	before := w.daysAgo(max(report.MaxDays, w.policy.Metrics.Days, w.policy.Metrics.SummaryDays))
	for more := true; more && err == nil; {
		err = w.write(ctx, sequence, func(b *record.Batch) error {
			err := report.ExpireJournal(ctx, w.replica.Records(), b, before)
			more = len(b.Writes) > 0
			return cmp.Or(err, w.checkPolicy(ctx))
		})
	}
	return err
}

// expireNotes deletes the notes of deleted events.
func (w *worker) expireNotes(ctx context.Context) error {
	for within := (record.Range{Limit: recordPage}); ; {
		page, err := w.replica.Records().Scan(ctx, string(eventnote.Notes), within)
		if err != nil || len(page) == 0 {
			return err
		}
		within.After = page[len(page)-1].Name
		if err := w.write(ctx, sequence, func(b *record.Batch) error { return w.orphans(ctx, page, b) }); err != nil {
			return err
		}
	}
}

func (w *worker) orphans(ctx context.Context, notes []record.Doc, b *record.Batch) error {
	for _, n := range notes {
		id, err := strconv.ParseUint(n.Name, 10, 63)
		if err == nil {
			_, err = w.replica.Store.Event(ctx, id)
		}
		if futago.CodeOf(err) == futago.CodeNotFound {
			eventnote.Notes.Delete(b, n.Name)
		} else if err != nil {
			return err
		}
	}
	return nil
}
