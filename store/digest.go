package store

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/store/internal/litedb"
)

// digestTables hashes every table of the schema. A table without a case of its own is
// hashed column by column, so a new one is covered from the day it is added.
func digestTables(ctx context.Context, c *litedb.Conn, d *digester) error {
	tables, err := textColumn(ctx, c, "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite_%' ORDER BY name")
	for i := 0; err == nil && i < len(tables); i++ {
		err = digestTable(ctx, c, d, tables[i])
	}
	return err
}

func digestTable(ctx context.Context, c *litedb.Conn, d *digester, table string) error {
	d.section(table)
	switch table {
	case "meta", "applied", "zones":
		return nil // local to a member, or derived from other tables
	case "state": // the other rows are each member's own deduplication cache
		return d.rows(ctx, c, "SELECT value FROM state WHERE name = '"+clusterversion.StateName+"'")
	case "events":
		return eventsFrom(0).each(ctx, c, func(e *EventRow) error { d.event(e); return nil })
	case "event_blocks", "event_spans":
		return nil // hashed with events, by content
	case "series", "sample_batches", "sample_blocks", "sample_chunks":
		return digestSamples(ctx, c, d, table)
	case "docs":
		return c.Query(ctx, func(r litedb.Row) error { return d.doc(c, r.Text(3), r) }, "SELECT name, doc, sum, class FROM docs ORDER BY class, name")
	case "switches":
		return d.docs(ctx, c, classSwitch, "SELECT "+switchColumns+" FROM switches ORDER BY term")
	case "session_jobs":
		return d.docs(ctx, c, classSessionJob, "SELECT "+jobColumns+" FROM session_jobs j ORDER BY j.session, j.job")
	case "session_runs":
		return d.docs(ctx, c, classSessionRun, runParts+"ORDER BY r.session, r.job, r.node")
	case "sessions":
		return digestSessions(ctx, c, d)
	case "runs":
		return digestRuns(ctx, c, d)
	case "run_batches":
		return nil // hashed with runs
	case "proposals": // a result's message may differ between builds
		return d.rows(ctx, c, "SELECT id, at FROM proposals ORDER BY id")
	case "spool_marks":
		if _, err := listMarks(ctx, c); err != nil { // verifies the checksums
			return err
		}
	}
	quoted := strconv.Quote(table)
	columns, err := textColumn(ctx, c, "SELECT '\"' || name || '\"' FROM pragma_table_info('"+table+"') ORDER BY pk = 0, pk, cid")
	if err != nil {
		return err
	}
	return d.rows(ctx, c, "SELECT * FROM "+quoted+" ORDER BY "+strings.Join(columns, ", "))
}

func textColumn(ctx context.Context, c *litedb.Conn, sql string) (list []string, err error) {
	err = c.Query(ctx, func(r litedb.Row) error {
		list = append(list, r.Text(0))
		return nil
	}, sql)
	return list, err
}

func (d *digester) rows(ctx context.Context, c *litedb.Conn, sql string) error {
	return c.Query(ctx, func(r litedb.Row) error {
		for _, v := range r {
			d.bytes(fmt.Appendf(nil, "%T %x", v, v))
		}
		return nil
	}, sql)
}

func (d *digester) docs(ctx context.Context, c *litedb.Conn, class, sql string) error {
	return c.Query(ctx, func(r litedb.Row) error { return d.doc(c, class, r) }, sql)
}

func (d *digester) doc(c *litedb.Conn, class string, r litedb.Row) error {
	d.section(class)
	d.section(r.Text(0))
	d.bytes(r.Bytes(1))
	_, err := parseDoc[json.RawMessage](c.Path(), class, r)
	return err
}
