package store

import (
	"context"

	"github.com/tidwall/gjson"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/store/internal/litedb"
)

// SessionOutcomes visits the sessions of a unit, or of all for "", that started in a period. Of each
// first job it decodes only the state, the result and the times. The visitor must not read the store.
func (s *Store) SessionOutcomes(ctx context.Context, _ private.Key, p futago.Period, unit futago.JobID, visit func(futago.JobID, *futago.SessionJob)) error {
	first, before, err := s.sessionNumbers(ctx, futago.SessionQuery{From: p.From, To: p.Until})
	query := sessionsListed + "WHERE s.number >= ? AND s.number < ? AND s.unit = ? ORDER BY s.number LIMIT +?"
	if unit == "" {
		query = sessionsListed + "WHERE s.number >= ? AND s.number < ? AND s.unit != ? ORDER BY s.number LIMIT +?"
	}
	var whole futago.SessionJob
	for rows := futago.MaxPage; err == nil && rows == futago.MaxPage; {
		rows = 0
		err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
			return c.Query(ctx, func(row litedb.Row) error {
				r, err := readSession(c.Path(), row, false)
				rows++
				first = r.number + 1
				started := gjson.GetBytes(r.doc, "started_at").Time()
				if err != nil || started.Before(p.From) || !started.Before(p.Until) {
					return err
				}
				whole, err = outcomeOf(ctx, c, r.id, row)
				if err == nil {
					visit(futago.JobID(r.unit), &whole)
				}
				return err
			}, query, first, before, string(unit), futago.MaxPage)
		})
	}
	return err
}

// outcomeOf reads the first job in a row of sessionsListed.
func outcomeOf(ctx context.Context, c *litedb.Conn, session string, row litedb.Row) (futago.SessionJob, error) {
	whole := futago.SessionJob{Session: session}
	doc, err := checkedDoc(c.Path(), classSessionJob, row[7:10])
	gjson.ParseBytes(doc).ForEach(func(key, value gjson.Result) bool {
		switch key.Str {
		case "state":
			whole.State = futago.JobState(value.Str)
		case "status":
			whole.Status = futago.JobStatus(value.Str)
		case "reason":
			whole.Reason = futago.JobReason(value.Str)
		case "started_at":
			whole.StartedAt = value.Time()
		case "ended_at":
			whole.EndedAt = value.Time()
		}
		return true
	})
	if err == nil && row.Int(10) == 0 {
		err = markIdle(ctx, c, &whole)
	}
	return whole, err
}
