package store

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/batch"
	"github.com/futago/futago/store/internal/litedb"
)

// makeUpWindow bounds how long after a failure a list searches for the run that made it up.
const makeUpWindow = 31 * 24 * time.Hour

// markMadeUp names the successful make-up run of each failed session, with one query for each unit.
func markMadeUp(ctx context.Context, c *litedb.Conn, list []futago.SessionHead) error {
	failed := map[futago.JobID][]*futago.SessionHead{}
	for i := range list {
		if h := &list[i]; h.Whole.State == futago.JobEnded && h.Whole.Status != futago.JobNormal {
			failed[h.Unit] = append(failed[h.Unit], h)
		}
	}
	for unit, heads := range failed {
		kind := `"kind":"manual"`
		if slices.ContainsFunc(heads, func(h *futago.SessionHead) bool { return h.Trigger.Run != "" }) {
			kind = `"kind":`
		}
		from, to := heads[len(heads)-1].StartedAt, heads[0].Whole.EndedAt.Add(makeUpWindow)
		err := c.Query(ctx, func(row litedb.Row) error { return markMadeUpBy(ctx, c, row, heads) },
			sessionsListed+`WHERE s.unit = ? AND s.ended BETWEEN ? AND ? AND instr(s.doc, ?) AND instr(s.doc, '"due":') AND `+sessionResults["succeeded"],
			string(unit), from.UnixNano(), to.UnixNano(), kind)
		if err != nil {
			return err
		}
	}
	return nil
}

func markMadeUpBy(ctx context.Context, c *litedb.Conn, row litedb.Row, failed []*futago.SessionHead) error {
	r, err := readSession(c.Path(), row, false)
	if err != nil {
		return err
	}
	start, err := r.start(c.Path())
	if err != nil {
		return err
	}
	start.Unit.ID = futago.JobID(r.unit)
	later := futago.SessionHead{SessionStart: start.Head(r.number)}
	later.Whole, err = parseDoc[futago.SessionJob](c.Path(), classSessionJob, row[7:])
	for _, h := range failed {
		if err == nil && h.MadeUpBy == "" && batch.MakesUp(&later, h) {
			if err = markIdle(ctx, c, &later.Whole); later.Whole.Reason == futago.JobRan {
				h.MadeUpBy = later.ID
			}
		}
	}
	return err
}
