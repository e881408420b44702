package store

import (
	"context"

	"github.com/futago/futago/internal/event/pairing"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// Backlog returns the occurrences that wait for their second copy.
func (tx *Tx) Backlog() pairing.Backlog { return backlog{tx.c} }

const unpairedSchema = `CREATE TABLE unpaired (
  seq      INTEGER PRIMARY KEY,
  bucket   INTEGER NOT NULL,
  identity BLOB NOT NULL,
  stamp    INTEGER NOT NULL,
  at       INTEGER NOT NULL,
  event    INTEGER NOT NULL,
  copies   INTEGER NOT NULL
);
CREATE INDEX unpaired_by_message ON unpaired (bucket, identity, stamp, at);`

// backlog holds the occurrences that only one manager has received.
type backlog struct{ c *litedb.Conn }

func (b backlog) Create() error {
	if err := b.c.Script(unpairedSchema); err != nil {
		return err
	}
	sum, err := schemaSum(context.Background(), b.c)
	if err != nil {
		return err
	}
	return setMeta(b.c, "schema_sum", sum)
}

func (b backlog) Insert(r pairing.Row) error {
	_, err := b.c.Exec("INSERT INTO unpaired VALUES (?, ?, ?, ?, ?, ?, ?)", r.Seq, int64(r.Bucket), r.Identity[:], r.Stamp, r.At, r.Event, r.Unpaired)
	return err
}

func (b backlog) Has(bucket pairing.Bucket) (bool, error) {
	return b.c.One(context.Background(), func(litedb.Row) error { return nil }, "SELECT 1 FROM unpaired WHERE bucket = ? LIMIT 1", int64(bucket))
}

func (b backlog) Take(bucket pairing.Bucket, identity futago.Key, stamps, arrivals pairing.Range) (event uint64, err error) {
	const (
		head = "SELECT seq, event, copies FROM unpaired WHERE bucket = ?1 AND identity = ?2 AND "
		tail = " AND at BETWEEN ?5 AND ?6 ORDER BY stamp, at, seq LIMIT 1"
	)
	sql := head + "stamp BETWEEN ?3 AND ?4" + tail
	if stamps.From == stamps.To { // lets the index narrow the arrivals too
		sql = head + "stamp = min(?3, ?4)" + tail
	}
	var seq, copies int64
	found, err := b.c.One(context.Background(), func(r litedb.Row) error {
		seq, event, copies = r.Int(0), uint64(r.Int(1)), r.Int(2)
		return nil
	}, sql, int64(bucket), identity[:], stamps.From, stamps.To, arrivals.From, arrivals.To)
	switch {
	case err != nil || !found:
	case copies > 1:
		_, err = b.c.Exec("UPDATE unpaired SET copies = copies - 1 WHERE seq = ?", seq)
	default:
		_, err = b.c.Exec("DELETE FROM unpaired WHERE seq = ?", seq)
	}
	return event, err
}

func (b backlog) Prune(at int64, seq uint64, limit int) error {
	last := int64(-1)
	err := b.c.Query(context.Background(), func(r litedb.Row) error {
		if uint64(r.Int(0)) >= seq && r.Int(1) >= at {
			return litedb.ErrStop
		}
		last = r.Int(0)
		return nil
	}, "SELECT seq, at FROM unpaired ORDER BY seq LIMIT +?", limit)
	if err == nil && last >= 0 {
		_, err = b.c.Exec("DELETE FROM unpaired WHERE seq <= ?", last)
	}
	return err
}
