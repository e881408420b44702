package store

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// Session is a session in its parts: how it began, and what has become of its jobs and
// their runs.
type Session struct {
	// Number is that of the log entry that began it.
	Number uint64
	Start  futago.JobSession
	Jobs   []futago.SessionJob
	Runs   []futago.SessionRun
}

func getSession(ctx context.Context, c *litedb.Conn, id string) (s Session, found bool, err error) {
	found, err = c.One(ctx, func(row litedb.Row) error {
		r, err := readSession(c.Path(), row, true)
		if err == nil {
			s.Number = r.number
			s.Start, err = r.start(c.Path())
		}
		return err
	}, "SELECT "+wholeSession+" FROM sessions s WHERE s.id = ?", id)
	if !found || err != nil {
		return s, found, err
	}
	s.Jobs, err = listParts[futago.SessionJob](ctx, c, classSessionJob, "SELECT "+jobColumns+" FROM session_jobs j WHERE j.session = ? ORDER BY j.job", id)
	if err != nil {
		return s, true, err
	}
	s.Runs, err = listParts[futago.SessionRun](ctx, c, classSessionRun, runParts+"WHERE r.session = ? ORDER BY r.job, r.node", id)
	return s, true, err
}

// Session returns a session and whether there is one.
func (tx *Tx) Session(id string) (Session, bool, error) {
	return getSession(context.Background(), tx.c, id)
}

// InsertSession stores how a session began, under the number of the log entry.
func (tx *Tx) InsertSession(number uint64, s futago.JobSession) error {
	tx.work = true
	r, err := rowOfSession(number, s)
	if err != nil {
		return fmt.Errorf("session %s: %w", s.ID, err)
	}
	_, err = tx.c.Exec("INSERT INTO sessions (number, id, unit, whole, ended, doc, sum, jobs) VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
		r.number, r.id, r.unit, r.whole, r.ended, r.doc, twoSums(r.head(), r.jobs), r.jobs)
	return err
}

// PutSessionJob stores the state of a job in the place of the one before. Its first job
// says when a session has ended.
func (tx *Tx) PutSessionJob(j futago.SessionJob) error {
	tx.work = true
	doc, err := json.Marshal(j)
	if err != nil {
		return fmt.Errorf("job %s of session %s: %w", j.Job, j.Session, err)
	}
	if _, err := tx.c.Exec("INSERT OR REPLACE INTO session_jobs (session, job, doc, sum) VALUES (?, ?, ?, ?)",
		j.Session, string(j.Job), doc, docSum(classSessionJob, j.Session+" "+string(j.Job), doc)); err != nil {
		return err
	}
	ended := int64(stillOpen)
	if j.State == futago.JobEnded {
		ended = j.EndedAt.UnixNano()
	}
	var r sessionRow
	var sum int64
	whole, err := tx.c.One(context.Background(), func(row litedb.Row) (err error) {
		r, err = readSession(tx.c.Path(), row, false)
		sum = row.Int(6)
		return err
	}, "SELECT "+sessionHead+" FROM sessions s WHERE s.id = ? AND s.whole = ?", j.Session, string(j.Job))
	if whole && r.ended != stillOpen {
		tx.amended = append(tx.amended, r.number)
	}
	if !whole || err != nil || r.ended == ended {
		return err
	}
	r.ended = ended
	_, err = tx.c.Exec("UPDATE sessions SET ended = ?, sum = ? WHERE number = ?", ended, int64(uint64(r.head())<<32|uint64(uint32(sum))), r.number)
	return err
}

// PutSessionRun stores the state of a run in the place of the one before.
func (tx *Tx) PutSessionRun(r futago.SessionRun) error {
	tx.work = true
	doc, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("run of job %s of session %s: %w", r.Job, r.Session, err)
	}
	_, err = tx.c.Exec("INSERT OR REPLACE INTO session_runs (session, job, node, doc, sum) VALUES (?, ?, ?, ?, ?)",
		r.Session, string(r.Job), string(r.Node), doc, docSum(classSessionRun, r.Session+" "+string(r.Job)+" "+string(r.Node), doc))
	return err
}

// ClearSessionRuns removes the runs of a job.
func (tx *Tx) ClearSessionRuns(session string, job futago.JobID) error {
	tx.work = true
	_, err := tx.c.Exec("DELETE FROM session_runs WHERE session = ? AND job = ?", session, string(job))
	return err
}

const jobEnds = "SELECT " + jobColumns + ` FROM sessions s JOIN session_jobs j ON j.session = s.id AND j.job = ?2
	WHERE s.unit = ?1 AND s.ended >= ?3 ORDER BY s.number`

func listEnds(ctx context.Context, c *litedb.Conn, unit, job futago.JobID, since time.Time) (ends []futago.SessionJob, err error) {
	all, err := listParts[futago.SessionJob](ctx, c, classSessionJob, jobEnds, string(unit), string(job), since.UnixNano())
	for _, j := range all {
		if j.State == futago.JobEnded && !j.EndedAt.Before(since) {
			ends = append(ends, j)
		}
	}
	return ends, err
}

// JobEnds returns the ends of a job since a time, in all sessions of a unit, in the order
// of their starts.
func (tx *Tx) JobEnds(unit, job futago.JobID, since time.Time) ([]futago.SessionJob, error) {
	return listEnds(context.Background(), tx.c, unit, job, since)
}

// JobEnds is [Tx.JobEnds] as of the last commit.
func (s *Store) JobEnds(ctx context.Context, unit, job futago.JobID, since time.Time) (ends []futago.SessionJob, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		ends, err = listEnds(ctx, c, unit, job, since)
		return err
	})
	return ends, err
}

// DeleteSessions removes at most limit sessions that ended before a time.
func (tx *Tx) DeleteSessions(before time.Time, limit int) error {
	tx.work = true
	var old []string
	if err := tx.c.Query(context.Background(), func(r litedb.Row) error { old = append(old, r.Text(0)); return nil },
		"SELECT id FROM sessions WHERE ended < ? ORDER BY ended, number LIMIT +?", before.UnixNano(), limit); err != nil {
		return err
	}
	for _, id := range old {
		for _, sql := range [...]string{
			"DELETE FROM session_runs WHERE session = ?", "DELETE FROM session_jobs WHERE session = ?", "DELETE FROM sessions WHERE id = ?",
		} {
			if _, err := tx.c.Exec(sql, id); err != nil {
				return err
			}
		}
	}
	return nil
}

// SessionsDue reports whether there are sessions for [Tx.DeleteSessions].
func (s *Store) SessionsDue(ctx context.Context, before time.Time) (due bool, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		due, err = c.One(ctx, func(litedb.Row) error { return nil }, deletedSession+" UNION ALL SELECT 1 FROM sessions WHERE ended < ? LIMIT 1", before.UnixNano())
		return err
	})
	return due, err
}

// Session returns a session; CodeNotFound when there is none.
func (s *Store) Session(ctx context.Context, id string) (v Session, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return snapshot(ctx, c, func(ctx context.Context, c *litedb.Conn) error {
			var found bool
			v, found, err = getSession(ctx, c, id)
			if err == nil && !found {
				return futago.Errorf(futago.CodeNotFound, "session %q does not exist", id).WithAction("see futago sessions; old sessions expire")
			}
			return err
		})
	})
	return v, err
}

// SessionOpen reports whether there is a session that has not ended.
func (s *Store) SessionOpen(ctx context.Context, id string) (open bool, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		open, err = c.One(ctx, func(litedb.Row) error { return nil }, "SELECT 1 FROM sessions WHERE id = ? AND ended = ?", id, int64(stillOpen))
		return err
	})
	return open, err
}

// EachOpenSession calls f with each session that has not ended, in the order of their starts.
func (s *Store) EachOpenSession(ctx context.Context, f func(Session)) error {
	return s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return snapshot(ctx, c, func(ctx context.Context, c *litedb.Conn) error {
			return eachOpenSession(ctx, c, func(v Session) error {
				f(v)
				return nil
			})
		})
	})
}

func eachOpenSession(ctx context.Context, c *litedb.Conn, f func(Session) error) error {
	var open []string
	err := c.Query(ctx, func(r litedb.Row) error { open = append(open, r.Text(0)); return nil },
		"SELECT id FROM sessions WHERE ended = ? ORDER BY number", int64(stillOpen))
	for _, id := range open {
		if err != nil {
			return err
		}
		var v Session
		if v, _, err = getSession(ctx, c, id); err == nil {
			err = f(v)
		}
	}
	return err
}

// ranCommand rules out most sessions for markIdle, without a statement for each.
const ranCommand = `EXISTS (SELECT 1 FROM session_runs r WHERE r.session = s.id AND NOT instr(r.doc, '"child":'))`

const sessionsListed = "SELECT " + sessionHead + ", " + jobColumns + ", " + ranCommand + " FROM sessions s JOIN session_jobs j ON j.session = s.id AND j.job = s.whole "

// sessionResults are conditions on the first job of an ended session. Quotes in its texts are escaped, so they cannot match.
var sessionResults = map[string]string{
	"succeeded": `instr(j.doc, '"status":"normal"')`,
	"skipped":   `instr(j.doc, '"status":"normal"')`,
	"failed":    `NOT instr(j.doc, '"status":"normal"')`,
}

// Sessions returns a page of sessions, the newest first.
func (s *Store) Sessions(ctx context.Context, q futago.SessionQuery) (p futago.SessionPage, err error) {
	first, before, err := s.sessionNumbers(ctx, q)
	if err != nil {
		return p, err
	}
	limit, args := pageOf(q.Limit, before)
	where := "WHERE s.number < ?"
	if first > 0 {
		where, args = where+" AND s.number >= ?", append(args, first)
	}
	if q.Unit != "" {
		where, args = where+" AND s.unit = ?", append(args, string(q.Unit))
	}
	if q.Day != "" { // a variable may have the same name, so each row is checked again
		where, args = where+" AND instr(s.doc, ?)", append(args, `"day":"`+q.Day+`"`)
	}
	if q.Open {
		where, args = where+" AND s.ended = ?", append(args, int64(stillOpen))
	}
	if q.Result != "" {
		condition, known := sessionResults[q.Result]
		if !known {
			return p, futago.Errorf(futago.CodeInvalid, "%.40q is not a valid result", q.Result).WithAction("use succeeded, failed or skipped")
		}
		where, args = where+" AND s.ended != ? AND "+condition, append(args, int64(stillOpen))
	}
	if q.From.After(time.Unix(0, 0)) {
		where, args = where+" AND s.ended >= ?", append(args, min(q.From.Sub(time.Unix(0, 0)).Nanoseconds(), int64(stillOpen)))
	}
	rows := limit + 1
	if !q.To.IsZero() || q.Day != "" || q.Result == "succeeded" || q.Result == "skipped" {
		rows = -1 // neither the start nor whether a job ran is a column
	}
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		p = futago.SessionPage{}
		err := c.Query(ctx, func(row litedb.Row) error {
			r, err := readSession(c.Path(), row, false)
			if err != nil {
				return err
			}
			start, err := r.start(c.Path())
			if err != nil || !q.To.IsZero() && !start.StartedAt.Before(q.To) || q.Day != "" && start.Day != q.Day {
				return err
			}
			start.Unit.ID = futago.JobID(r.unit)
			h := futago.SessionHead{SessionStart: start.Head(r.number)}
			if h.Whole, err = parseDoc[futago.SessionJob](c.Path(), classSessionJob, row[7:10]); err == nil && row.Int(10) == 0 {
				err = markIdle(ctx, c, &h.Whole)
			}
			skipped := h.Whole.Reason == futago.JobSkipped
			switch {
			case err != nil, q.Result == "succeeded" && skipped, q.Result == "skipped" && !skipped:
			case len(p.Sessions) == limit:
				p.Next, err = p.Sessions[limit-1].Number, litedb.ErrStop
			default:
				p.Sessions = append(p.Sessions, h)
			}
			return err
		}, sessionsListed+where+" ORDER BY s.number DESC LIMIT +?", append(args, rows)...)
		for i := range p.Sessions {
			if err == nil && p.Sessions[i].Whole.State != futago.JobEnded {
				err = outlook(ctx, c, &p.Sessions[i])
			}
		}
		return err
	})
	return p, err
}

// outlook adds what matters of the jobs in an open session. Most of their documents are
// searched and not decoded.
func outlook(ctx context.Context, c *litedb.Conn, h *futago.SessionHead) error {
	_, err := c.One(ctx, func(r litedb.Row) error {
		switch {
		case r.Int(0) > 0:
			h.Worst = futago.JobAbnormal
		case r.Int(1) > 0:
			h.Worst = futago.JobWarning
		}
		return nil
	}, "SELECT max(instr(doc, ?2)), max(instr(doc, ?3)) FROM session_jobs WHERE session = ?1", h.ID, `"status":"abnormal"`, `"status":"warning"`)
	if err != nil {
		return err
	}
	runs, err := listParts[futago.SessionRun](ctx, c, classSessionRun,
		runParts+"WHERE r.session = ? AND (r.node = '' OR instr(r.doc, ?)) ORDER BY r.job, r.node", h.ID, `"end":"`+string(futago.RunIndeterminate)+`"`)
	for _, r := range runs {
		if r.State == futago.JobRunning && r.Start == nil {
			h.Persons = append(h.Persons, futago.JobWait{Job: r.Job, For: "person", Node: r.Node, Detail: r.Detail})
		}
	}
	return err
}
