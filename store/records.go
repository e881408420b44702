package store

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/nodeuse"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/store/internal/litedb"
)

// Records reads documents of any class.
func (s *Store) Records() record.Reader { return recordReader{s: s} }

// Records reads and writes documents of any class.
func (tx *Tx) Records() record.Tx { return recordTx{tx.c} }

// recordReader reads documents of any class.
type recordReader struct {
	s *Store
	// only, if set, is the one node whose uses monitors have.
	only futago.FacilityID
}

func (r recordReader) Get(ctx context.Context, class, name string) (v json.RawMessage, err error) {
	err = r.s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		if class != nodeuse.Monitors {
			v, _, err = getDoc[json.RawMessage](ctx, c, class, name)
			return err
		}
		return snapshot(ctx, c, func(ctx context.Context, c *litedb.Conn) error {
			v, err = getMonitor(ctx, c, name, r.only)
			return err
		})
	})
	return v, err
}

func (r recordReader) Scan(ctx context.Context, class string, within record.Range) (list []record.Doc, err error) {
	err = r.s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		if class != nodeuse.Monitors || within.OnlyNames {
			list, err = scanDocs(ctx, c, class, within)
			return err
		}
		return snapshot(ctx, c, func(ctx context.Context, c *litedb.Conn) error {
			list, err = scanMonitors(ctx, c, within, r.only)
			return err
		})
	})
	return list, err
}

func scanDocs(ctx context.Context, c *litedb.Conn, class string, within record.Range) (list []record.Doc, err error) {
	columns := "name, doc, sum"
	if within.OnlyNames {
		columns = "name"
	}
	sql := "SELECT " + columns + " FROM docs WHERE class = ? AND name > ? AND name < ?"
	args := []any{class, within.After, cmp.Or(within.Before, "\xff")}
	if within.Containing != "" {
		sql += " AND instr(doc, ?)"
		args = append(args, []byte(within.Containing))
	}
	sql += " ORDER BY name"
	if within.Descending {
		sql += " DESC"
	}
	err = c.Query(ctx, func(row litedb.Row) (err error) {
		d := record.Doc{Class: class, Name: row.Text(0)}
		if !within.OnlyNames {
			d.Value, err = checkedDoc(c.Path(), class, row)
		}
		list = append(list, d)
		return err
	}, sql+" LIMIT +?", append(args, cmp.Or(within.Limit, -1))...)
	return list, err
}

// CountRecords returns the number of documents of a class. It reads them all.
func (s *Store) CountRecords(ctx context.Context, class string) (n int64, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		_, err := c.One(ctx, func(r litedb.Row) error {
			n = r.Int(0)
			return nil
		}, "SELECT count(*) FROM docs WHERE class = ?", class)
		return err
	})
	return n, err
}

// Remembered reports whether the proposal with this ID was applied successfully.
func (s *Store) Remembered(ctx context.Context, id [16]byte) (found bool, err error) {
	var result struct {
		Code futago.Code `json:"code"`
	}
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		found, err = c.One(ctx, func(r litedb.Row) error { return json.Unmarshal(r.Bytes(0), &result) },
			"SELECT result FROM proposals WHERE id = ?", id[:])
		return err
	})
	return found && result.Code == "", err
}

type recordTx struct{ c *litedb.Conn }

func (t recordTx) Get(class, name string) (json.RawMessage, error) {
	v, _, err := getDoc[json.RawMessage](context.Background(), t.c, class, name)
	return v, err
}

func (t recordTx) Write(d record.Doc) error {
	if len(d.Value) == 0 {
		_, err := deleteDoc(t.c, d.Class, d.Name)
		return err
	}
	return putDoc(t.c, d.Class, d.Name, d.Value)
}

// Savepoint runs f, and undoes its writes unless it keeps them.
func (tx *Tx) Savepoint(f func() (keep bool, err error)) error {
	if err := tx.c.Script("SAVEPOINT part"); err != nil {
		return err
	}
	switch keep, err := f(); {
	case err != nil:
		return err // the whole transaction is rolled back
	case keep:
		return tx.c.Script("RELEASE part")
	}
	return tx.c.Script("ROLLBACK TO part; RELEASE part")
}
