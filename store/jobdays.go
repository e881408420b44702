package store

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/store/internal/litedb"
)

// FoldSessions deletes sessions that ended before a time, and adds them to the rows of their days.
func (tx *Tx) FoldSessions(before time.Time, limit int) error {
	return tx.expireSessions(before, limit, func(c *litedb.Conn, id string, budget int64) (int64, error) {
		if err := foldSession(context.Background(), c, id); err != nil {
			return 0, err
		}
		return deleteSession(c, id, budget)
	})
}

func foldSession(ctx context.Context, c *litedb.Conn, id string) error {
	h, found, err := headOfSession(ctx, c, id)
	if !found || err != nil { // an earlier entry began its deletion
		return err
	}
	if err := editDay(ctx, c, &h, h.Day, (*work.Day).List); err != nil {
		return err
	}
	if err := editDay(ctx, c, &h, h.StartedAt.UTC().Format(time.DateOnly), (*work.Day).Count); err != nil {
		return err
	}
	for _, date := range work.NamedDates(&h) {
		if err := editDay(ctx, c, &h, date, func(d *work.Day, _ *futago.SessionHead) { d.Named = true }); err != nil {
			return err
		}
	}
	last, _, err := getDoc[futago.SessionHead](ctx, c, string(work.LastSessions), string(h.Unit))
	if err != nil || last.Number > h.Number {
		return err
	}
	h.Given = nil
	h.Trigger = futago.JobTrigger{Kind: h.Trigger.Kind}
	h.Whole.Detail = ""
	return putDoc(c, string(work.LastSessions), string(h.Unit), h)
}

func headOfSession(ctx context.Context, c *litedb.Conn, id string) (h futago.SessionHead, found bool, _ error) {
	found, err := c.One(ctx, func(row litedb.Row) error {
		r, err := readSession(c.Path(), row, false)
		if err != nil {
			return err
		}
		start, err := r.start(c.Path())
		if err != nil {
			return err
		}
		start.Unit.ID = futago.JobID(r.unit)
		h.SessionStart = start.Head(r.number)
		h.Whole, err = parseDoc[futago.SessionJob](c.Path(), classSessionJob, row[7:])
		return err
	}, sessionsListed+"WHERE s.id = ?", id)
	if !found || err != nil {
		return h, false, err
	}
	err = markIdle(ctx, c, &h.Whole)
	return h, true, err
}

func editDay(ctx context.Context, c *litedb.Conn, h *futago.SessionHead, date string, edit func(*work.Day, *futago.SessionHead)) error {
	name := work.DayName(date, h.Unit)
	day, _, err := getDoc[work.Day](ctx, c, string(work.Days), name)
	if err != nil {
		return err
	}
	day.Unit = h.Unit
	day.Day = date
	edit(&day, h)
	return putDoc(c, string(work.Days), name, day)
}

// BeginJobDays notes from when the rows are complete. Earlier cluster versions deleted sessions
// in the order of their ends, and left no trace. A cluster without job units has lost none.
func (tx *Tx) BeginJobDays(now time.Time) error {
	ctx := context.Background()
	used, err := tx.c.One(ctx, func(litedb.Row) error { return nil }, "SELECT 1 FROM docs WHERE class = ? LIMIT 1", classJobUnit)
	if !used || err != nil {
		return err
	}
	from := now.UnixNano()
	_, err = tx.c.One(ctx, func(r litedb.Row) error {
		from = min(from, r.Int(0))
		return nil
	}, "SELECT ended FROM sessions ORDER BY ended LIMIT 1")
	if err != nil {
		return err
	}
	return putDoc(tx.c, string(work.KnownFrom), work.OnlyDoc, time.Unix(0, from).UTC())
}

// BeginBegunDays notes up to which date the stored sessions have not marked their days.
func (tx *Tx) BeginBegunDays(now time.Time) error {
	stored, err := tx.c.One(context.Background(), func(litedb.Row) error { return nil }, "SELECT 1 FROM sessions LIMIT 1")
	if !stored || err != nil {
		return err
	}
	return putDoc(tx.c, string(work.BegunFrom), work.OnlyDoc, now.UTC().AddDate(0, 0, 1).Format(time.DateOnly)) // in any time zone
}

// MarkJobDay notes that a unit has a session for a business day.
func (tx *Tx) MarkJobDay(unit futago.JobID, date string) error {
	name := work.DayName(date, unit)
	day, _, err := getDoc[work.Day](context.Background(), tx.c, string(work.Days), name)
	if err != nil || day.Begun {
		return err
	}
	day.Unit, day.Day, day.Begun = unit, date, true
	return putDoc(tx.c, string(work.Days), name, day)
}

// HasJobDay reports whether a unit has had a session for a business day, also one that has expired.
// marks says that the cluster version marks the days.
func (tx *Tx) HasJobDay(unit futago.JobID, date string, marks bool) (bool, error) {
	ctx := context.Background()
	day, _, err := getDoc[work.Day](ctx, tx.c, string(work.Days), work.DayName(date, unit))
	if err != nil || len(day.Runs)+len(day.Hours) > 0 || day.Named || day.Begun {
		return true, err
	}
	unmarkedUntil, _, err := getDoc[string](ctx, tx.c, string(work.BegunFrom), work.OnlyDoc)
	if err != nil || (marks && date > unmarkedUntil) {
		return false, err
	}
	return tx.searchJobDay(ctx, unit, date)
}

// searchJobDay is HasJobDay for the sessions from before cluster version 6. It is a rule of apply at version 5, so it must not change.
func (tx *Tx) searchJobDay(ctx context.Context, unit futago.JobID, date string) (bool, error) {
	const query = "SELECT 1 FROM sessions WHERE unit = ? AND instr(doc, ?) ORDER BY number DESC LIMIT 1"
	return tx.c.One(ctx, func(litedb.Row) error { return nil }, query, string(unit), `"day":"`+date+`"`)
}
