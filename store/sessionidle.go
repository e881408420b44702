package store

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// markIdle lists a net as skipped if it ended normally without running any job.
func markIdle(ctx context.Context, c *litedb.Conn, whole *futago.SessionJob) error {
	if whole.State != futago.JobEnded || whole.Status != futago.JobNormal || whole.Reason != futago.JobRan {
		return nil
	}
	idle, err := idleSession(ctx, c, whole.Session, futago.MaxJobDepth)
	if idle {
		whole.Reason, whole.Detail = futago.JobSkipped, "no job ran"
	}
	return err
}

// idleSession reports whether a session is stored and has run nothing but idle sessions.
func idleSession(ctx context.Context, c *litedb.Conn, id string, depth int) (bool, error) {
	idle, err := c.One(ctx, func(litedb.Row) error { return nil }, `SELECT 1 FROM sessions WHERE id = ?1
		AND NOT EXISTS (SELECT 1 FROM session_runs WHERE session = ?1 AND NOT instr(doc, '"child":'))
		AND NOT EXISTS (SELECT 1 FROM session_jobs WHERE session = ?1 AND instr(doc, '"reason":"set"'))`, id)
	if !idle || err != nil || depth == 0 {
		return false, err
	}
	runs, err := listParts[futago.SessionRun](ctx, c, classSessionRun, runParts+"WHERE r.session = ?", id)
	for i := 0; i < len(runs) && idle && err == nil; i++ {
		idle, err = idleSession(ctx, c, runs[i].Child, depth-1)
	}
	return idle && err == nil, err
}
