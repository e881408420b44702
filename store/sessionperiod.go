package store

import (
	"cmp"
	"context"
	"math"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/store/internal/litedb"
)

// laterPageSessions limits the search for a lower bound after the first page, which a long list would repeat for each.
const laterPageSessions = 10_000

// sessionNumbers returns the numbers between which the sessions of a query's period are. 0 is no bound.
func (s *Store) sessionNumbers(ctx context.Context, q futago.SessionQuery) (first, before uint64, _ error) {
	before = q.Before
	if q.Unit != "" || q.Open || (q.From.IsZero() && q.To.IsZero()) { // it needs no bounds
		return 0, before, nil
	}
	err := s.read(ctx, func(ctx context.Context, c *litedb.Conn) (err error) {
		if !q.To.IsZero() && q.Before == 0 {
			before, err = record.SkipAfter(q.To, newestSession(ctx, c))
		}
		if err != nil || !q.From.After(time.Unix(0, 0)) {
			return err
		}
		most := int64(math.MaxInt64)
		if q.Before != 0 {
			most = laterPageSessions
		}
		// The index is far smaller than the rows before the period, which a short page would read.
		_, err = c.One(ctx, func(r litedb.Row) error {
			if r.Int(1) < most {
				first = uint64(cmp.Or(r.Int(0), math.MaxInt64))
			}
			return nil
		}, "SELECT min(number), count(*) FROM (SELECT number FROM sessions INDEXED BY sessions_ended WHERE ended >= ? LIMIT +?)",
			q.From.Sub(time.Unix(0, 0)).Nanoseconds(), most)
		return err
	})
	return first, before, err
}

func newestSession(ctx context.Context, c *litedb.Conn) record.NewestBelow {
	return func(below uint64) (number uint64, started time.Time, err error) {
		_, err = c.One(ctx, func(row litedb.Row) error {
			r, err := readSession(c.Path(), row, false)
			if err != nil {
				return err
			}
			start, err := r.start(c.Path())
			number, started = r.number, start.StartedAt
			return err
		}, "SELECT "+sessionHead+" FROM sessions s WHERE s.number < ? ORDER BY s.number DESC LIMIT 1", below)
		return number, started, err
	}
}
