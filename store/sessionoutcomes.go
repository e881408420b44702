package store

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"slices"
	"unique"

	"github.com/tidwall/gjson"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// SessionOutcomes visits the sessions of a unit, or of all for "", that started in a period, in no
// particular order. Each first job has only its state, its result and its times.
func (s *Store) SessionOutcomes(ctx context.Context, p futago.Period, unit futago.JobID, visit func(unit futago.JobID, work uint64, whole *futago.SessionJob)) error {
	first, before, err := s.sessionNumbers(ctx, futago.SessionQuery{From: p.From, To: p.Until})
	if err != nil {
		return err
	}
	numbers, err := s.storedSessions(ctx, unit, first, before)
	if err != nil {
		return err
	}
	var whole futago.SessionJob
	for part := range slices.Chunk(numbers, futago.MaxPage) {
		list, err := s.readOutcomes(ctx, part)
		if err != nil {
			return err
		}
		for _, o := range list {
			started := o.started.time()
			if started.Before(p.From) || !started.Before(p.Until) {
				continue
			}
			r := o.result.Value()
			whole = futago.SessionJob{State: r.state, Status: r.status, Reason: r.reason, StartedAt: o.jobStarted.time(), EndedAt: o.jobEnded.time()}
			whole.RetriedAt = o.retried.time()
			visit(r.unit, o.work, &whole)
		}
	}
	return nil
}

// IndexOutcomes reads the sessions that have ended since the last call, so that [Store.SessionOutcomes] need not.
func (s *Store) IndexOutcomes(ctx context.Context) error {
	numbers, err := s.storedSessions(ctx, "", 0, math.MaxInt64)
	if err != nil {
		return err
	}
	numbers = numbers[max(0, len(numbers)-maxOutcomes):]
	s.outcomes.keepOnly(numbers)
	for part := range slices.Chunk(numbers, futago.MaxPage) {
		if _, err := s.readOutcomes(ctx, part); err != nil {
			return err
		}
	}
	return nil
}

// storedSessions returns the rising numbers of a unit's sessions, or of all for "". It reads only an index.
func (s *Store) storedSessions(ctx context.Context, unit futago.JobID, first, before uint64) (numbers []uint64, _ error) {
	query := "SELECT number FROM sessions INDEXED BY sessions_unit WHERE number >= ? AND number < ? AND unit = ?"
	if unit == "" {
		query = "SELECT number FROM sessions INDEXED BY sessions_unit WHERE number >= ? AND number < ? AND unit > ?"
	}
	err := s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return c.Query(ctx, func(row litedb.Row) error {
			numbers = append(numbers, uint64(row.Int(0)))
			return nil
		}, query, first, before, string(unit))
	})
	slices.Sort(numbers)
	return numbers, err
}

// readOutcomes reads those sessions from the database that the index lacks, and adds the ended ones to it.
func (s *Store) readOutcomes(ctx context.Context, numbers []uint64) ([]outcome, error) {
	list, missing, version := s.outcomes.find(numbers)
	if len(missing) == 0 {
		return list, nil
	}
	wanted, _ := json.Marshal(missing) // numbers always encode
	err := s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return c.Query(ctx, func(row litedb.Row) error {
			r, err := readSession(c.Path(), row, false)
			if err != nil {
				return err
			}
			whole, err := outcomeOf(ctx, c, r.id, row)
			o := outcome{
				result:     unique.Make(unitResult{futago.JobID(r.unit), whole.State, whole.Status, whole.Reason}),
				started:    instantOf(gjson.GetBytes(r.doc, "started_at").Time()),
				jobStarted: instantOf(whole.StartedAt),
				jobEnded:   instantOf(whole.EndedAt),
				retried:    instantOf(whole.RetriedAt),
				work:       hashOfWork(cmp.Or(gjson.GetBytes(r.doc, "work.id").Str, r.id)),
			}
			list = append(list, o)
			ownResult := row.Int(10) != 0 // otherwise markIdle derives it from other rows
			if err == nil && ownResult && r.ended != stillOpen {
				s.outcomes.add(version, r.number, o)
			}
			return err
		}, sessionsListed+"WHERE s.number IN (SELECT value FROM json_each(?))", string(wanted))
	})
	return list, err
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
		case "retried_at":
			whole.RetriedAt = value.Time()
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
