package store

import (
	"context"
	"encoding/json"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// SessionStart returns how a session began, without reading its jobs and runs.
func (s *Store) SessionStart(ctx context.Context, id string) (start futago.JobSession, found bool, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) (err error) {
		found, err = c.One(ctx, func(row litedb.Row) error {
			r, err := readSession(c.Path(), row, true)
			if err == nil {
				start, err = r.start(c.Path())
			}
			return err
		}, "SELECT "+wholeSession+" FROM sessions s WHERE s.id = ?", id)
		return err
	})
	return start, found, err
}

// SessionsWithEarlierValues returns those of some sessions for which [futago.JobSession.HasEarlierValues] holds. It decodes none.
func (s *Store) SessionsWithEarlierValues(ctx context.Context, ids []string) (selected []string, err error) {
	const query = `SELECT id FROM (SELECT id, CAST(doc AS TEXT) AS start FROM sessions WHERE id IN (SELECT value FROM json_each(?)))
		WHERE start ->> 'safe_defaults' IS NULL OR start ->> 'job' IS NOT NULL OR start ->> '$.work.continues'`
	wanted, _ := json.Marshal(ids) // strings always encode
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		selected = nil
		return c.Query(ctx, func(row litedb.Row) error {
			selected = append(selected, row.Text(0))
			return nil
		}, query, string(wanted))
	})
	return selected, err
}

// FoundValues returns the values in the results of a job's newest runs, including those that a later
// attempt has replaced in the session. It reads up to limit runs on a node, and as many on any node.
func (s *Store) FoundValues(ctx context.Context, session string, job futago.JobID, node futago.FacilityID, limit int) (values []map[string]string, err error) {
	// The batches of a job are named SESSION~JOB~N, and a colon follows the digits.
	first := session + "~" + string(job) + "~"
	const ofJob = `SELECT r.number FROM run_batches b CROSS JOIN runs r ON r.number >= b.number AND r.number < b.number + b.runs
		WHERE b.name > ?1 AND b.name < ?2 AND ` + overRun
	const newest = " ORDER BY r.number DESC LIMIT +?4"
	const query = "SELECT " + runColumns + runsBatched + "WHERE r.number IN (" +
		"SELECT * FROM (" + ofJob + newest + ") UNION SELECT * FROM (" + ofJob + " AND r.facility = ?3" + newest + "))"
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		values = nil
		return c.Query(ctx, func(row litedb.Row) error {
			r, err := parseRun(c.Path(), row)
			if err == nil && r.Result != nil {
				values = append(values, r.Result.Captured)
			}
			return err
		}, query, first, first+":", string(node), limit)
	})
	return values, err
}

// JobOutputs returns the values that a session holds for one job, also those that it has taken over.
// Unless node is empty, it leaves out the runs on other nodes.
func (s *Store) JobOutputs(ctx context.Context, session string, job futago.JobID, node futago.FacilityID) (outputs []map[string]string, err error) {
	query, args := runParts+"WHERE r.session = ? AND r.job = ?", []any{session, string(job)}
	if node != "" {
		query, args = query+" AND r.node IN ('', ?)", append(args, string(node))
	}
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		runs, err := listParts[futago.SessionRun](ctx, c, classSessionRun, query, args...)
		outputs = nil
		for i := range runs {
			outputs = append(outputs, runs[i].Output)
		}
		return err
	})
	return outputs, err
}

// ChildSessions returns the sessions that the jobs of a session have started.
func (s *Store) ChildSessions(ctx context.Context, session string) (children []string, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		runs, err := listParts[futago.SessionRun](ctx, c, classSessionRun, runParts+"WHERE r.session = ? AND r.node = '' ORDER BY r.job", session)
		children = nil
		for i := range runs {
			if runs[i].Child != "" {
				children = append(children, runs[i].Child)
			}
		}
		return err
	})
	return children, err
}
