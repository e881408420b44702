package store

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// Past is the database of a member that does not run any more. It is only read,
// and stays as it is. One goroutine at a time uses it.
type Past struct {
	// ClusterID is the cluster that it belongs to.
	ClusterID string
	Applied   Applied

	c *litedb.Conn
}

// OpenPast opens the database file at path, with what a crash left in its WAL.
// Errors are those of [Open].
func OpenPast(ctx context.Context, path string) (_ *Past, err error) {
	if err := checkHeader(path); err != nil {
		return nil, err
	}
	p := &Past{}
	if p.c, err = litedb.Open(path, litedb.Options{ReadOnly: true, Pragmas: readerPragmas}); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, p.c.Close())
		}
	}()
	switch app, err := pragmaInt(ctx, p.c, "application_id"); {
	case err != nil:
		return nil, err
	case app != applicationID:
		return nil, futago.Errorf(futago.CodeInvalid, "%s is not a database of Futago", path)
	}
	switch have, err := pragmaInt(ctx, p.c, "user_version"); {
	case err != nil:
		return nil, err
	case have > newestFormat:
		return nil, newerSchema(ctx, p.c, have, newestFormat)
	}
	if p.ClusterID, err = getMeta(ctx, p.c, "cluster_id"); err != nil {
		return nil, err
	}
	p.Applied, err = readApplied(ctx, p.c)
	return p, err
}

// Close closes the file.
func (p *Past) Close() error { return p.c.Close() }

// tables returns the names of the tables that the file has: an older schema
// lacks some.
func (p *Past) tables(ctx context.Context) (names []string, err error) {
	err = p.c.Query(ctx, func(r litedb.Row) error {
		names = append(names, r.Text(0))
		return nil
	}, "SELECT name FROM sqlite_schema WHERE type = 'table'")
	return names, err
}

// Milestones returns all milestones, the oldest first.
func (p *Past) Milestones(ctx context.Context) (list []futago.Milestone, err error) {
	names, err := p.tables(ctx)
	if err != nil || !slices.Contains(names, "milestones") {
		return nil, err
	}
	err = p.c.Query(ctx, func(r litedb.Row) error {
		m, err := parseMilestone(p.c.Path(), r)
		list = append(list, m)
		return err
	}, "SELECT "+milestoneColumns+" FROM milestones ORDER BY log_index")
	return list, err
}

// EventBefore returns the newest event with an id below before that arrived
// before a time, 0 when there is none. It looks at all between.
func (p *Past) EventBefore(ctx context.Context, before uint64, at int64) (id uint64, err error) {
	err = eventRange{hi: max(before, 1) - 1, descending: true, headsOnly: true}.each(ctx, p.c, func(e *EventRow) error {
		if e.At >= at {
			return nil
		}
		id = e.ID
		return litedb.ErrStop
	})
	return id, err
}

// excerptRows is how many events are copied in one transaction.
const excerptRows = 20_000

// Excerpt makes a new database at path that goes on where this one stopped and
// lacks the events before first. It takes room and time for the rest alone.
func (p *Past) Excerpt(ctx context.Context, path string, first uint64) (err error) {
	names, err := p.tables(ctx)
	if err != nil {
		return err
	}
	c, err := litedb.Open(path, litedb.Options{Pragmas: append([]string{"synchronous(OFF)"}, writerPragmas[:2]...)})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	if err := migrate(ctx, c, SchemaVersion, ""); err != nil {
		return err
	}
	if _, err := c.Exec("ATTACH ? AS past", litedb.FileURI(p.c.Path())+"?mode=ro"); err != nil {
		return err
	}
	if err := setMeta(c, "cluster_id", p.ClusterID); err != nil {
		return err
	}
	for _, name := range names {
		where := ""
		switch name {
		case "meta", "events", "event_blocks", "event_spans", "sample_batches", "sample_blocks", "sample_chunks":
			continue
		case "series": // an excerpt has no samples, but later entries may write some
			if err := createTables(ctx, c, samplesSchema); err != nil {
				return err
			}
			continue
		case "unpaired":
			if err := (backlog{c}).Create(); err != nil { //nolint:contextcheck // a bounded write
				return err
			}
		case "zones":
			where = fmt.Sprintf(" WHERE block >= %d", first>>zoneShift)
		}
		if err := c.Script("INSERT OR REPLACE INTO main." + name + " SELECT * FROM past." + name + where); err != nil {
			return err
		}
	}
	if err := p.unpack(ctx, c, first); err != nil {
		return err
	}
	for from := first; from < p.Applied.NextEvent; from += excerptRows {
		if err := ctx.Err(); err != nil {
			return err
		}
		if _, err := c.Exec("INSERT INTO main.events SELECT * FROM past.events WHERE id >= ? AND id < ?", from, from+excerptRows); err != nil {
			return err
		}
	}
	return nil
}

// unpack copies the packed events from first on to another database, as rows.
func (p *Past) unpack(ctx context.Context, to *litedb.Conn, first uint64) error {
	tx := Tx{c: to}
	err := eventsFrom(first).eachBlock(ctx, p.c, func(events []packedEvent) error {
		return eventsFrom(first).visitPacked(events, func(e *EventRow) error { return tx.InsertEvents([]EventRow{*e}) })
	}) //nolint:contextcheck // a bounded write
	if err != nil {
		return err
	}
	return tx.flush() //nolint:contextcheck // a bounded write
}
