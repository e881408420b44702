package store

import (
	"context"
	"encoding/hex"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

const milestoneColumns = "log_index, term, hash, log_time, next_event, sum"

func parseMilestone(path string, r litedb.Row) (m futago.Milestone, err error) {
	a := Applied{Index: uint64(r.Int(0)), Term: uint64(r.Int(1)), LogTime: r.Int(3), NextEvent: uint64(r.Int(4))}
	if copy(a.Hash[:], r.Bytes(2)) != len(a.Hash) || appliedSum(&a) != r.Int(5) {
		return m, litedb.Corrupt(path, "milestone %d in %s fails its checksum", a.Index, path)
	}
	return futago.Milestone{
		Entry: a.Index, Term: a.Term, Hash: hex.EncodeToString(a.Hash[:]), NextEvent: a.NextEvent, At: time.Unix(0, a.LogTime).UTC(),
	}, nil
}

// PutMilestone notes down what an entry made of the state.
func (tx *Tx) PutMilestone(a Applied) error {
	a.Horizon = 0 // is a member's own
	_, err := tx.c.Exec("INSERT OR REPLACE INTO milestones ("+milestoneColumns+") VALUES (?, ?, ?, ?, ?, ?)",
		a.Index, a.Term, a.Hash[:], a.LogTime, a.NextEvent, appliedSum(&a))
	return err
}

// Milestone returns what was noted down for an entry; CodeNotFound when nothing
// was.
func (s *Store) Milestone(ctx context.Context, entry uint64) (m futago.Milestone, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		found, err := c.One(ctx, func(r litedb.Row) (err error) {
			m, err = parseMilestone(c.Path(), r)
			return err
		}, "SELECT "+milestoneColumns+" FROM milestones WHERE log_index = ?", entry)
		if err == nil && !found {
			return futago.Errorf(futago.CodeNotFound, "entry %d is not a milestone", entry)
		}
		return err
	})
	return m, err
}
