package store

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"sync/atomic"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/store/internal/litedb"
)

// Samples reads the stored metrics.
func (s *Store) Samples() samples.Reader { return sampleReader{s} }

type sampleReader struct{ s *Store }

// sampleChanges is the store's [samples.Changes].
type sampleChanges struct{ all, series atomic.Uint64 }

func (c *sampleChanges) note(changed, ofSeries bool) {
	if ofSeries {
		c.series.Add(1)
	}
	if changed {
		c.all.Add(1)
	}
}

func (r sampleReader) Changes() samples.Changes {
	return samples.Changes{All: r.s.sampleChanges.all.Load(), Series: r.s.sampleChanges.series.Load()}
}

// hasSamples is false until the cluster version has created the tables.
func hasSamples(ctx context.Context, c *litedb.Conn) (bool, error) {
	return c.One(ctx, func(litedb.Row) error { return nil }, "SELECT 1 FROM sqlite_schema WHERE name = 'sample_chunks'")
}

// read does nothing in a database without the tables.
func (r sampleReader) read(ctx context.Context, f func(context.Context, *litedb.Conn) error) error {
	return r.s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		if ok, err := hasSamples(ctx, c); err != nil || !ok {
			return err
		}
		return f(ctx, c)
	})
}

func damagedSamples(c *litedb.Conn, table string, id int64) error {
	return litedb.Corrupt(c.Path(), "row %d of table %s in %s fails its checksum", id, table, c.Path())
}

func parseSeries(c *litedb.Conn, r litedb.Row) (samples.Series, error) {
	s := samples.Series{
		ID: uint32(r.Int(0)), Name: r.Text(6), Day: r.Int(7),
		Node: futago.FacilityID(r.Text(1)), Monitor: r.Text(2), Type: r.Text(3), Metric: r.Text(4), Key: r.Text(5),
	}
	if seriesSum(&s) != r.Int(8) {
		return s, damagedSamples(c, "series", r.Int(0))
	}
	return s, nil
}

func parseSampleBlock(c *litedb.Conn, r litedb.Row) (samples.Block, error) {
	b := samples.Block{
		ID: uint32(r.Int(0)), Summary: r.Int(1) != 0, Ready: r.Int(2) != 0, First: r.Int(3), Last: r.Int(4), Through: uint64(r.Int(5)), Bytes: r.Int(6),
	}
	if sampleBlockSum(&b) != r.Int(7) {
		return b, damagedSamples(c, "sample_blocks", r.Int(0))
	}
	return b, nil
}

func checkBlob(c *litedb.Conn, table string, r litedb.Row) error {
	if blobSum(r.Int(0), r.Bytes(2)) != r.Int(1) {
		return damagedSamples(c, table, r.Int(0))
	}
	return nil
}

// seriesQuery returns the SQL for a filter. [sampleReader.Series] has its parameters.
func seriesQuery(f samples.Filter) string {
	sql := "SELECT * FROM series WHERE day >= ?1 AND iif(type = '', NOT ?7 AND instr(key, ?6), ?5 IN ('', monitor))"
	if f.ID != 0 {
		sql += " AND id = ?2"
	}
	if f.After != 0 {
		sql += " AND id > ?9"
	}
	if f.Node != "" {
		sql += " AND node = ?3"
	}
	if f.Name == verdictName && f.Own && f.Monitor != "" { // a partial index needs the name in the statement
		sql += " AND name = '" + verdictName + "' AND monitor = ?5"
	} else if f.Name != "" {
		sql += " AND name = ?4"
	}
	if f.NodeOrLabel == "" {
		return sql
	}
	// Each half has its own index.
	ofNode := sql + " AND node = ?8"
	withLabel := sql + " AND node <> ?8 AND " + hasNodeLabel + ` = 1 AND instr(key, 'node="' || ?8)`
	return ofNode + " UNION ALL " + withLabel
}

func (r sampleReader) Series(ctx context.Context, f samples.Filter, visit func(samples.Series) error) error {
	return r.series(ctx, visit, seriesQuery(f), f.Since, int64(f.ID), string(f.Node), f.Name, f.Monitor, f.Label, sqlBool(f.Own), f.NodeOrLabel, int64(f.After))
}

func (r sampleReader) SeriesByID(ctx context.Context, ids []uint32, since int64, visit func(samples.Series) error) error {
	for part := range slices.Chunk(ids, samples.MaxRows) {
		err := r.series(ctx, visit, "SELECT s.* FROM json_each(?) AS i CROSS JOIN series AS s ON s.id = i.value WHERE s.day >= ?", idList(part), since)
		if err != nil {
			return err
		}
	}
	return nil
}

func (r sampleReader) SeriesAfter(ctx context.Context, id uint32, limit int, visit func(samples.Series) error) error {
	return r.series(ctx, visit, "SELECT * FROM series WHERE id > ? ORDER BY id LIMIT +?", int64(id), int64(limit))
}

func idList(ids []uint32) string {
	list, _ := json.Marshal(ids) // numbers always encode
	return string(list)
}

func (r sampleReader) series(ctx context.Context, visit func(samples.Series) error, sql string, args ...any) error {
	return r.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return c.Query(ctx, func(row litedb.Row) error {
			s, err := parseSeries(c, row)
			if err != nil {
				return err
			}
			return visit(s)
		}, sql, args...)
	})
}

func (r sampleReader) Find(ctx context.Context, name string, of samples.Identity) (uint32, error) {
	id, err := history(r).number(ctx, "SELECT id FROM series WHERE node = ? AND name = ? AND monitor = ? AND key = ? AND type = ? AND metric = ?",
		string(of.Node), name, of.Monitor, of.Key, of.Type, of.Metric)
	return uint32(id), err
}

func (r sampleReader) Batches(ctx context.Context, after uint64, bytes int) (list []samples.Batch, err error) {
	err = r.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return c.Query(ctx, func(row litedb.Row) error {
			list = append(list, samples.Batch{Number: uint64(row.Int(0)), Data: row.Bytes(2)})
			if err := checkBlob(c, "sample_batches", row); err != nil {
				return err
			}
			bytes -= len(row.Bytes(2))
			if bytes <= 0 {
				return litedb.ErrStop
			}
			return nil
		}, "SELECT * FROM sample_batches WHERE id > ? ORDER BY id", after)
	})
	return list, err
}

func (r sampleReader) Backlog(ctx context.Context) (b samples.Backlog, err error) {
	err = r.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return c.Query(ctx, func(row litedb.Row) error {
			b = samples.Backlog{First: uint64(row.Int(0)), Last: uint64(row.Int(1)), Bytes: row.Int(2)}
			return nil
		}, "SELECT min(id), max(id), sum(length(data) + 16) FROM sample_batches")
	})
	return b, err
}

func (r sampleReader) Blocks(ctx context.Context) (list []samples.Block, err error) {
	err = r.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return c.Query(ctx, func(row litedb.Row) error {
			b, err := parseSampleBlock(c, row)
			list = append(list, b)
			return err
		}, "SELECT * FROM sample_blocks ORDER BY id")
	})
	return list, err
}

func (r sampleReader) Chunks(ctx context.Context, blocks []uint32, series uint32, visit func([]byte) error) error {
	return r.ChunksOf(ctx, blocks, []uint32{series}, func(_ uint32, data []byte) error { return visit(data) })
}

func (r sampleReader) ChunksOf(ctx context.Context, blocks, series []uint32, visit func(uint32, []byte) error) error {
	if len(blocks) == 0 {
		return nil
	}
	const query = "SELECT c.* FROM json_each(?) AS wanted CROSS JOIN sample_chunks AS c ON c.id = wanted.value"
	return r.s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		visitRow := func(row litedb.Row) error {
			if err := checkBlob(c, "sample_chunks", row); err != nil {
				return err
			}
			return visit(uint32(row.Int(0)), row.Bytes(2))
		}
		for part := range slices.Chunk(series, max(chunksAtOnce/len(blocks), 1)) {
			if err := c.Query(ctx, visitRow, query, chunkIDs(blocks, part)); err != nil {
				return err
			}
		}
		return nil
	})
}

// chunksAtOnce is about how many chunks one statement asks for.
const chunksAtOnce = 1024

// chunkIDs returns a JSON array, sorted as the series are. Neither list is empty.
func chunkIDs(blocks, series []uint32) string {
	var list []byte
	for _, id := range series {
		for _, block := range blocks {
			list = strconv.AppendInt(append(list, ','), int64(block)<<32|int64(id), 10)
		}
	}
	return "[" + string(list[1:]) + "]"
}

// digestSamples verifies and hashes a table of the metric history. The log carries encoded
// samples, so no member compresses anything and all have the same bytes.
func digestSamples(ctx context.Context, c *litedb.Conn, d *digester, table string) error {
	return c.Query(ctx, func(r litedb.Row) (err error) {
		switch table {
		case "series":
			_, err = parseSeries(c, r)
		case "sample_blocks":
			_, err = parseSampleBlock(c, r)
		default:
			err = checkBlob(c, table, r)
		}
		for i := range r { // each column is one of the three
			d.num(uint64(r.Int(i)))
			d.section(r.Text(i))
			d.bytes(r.Bytes(i))
		}
		return err
	}, "SELECT * FROM "+table+" ORDER BY id")
}

// chunkPages estimates the size of table sample_chunks from the fill of its first pages,
// because measuring it would read all of it.
func chunkPages(ctx context.Context, c *litedb.Conn) (bytes int64, err error) {
	if ok, err := hasSamples(ctx, c); err != nil || !ok {
		return 0, err
	}
	_, err = c.One(ctx, func(r litedb.Row) error { bytes = r.Int(0); return nil }, `
		SELECT CAST(max(total(pgsize), total(pgsize) / total(payload + 9 * ncell) * (SELECT total(bytes) FROM sample_blocks)) AS INTEGER)
		FROM (SELECT pgsize, payload, ncell FROM dbstat WHERE name = 'sample_chunks' LIMIT 4096)`)
	return bytes, err
}
