package jobalerts

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
)

// indexOwedDays stores which business days have unfinished work that uses its day.
func (r *round) indexOwedDays() error {
	days := map[string]string{}
	for _, x := range r.active {
		name := work.DayName(x.Day, x.Unit)
		if days[name] == "" && x.Unfinished() && work.Dated(x.Inputs) {
			days[name] = name
		}
	}
	return r.owedDays.replace(r, days)
}

// tendDays completes the period of a restore, and deletes what is older than [work.KeptDays].
func (r *round) tendDays(ctx context.Context) error {
	oldest := r.Env.Expiry().UTC().Add(-work.KeptDays)
	restores, err := work.Restores.Scan(ctx, r.replica.Records(), record.Range{})
	for i := 0; err == nil && i < len(restores); i++ {
		p := restores[i]
		switch {
		case p.Until.IsZero():
			p.Until = r.Env.Now().UTC()
			err = work.Restores.Put(&r.batch, work.RestoreName(p.From), p)
		case p.Until.Before(oldest):
			work.Restores.Delete(&r.batch, work.RestoreName(p.From))
		}
	}
	if err != nil || r.full() {
		return err
	}
	return r.pruneDays(ctx, oldest)
}

func (r *round) pruneDays(ctx context.Context, oldest time.Time) error {
	docs := r.replica.Records()
	days, err := work.Days.Scan(ctx, docs, record.Range{Before: oldest.Format(time.DateOnly), Limit: inboxPage})
	if err != nil || len(days) == 0 {
		return err
	}
	for _, d := range days {
		work.Days.Delete(&r.batch, work.DayName(d.Day, d.Unit))
		last, _, err := work.LastSessions.Get(ctx, docs, string(d.Unit))
		if err != nil {
			return err
		}
		if last.StartedAt.Before(oldest) {
			work.LastSessions.Delete(&r.batch, string(d.Unit))
		}
	}
	from := oldest.Truncate(24 * time.Hour).Add(12 * time.Hour) // when the last of those days has ended in every zone
	known, _, err := work.KnownFrom.Get(ctx, docs, work.OnlyDoc)
	if err != nil || known.After(from) {
		return err
	}
	return work.KnownFrom.Put(&r.batch, work.OnlyDoc, from)
}

// decidesDay reports whether --missing needs a closed record to tell a waived or made-up run from one that is owed.
func (r *round) decidesDay(ctx context.Context, x *work.Record) (bool, error) {
	age := r.Env.Expiry().Sub(x.Since)
	if x.Latest == "" {
		decided := !x.Cause.Due.IsZero() && (!x.Superseded() || !x.Waiver.Recovery)
		return age < batch.MakeUpWindow || (decided && age < work.KeptDays), nil
	}
	day, _, err := work.Days.Get(ctx, r.replica.Records(), work.DayName(x.Day, x.Unit))
	return slices.ContainsFunc(day.Runs, func(run work.DayRun) bool { return run.Work == x.ID }), err
}
