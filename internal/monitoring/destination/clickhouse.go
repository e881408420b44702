package destination

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// createTable uses an engine that merges the rows of an event that was sent twice.
const createTable = `CREATE TABLE IF NOT EXISTS %s (
  id UInt64, at DateTime, at_ns Int64, kind String, severity String, source String, host String, nodes Array(String), message String, site String
) ENGINE = ReplacingMergeTree() PARTITION BY toYYYYMM(at) ORDER BY (at, id, site)`

// addSite extends a table of an earlier release. IDs repeat between sites, so the engine would merge
// their events unless the column is part of the key. It fails if the column exists.
const addSite = "ALTER TABLE %s ADD COLUMN site String, MODIFY ORDER BY (at, id, site)"

// separatesSites returns 1 if a table has the column site, and never merges rows that differ in it:
// the column is in the sorting key, there is no such key, or the engine keeps every row. The partition
// key does not count, because FINAL merges across partitions.
const separatesSites = `SELECT count() FROM system.tables WHERE database = %[1]s AND name = '%[2]s'
  AND name IN (SELECT table FROM system.columns WHERE database = %[1]s AND table = '%[2]s' AND name = 'site')
  AND (match(sorting_key, '\\bsite\\b') OR sorting_key = '' OR match(engine, '^(Replicated|Shared)?MergeTree$'))
  FORMAT TabSeparated`

// hasDateOnly returns 1 if the column at of a table has a type such as Date or Date32.
const hasDateOnly = `SELECT count() FROM system.columns WHERE database = %s AND table = '%s' AND name = 'at'
  AND match(type, '\\bDate(32)?\\b') FORMAT TabSeparated`

// hasCount returns 1 if a table has the column count.
const hasCount = `SELECT count() FROM system.columns WHERE database = %s AND table = '%s' AND name = 'count' FORMAT TabSeparated`

const addCount = "ALTER TABLE %s ADD COLUMN count UInt64 DEFAULT 1"

// columns makes an insert fail without an optional column. A server may otherwise skip the unknown field.
func (c *Client) columns() string {
	var optional string
	if c.d.ClickHouse.Site != "" {
		optional += ", site"
	}
	if c.d.HasDetails() {
		optional += ", count"
	}
	if optional == "" {
		return ""
	}
	return " (id, at, at_ns, kind, severity, source, host, nodes, message" + optional + ")"
}

// offerCount adds the column count if it can. Otherwise the insert reports that it is missing.
func (c *Client) offerCount(ctx context.Context, table string) {
	if has, err := c.ask(ctx, hasCount, table); err == nil && !has {
		_, _ = c.execute(ctx, fmt.Appendf(nil, addCount, table))
	}
}

type eventRow struct {
	ID       uint64              `json:"id"`
	At       string              `json:"at"`
	AtNS     int64               `json:"at_ns"`
	Kind     futago.Kind         `json:"kind"`
	Severity futago.Severity     `json:"severity"`
	Source   string              `json:"source"`
	Host     string              `json:"host"`
	Nodes    []futago.FacilityID `json:"nodes,omitempty"`
	Message  string              `json:"message"`
	Site     string              `json:"site,omitempty"`
	Count    uint64              `json:"count,omitempty"`
}

func sourceOf(t *futago.Trap) string {
	if !t.Source.Addr().IsValid() {
		return ""
	}
	return t.Source.Addr().Unmap().String()
}

// execute runs one statement.
func (c *Client) execute(ctx context.Context, statement []byte) (reply []byte, err error) {
	_, reply, err = c.post(ctx, &c.d.ClickHouse.Server, http.Header{}, statement)
	return reply, err
}

// isException reports whether a reply is ClickHouse's error. One that occurs after the server has begun
// to answer has the status 200.
func isException(header http.Header, reply []byte) bool {
	return header.Get("X-Clickhouse-Exception-Code") != "" || bytes.Contains(reply, []byte("DB::Exception"))
}

// ask runs a query about a table that returns 0 or 1.
func (c *Client) ask(ctx context.Context, query, table string) (bool, error) {
	database, name := "currentDatabase()", table
	before, after, qualified := strings.Cut(table, ".")
	if qualified {
		database, name = "'"+before+"'", after
	}
	reply, err := c.execute(ctx, fmt.Appendf(nil, query, database, name))
	return string(reply) == "1\n", err
}

// formatTime returns seconds as a string, which DateTime and DateTime64 read alike and in any time zone.
// DateTime64 would take a bare number for its own ticks.
func (c *Client) formatTime(at time.Time) string {
	if c.dateOnly {
		return at.UTC().Format(time.DateOnly)
	}
	return fmt.Sprintf("%010d", at.Unix())
}

// requireSite makes sure that a table keeps the events of different sites apart.
func (c *Client) requireSite(ctx context.Context, table string) error {
	separates, err := c.ask(ctx, separatesSites, table)
	if err != nil || separates {
		return err
	}
	_, err = c.execute(ctx, fmt.Appendf(nil, addSite, table))
	if err != nil { // not wrapped, because the server has just accepted the credentials
		return fmt.Errorf("table %s needs the column site in its sorting key: %s", table, err.Error())
	}
	return nil
}

func (c *Client) insert(ctx context.Context, events []futago.Event) error {
	table := cmp.Or(c.d.ClickHouse.Table, "futago_events")
	var createErr error
	if !c.created { // a user may be allowed to insert, but not to create
		_, createErr = c.execute(ctx, fmt.Appendf(nil, createTable, table))
		c.dateOnly, _ = c.ask(ctx, hasDateOnly, table) // nor to read system tables
	}
	if c.d.HasDetails() && !c.created {
		c.offerCount(ctx, table)
	}
	site := c.d.ClickHouse.Site
	if site != "" && !c.created {
		if err := c.requireSite(ctx, table); err != nil {
			return err
		}
	}
	body := bytes.NewBufferString("INSERT INTO " + table + c.columns() + " FORMAT JSONEachRow\n")
	for i := range events {
		e, t := &events[i], &events[i].Trap
		row := eventRow{e.ID, c.formatTime(e.At), e.At.UnixNano(), t.Kind, t.Severity, sourceOf(t), t.Host, e.Facilities, listed(t, c.Names), site, 0}
		if c.d.HasDetails() {
			row.Count = e.Count
		}
		if err := json.NewEncoder(body).Encode(row); err != nil {
			return err
		}
	}
	_, err := c.execute(ctx, body.Bytes())
	c.created = err == nil
	if c.created {
		return nil
	}
	return cmp.Or(createErr, err)
}
