package store

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// HasRunBatch reports whether there are runs of a batch of this name.
func (tx *Tx) HasRunBatch(name string) (bool, error) {
	return tx.c.One(context.Background(), func(litedb.Row) error { return nil }, "SELECT 1 FROM run_batches WHERE name = ?", name)
}

// InsertRuns stores a batch that has a new name, with a run on each node in state
// ordered. The runs get the ids from first on.
func (tx *Tx) InsertRuns(first uint64, b futago.RunBatch, nodes []futago.FacilityID) error {
	tx.work = true
	script := []byte(b.Order.Script)
	bare := b
	bare.Order.Script = ""
	doc, err := json.Marshal(bare)
	if err != nil {
		return fmt.Errorf("batch %s: %w", b.Name, err)
	}
	n := uint64(len(nodes))
	if _, err := tx.c.Exec("INSERT INTO run_batches (number, runs, name, doc, sum, script) VALUES (?, ?, ?, ?, ?, ?)",
		first, n, b.Name, doc, batchSum(first, n, b.Name, doc, script), script); err != nil {
		return err
	}
	for i, node := range nodes {
		r := futago.Run{ID: first + uint64(i), Facility: node, State: futago.RunStateOrdered, Batch: b}
		row, err := rowOfRun(&r, first)
		if err != nil {
			return err
		}
		if _, err := tx.c.Exec("INSERT INTO runs (number, batch, facility, state, at, doc, sum, output) VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
			row.number, row.batch, row.facility, row.state, row.at, row.doc, row.sum(), row.output); err != nil {
			return err
		}
	}
	return nil
}

const runByName = "SELECT " + wholeRun + " FROM run_batches b JOIN runs r ON r.facility = ?2 AND r.number BETWEEN b.number AND b.number + b.runs - 1 WHERE b.name = ?1"

func getRun(ctx context.Context, c *litedb.Conn, name string) (r futago.Run, found bool, err error) {
	batch, node := futago.CutRunName(name)
	found, err = c.One(ctx, func(row litedb.Row) (err error) {
		r, err = parseRun(c.Path(), row)
		return err
	}, runByName, batch, string(node))
	return r, found, err
}

// Run returns a run by its name, and whether there is one.
func (tx *Tx) Run(name string) (futago.Run, bool, error) {
	return getRun(context.Background(), tx.c, name)
}

// PutRun replaces the state and the record of a run that was read whole.
func (tx *Tx) PutRun(r *futago.Run) error {
	tx.work = true
	row, err := rowOfRun(r, r.Batch.First)
	if err != nil {
		return err
	}
	n, err := tx.c.Exec("UPDATE runs SET state = ?, at = ?, doc = ?, sum = ?, output = ? WHERE number = ? AND batch = ?",
		row.state, row.at, row.doc, row.sum(), row.output, row.number, row.batch)
	if err == nil && n != 1 {
		err = futago.Errorf(futago.CodeCorrupt, "run %s is not in the database", r.Name)
	}
	return err
}

// OpenRuns returns the names of a batch's runs that are not over.
func (tx *Tx) OpenRuns(batch string) ([]string, error) {
	return tx.runNames("WHERE b.name = ? AND +"+openRun+" ORDER BY r.number", batch)
}

// DueRuns returns the names of at most limit runs that had to start before a time and
// have not, the longest overdue first.
func (tx *Tx) DueRuns(at time.Time, limit int) ([]string, error) {
	return tx.runNames("WHERE r.state = 0 AND r.at <= ? ORDER BY r.at, r.number LIMIT +?", at.UnixNano(), limit)
}

func (tx *Tx) runNames(where string, args ...any) (names []string, err error) {
	err = tx.c.Query(context.Background(), func(r litedb.Row) error {
		b := futago.RunBatch{Name: r.Text(0)}
		names = append(names, b.RunName(futago.FacilityID(r.Text(1))))
		return nil
	}, "SELECT b.name, r.facility"+runsBatched+where, args...)
	return names, err
}

// DeleteRuns removes at most limit runs that were over before a time, and the batches
// that have no runs left.
func (tx *Tx) DeleteRuns(before time.Time, limit int) error {
	tx.work = true
	type run struct{ number, batch uint64 }
	var old []run
	err := tx.c.Query(context.Background(), func(r litedb.Row) error {
		old = append(old, run{uint64(r.Int(0)), uint64(r.Int(1))})
		return nil
	}, "SELECT r.number, r.batch FROM runs r WHERE "+overRun+" AND r.at < ? ORDER BY r.state, r.at, r.number LIMIT +?", before.UnixNano(), limit)
	if err != nil {
		return err
	}
	batches := map[uint64]struct{}{}
	for _, r := range old {
		if _, err := tx.c.Exec("DELETE FROM runs WHERE number = ?", r.number); err != nil {
			return err
		}
		batches[r.batch] = struct{}{}
	}
	for b := range batches { // in any order: what is left is the same
		if _, err := tx.c.Exec(`DELETE FROM run_batches WHERE number = ?1 AND NOT EXISTS (
			SELECT 1 FROM runs WHERE number BETWEEN ?1 AND ?1 + run_batches.runs - 1)`, b); err != nil {
			return err
		}
	}
	return nil
}

// Run returns a run with its script and its output; CodeNotFound when there is none of
// that name.
func (s *Store) Run(ctx context.Context, name string) (r futago.Run, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		var found bool
		r, found, err = getRun(ctx, c, name)
		if err == nil && !found {
			return futago.Errorf(futago.CodeNotFound, "run %q does not exist", name).WithAction("see futago runs; those that ended long ago are removed")
		}
		return err
	})
	return r, err
}

// pageOf returns how many rows a page has at the most, and the number before which it begins, 0 for the newest.
func pageOf(limit int, before uint64) (rows int, args []any) {
	if limit <= 0 {
		limit = 100
	}
	if before == 0 {
		before = math.MaxInt64
	}
	return min(limit, futago.MaxPage), []any{before}
}

// Runs returns a page of runs without their scripts and output, the newest first.
func (s *Store) Runs(ctx context.Context, q futago.RunQuery) (p futago.RunPage, err error) {
	limit, args := pageOf(q.Limit, q.Before)
	where := "WHERE r.number < ?"
	if q.Batch != "" {
		where, args = where+" AND b.name = ?", append(args, q.Batch)
	}
	if q.Facility != "" {
		where, args = where+" AND r.facility = ?", append(args, string(q.Facility))
	}
	if q.State != "" {
		state := -1
		for i, known := range runStates {
			if known == q.State {
				state = i
			}
		}
		column := " AND r.state = ?"
		if q.State == futago.RunStateEnded {
			column = " AND +r.state = ?" // most are: their index would have to be sorted for each page
		}
		where, args = where+column, append(args, state)
	}
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		p = futago.RunPage{}
		return c.Query(ctx, func(row litedb.Row) error {
			if len(p.Runs) == limit {
				p.Next = p.Runs[limit-1].ID
				return litedb.ErrStop
			}
			r, err := parseRun(c.Path(), row)
			p.Runs = append(p.Runs, r)
			return err
		}, "SELECT "+runColumns+runsBatched+where+" ORDER BY r.number DESC LIMIT +?", append(args, limit+1)...)
	})
	return p, err
}

// GrantedRuns returns the runs on a node that an agent was allowed to start and has not
// reported the end of, without their scripts and output.
func (s *Store) GrantedRuns(ctx context.Context, node futago.FacilityID) (list []futago.Run, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		list = nil
		return c.Query(ctx, func(row litedb.Row) error {
			r, err := parseRun(c.Path(), row)
			list = append(list, r)
			return err
		}, "SELECT "+runColumns+runsBatched+"WHERE r.facility = ? AND r.state = 1 ORDER BY r.number", string(node))
	})
	return list, err
}

// EachOpenRun calls f with each run that is not over, without its script and output, in the order of their ids.
func (s *Store) EachOpenRun(ctx context.Context, f func(*futago.Run)) error {
	return s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return c.Query(ctx, func(row litedb.Row) error {
			r, err := parseRun(c.Path(), row)
			if err == nil {
				f(&r)
			}
			return err
		}, "SELECT "+runColumns+runsBatched+"WHERE "+openRun+" ORDER BY r.number")
	})
}

// topicBytes bounds the scripts in one answer to an agent.
const topicBytes = 4 << 20

// Topics returns the orders of runs by their ids, as many as are not acted on and fit
// into an answer: the rest comes when these are done.
func (s *Store) Topics(ctx context.Context, ids []uint64) (list []futago.Topic, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		list = nil
		size := 0
		for _, id := range ids {
			_, err := c.One(ctx, func(row litedb.Row) error {
				r, err := parseRun(c.Path(), row)
				if err != nil {
					return err
				}
				t, ok := r.Topic()
				if size += len(r.Batch.Order.Script); ok && (size <= topicBytes || len(list) == 0) {
					list = append(list, t)
				}
				return nil
			}, "SELECT "+wholeRun+runsBatched+"WHERE r.number = ?", id)
			if err != nil || size > topicBytes {
				return err
			}
		}
		return nil
	})
	return list, err
}

// RunsDue reports whether there are runs for [Tx.DueRuns] or [Tx.DeleteRuns].
func (s *Store) RunsDue(ctx context.Context, at, before time.Time) (due bool, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		due, err = c.One(ctx, func(litedb.Row) error { return nil }, `SELECT 1 FROM runs r WHERE r.state = 0 AND r.at <= ?1
			UNION ALL SELECT 1 FROM runs r WHERE `+overRun+` AND r.at < ?2 LIMIT 1`, at.UnixNano(), before.UnixNano())
		return err
	})
	return due, err
}
