package store

import (
	"context"
	"time"

	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/store/internal/litedb"
)

func (h history) number(ctx context.Context, sql string, args ...any) (n int64, err error) {
	err = h.s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		_, err := c.One(ctx, func(r litedb.Row) error { n = r.Int(0); return nil }, sql, args...)
		return err
	})
	return n, err
}

func (h history) Used(ctx context.Context) (int64, error) {
	return h.number(ctx, "SELECT (page_count - freelist_count) * page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size")
}

func (h history) Sizes(ctx context.Context) (sizes retention.Sizes, err error) {
	err = h.s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		if sizes.NonEvents, err = chunkPages(ctx, c); err != nil {
			return err
		}
		return c.Query(ctx, func(r litedb.Row) error {
			sizes.NonEvents += r.Int(1)
			switch r.Text(0) {
			case "runs", "run_batches", "sessions", "session_jobs", "session_runs":
				sizes.Runs += r.Int(1)
			}
			return nil
		}, `SELECT s.tbl_name, d.pgsize FROM sqlite_schema AS s CROSS JOIN dbstat AS d
			WHERE s.tbl_name NOT IN ('events', 'event_blocks', 'event_spans', 'sample_chunks') AND d.name = s.name`)
	})
	return sizes, err
}

func (h history) RunsEnded(ctx context.Context, share float64) (time.Time, error) {
	const ended = "(SELECT r.at AS ended FROM runs r WHERE " + overRun + " UNION ALL SELECT ended FROM sessions WHERE ended < 0x7fffffffffffffff)"
	n, err := h.number(ctx, "SELECT count(*) FROM "+ended)
	if err != nil {
		return time.Time{}, err
	}
	at, err := h.number(ctx, "SELECT ended FROM "+ended+" ORDER BY ended LIMIT 1 OFFSET ?", min(int64(share*float64(n)), n-1))
	return time.Unix(0, at+1).UTC(), err
}
