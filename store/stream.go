package store

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// Image describes the database file that [Store.Stream] copies.
type Image struct {
	Applied Applied
	Bytes   int64 // size of the file
	// Oldest and Newest are the ends of the history; zero when there is none.
	Oldest, Newest Moment
	Users          []futago.User
	// Decisions lists what a restore will leave to an operator.
	Decisions []string
}

// Moment is an event and when it arrived.
type Moment struct {
	Event uint64
	At    int64 // nanoseconds since 1970
}

// streamBytes is how much of an image is written at once.
const streamBytes = 256 << 10

// Stream writes the database file, as it is at one moment, to the writer that
// begin returns for it. Unlike [Store.Backup] it needs no room for a copy, for
// the pages are read through SQLite. Writes go on meanwhile, and what they add
// stays in the WAL until Stream returns: a caller whose writer may be slow
// bounds it by ctx.
func (s *Store) Stream(ctx context.Context, begin func(Image) (io.Writer, error)) error {
	return s.readAlone(ctx, func(ctx context.Context, c *litedb.Conn) error {
		m, pages, err := describe(ctx, c)
		if err != nil {
			return err
		}
		to, err := begin(m)
		if err != nil {
			return err
		}
		w := bufio.NewWriterSize(to, streamBytes)
		next := int64(1)
		err = c.Query(ctx, func(r litedb.Row) error {
			page := r.Bytes(1)
			if r.Int(0) != next || int64(len(page)) != m.Bytes/pages {
				return litedb.Corrupt(c.Path(), "page %d of %s cannot be read", next, c.Path())
			}
			next++
			_, err := w.Write(page)
			return err
		}, "SELECT pgno, data FROM sqlite_dbpage ORDER BY pgno")
		if err == nil && next != pages+1 {
			err = litedb.Corrupt(c.Path(), "%s has %d pages, %d can be read", c.Path(), pages, next-1)
		}
		return errors.Join(err, w.Flush())
	})
}

// describe reads what stands in an Image, and the number of pages.
func describe(ctx context.Context, c *litedb.Conn) (m Image, pages int64, err error) {
	// This first read also fixes the moment that is copied.
	if m.Applied, err = readApplied(ctx, c); err != nil {
		return m, 0, err
	}
	size, err := pragmaInt(ctx, c, "page_size")
	if err != nil {
		return m, 0, err
	}
	n, err := pragmaInt(ctx, c, "page_count")
	if err != nil {
		return m, 0, err
	}
	m.Bytes = int64(size) * int64(n)
	for i, end := range []*Moment{&m.Oldest, &m.Newest} {
		all := headsFrom(0)
		all.descending = i == 1
		if err := all.limit(ctx, c, 1, func(e *EventRow) error { *end = Moment{e.ID, e.At}; return nil }); err != nil {
			return m, 0, err
		}
	}
	if m.Decisions, err = restoreDecisions(ctx, c); err != nil {
		return m, 0, err
	}
	m.Users, err = listDocs[futago.User](ctx, c, classUser)
	return m, int64(n), err
}

// Adopt makes the database file at path one of the cluster o.ClusterID, of
// whatever cluster it was before, brings its schema up to date and flushes it.
// Open sessions of jobs are held, and open runs end as indeterminate: what they have done
// since is not known here.
// Nobody else may use the file meanwhile.
// note, unless it is nil, is called for each fence device that is taken out of use.
func Adopt(ctx context.Context, o Options, note func(device string)) (a Applied, err error) {
	id := o.ClusterID
	o.ClusterID, o.Readers = "", 1
	s, err := Open(ctx, o)
	if err != nil {
		return a, err
	}
	if a, err = s.Applied(ctx); err == nil {
		err = errors.Join(setMeta(s.gen.writer, "cluster_id", id), s.loseSinceBackup(ctx, a, note))
	}
	// Closing copies the WAL back and removes it.
	if err = errors.Join(err, s.Close()); err != nil {
		return a, fmt.Errorf("adopt %s: %w", o.Path, err)
	}
	if err := syncFile(o.Path); err != nil {
		return a, err
	}
	return a, syncDir(filepath.Dir(o.Path))
}
