package store

import (
	"context"
	"time"

	"github.com/futago/futago/store/internal/litedb"
)

const (
	// classDeletedSession names the deleted session, if any, whose runs are still stored.
	classDeletedSession = "deleted session"
	deletedSession      = "SELECT name FROM docs WHERE class = '" + classDeletedSession + "'"
	// sessionRowsPerEntry bounds a deletion. Changing it needs a new cluster version.
	sessionRowsPerEntry = 5000
)

func (tx expiryTx) DeleteSessions(before time.Time, limit int) error {
	return tx.expireSessions(before, limit, deleteSession)
}

func (tx *Tx) expireSessions(before time.Time, limit int, remove func(*litedb.Conn, string, int64) (int64, error)) error {
	tx.work = true
	c := tx.c
	ids, err := textColumn(context.Background(), c, deletedSession)
	if err == nil {
		err = c.Query(context.Background(), func(r litedb.Row) error { ids = append(ids, r.Text(0)); return nil },
			"SELECT id FROM sessions WHERE ended < ? ORDER BY ended, number LIMIT +?", before.UnixNano(), limit)
	}
	for budget := int64(sessionRowsPerEntry); err == nil && budget > 0 && len(ids) > 0; ids = ids[1:] {
		budget, err = remove(c, ids[0], budget)
	}
	return err
}

// deleteSession deletes a session and up to budget of its runs, and returns the unused budget.
func deleteSession(c *litedb.Conn, id string, budget int64) (int64, error) {
	if _, err := c.Exec("DELETE FROM sessions WHERE id = ?", id); err != nil {
		return 0, err
	}
	jobs, err := c.Exec("DELETE FROM session_jobs WHERE session = ?", id)
	if err != nil {
		return 0, err
	}
	runs, err := c.Exec(`DELETE FROM session_runs WHERE (session, job, node) IN (
		SELECT session, job, node FROM session_runs WHERE session = ? ORDER BY job, node LIMIT +?)`, id, budget)
	if err != nil {
		return 0, err
	}
	if runs == budget {
		return 0, putDoc(c, classDeletedSession, id, true)
	}
	_, err = deleteDoc(c, classDeletedSession, id)
	return budget - jobs - runs, err
}
