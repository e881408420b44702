package store

import (
	"context"
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/store/internal/litedb"
)

// Chunks are keyed by block and then series, so they are appended in order, fill their
// pages, and are deleted as one range.
const samplesSchema = `CREATE TABLE IF NOT EXISTS series (
  id INTEGER PRIMARY KEY, node TEXT NOT NULL, monitor TEXT NOT NULL, type TEXT NOT NULL, metric TEXT NOT NULL, key TEXT NOT NULL,
  name TEXT NOT NULL, day INTEGER NOT NULL, sum INTEGER NOT NULL
);
CREATE INDEX IF NOT EXISTS series_by_node ON series (node, name, monitor, key);
CREATE INDEX IF NOT EXISTS series_by_name ON series (name);
CREATE TABLE IF NOT EXISTS sample_batches (id INTEGER PRIMARY KEY, sum INTEGER NOT NULL, data BLOB NOT NULL);
CREATE TABLE IF NOT EXISTS sample_blocks (
  id INTEGER PRIMARY KEY, summary INTEGER NOT NULL, ready INTEGER NOT NULL, first INTEGER NOT NULL, last INTEGER NOT NULL,
  through INTEGER NOT NULL, bytes INTEGER NOT NULL, sum INTEGER NOT NULL
);
CREATE TABLE IF NOT EXISTS sample_chunks (
  id INTEGER PRIMARY KEY, -- block << 32 | series
  sum INTEGER NOT NULL, data BLOB NOT NULL
);`

// hasNodeLabel is true for every series with its own label node or exported_node.
const hasNodeLabel = `(instr(key, 'node="') > 0)`

// nodeLabelSchema indexes only those series. The condition is also the first column, so that
// the planner prefers this index to series_by_name.
const nodeLabelSchema = "CREATE INDEX IF NOT EXISTS series_with_node_label ON series (" + hasNodeLabel + ", name) WHERE " + hasNodeLabel + " = 1;"

// verdictName is that of the series from which availability is worked out.
const verdictName = "monitor_up"

// verdictSchema finds those series of one monitor. It leaves out all others, which are far more.
const verdictSchema = "CREATE INDEX IF NOT EXISTS verdicts_by_monitor ON series (name, monitor) WHERE name = '" + verdictName + "';"

// WriteSamples applies a change to the stored metrics.
func (tx *Tx) WriteSamples(c *samples.Change) error {
	tx.wroteSamples = true
	tx.editedSeries = tx.editedSeries || len(c.DropSeries) > 0
	t := sampleTx{tx.c}
	edited, err := t.putAllSeries(c.Series)
	if err != nil {
		return err
	}
	tx.editedSeries = tx.editedSeries || edited
	return t.apply(c)
}

type sampleTx struct{ c *litedb.Conn }

func chunkID(block, series uint32) int64 { return int64(block)<<32 | int64(series) }

// blobSum is signed, so that SQLite stores it in four bytes.
func blobSum(id int64, data []byte) int64 {
	return int64(int32(crc32.Update(crc32.Checksum(binary.LittleEndian.AppendUint64(nil, uint64(id)), castagnoli), castagnoli, data)))
}

func seriesSum(s *samples.Series) int64 {
	b := binary.AppendVarint(make([]byte, 0, 128), s.Day)
	for _, text := range [...]string{string(s.Node), s.Monitor, s.Type, s.Metric, s.Key, s.Name} {
		b = append(append(b, text...), 0)
	}
	return blobSum(int64(s.ID), b)
}

func sampleBlockSum(b *samples.Block) int64 {
	return blobSum(int64(b.ID), fmt.Append(nil, b.Summary, b.Ready, b.First, b.Last, b.Through, b.Bytes))
}

func sqlBool(v bool) int {
	if v {
		return 1
	}
	return 0
}

// putAllSeries reports whether any of the series may have been stored before.
func (t sampleTx) putAllSeries(list []samples.Series) (edited bool, _ error) {
	if len(list) == 0 {
		return false, nil
	}
	var highest int64
	_, err := t.c.One(context.Background(), func(r litedb.Row) error {
		highest = r.Int(0)
		return nil
	}, "SELECT max(id) FROM series")
	for i := 0; err == nil && i < len(list); i++ {
		s := &list[i]
		row := []any{int64(s.ID), string(s.Node), s.Monitor, s.Type, s.Metric, s.Key, s.Name, s.Day, seriesSum(s)}
		if int64(s.ID) <= highest {
			edited = true
			err = t.replaceSeries(row)
			continue
		}
		highest = int64(s.ID)
		// A failure ends the whole transaction, so OR FAIL saves the journal of each statement.
		_, err = t.c.Exec("INSERT OR FAIL INTO series VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)", row...)
	}
	return edited, err
}

// replaceSeries leaves the indexes alone if only the day changes, as it does for every series once a day.
func (t sampleTx) replaceSeries(row []any) error {
	const values = " INTO series VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)"
	changed, err := t.c.Exec("INSERT"+values+" ON CONFLICT (id) DO UPDATE SET day = ?8, sum = ?9 WHERE node = ?2 AND monitor = ?3 AND key = ?6", row...)
	if err == nil && changed == 0 {
		_, err = t.c.Exec("REPLACE"+values, row...)
	}
	return err
}

func (t sampleTx) apply(c *samples.Change) error {
	if err := t.putBlob("sample_batches", int64(c.Batch.Number), c.Batch.Data); err != nil {
		return err
	}
	if b := &c.Block; b.ID != 0 {
		if _, err := t.c.Exec("INSERT OR REPLACE INTO sample_blocks VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
			int64(b.ID), sqlBool(b.Summary), sqlBool(b.Ready), b.First, b.Last, b.Through, b.Bytes, sampleBlockSum(b)); err != nil {
			return err
		}
	}
	for _, chunk := range c.Chunks {
		if err := t.putBlob("sample_chunks", chunkID(chunk.Block, chunk.Series), chunk.Data); err != nil {
			return err
		}
	}
	return t.drop(c)
}

func (t sampleTx) putBlob(table string, id int64, data []byte) error {
	if len(data) == 0 {
		return nil
	}
	_, err := t.c.Exec("INSERT OR REPLACE INTO "+table+" VALUES (?, ?, ?)", id, blobSum(id, data), data)
	return err
}

func (t sampleTx) drop(c *samples.Change) error {
	for _, id := range c.DropSeries {
		if _, err := t.c.Exec("DELETE FROM series WHERE id = ? AND day < ?", int64(id), c.DropBefore); err != nil {
			return err
		}
	}
	if c.DropBatches > 0 {
		if _, err := t.dropBlobs("sample_batches", 0, int64(c.DropBatches)); err != nil {
			return err
		}
	}
	if c.DropBlock == 0 {
		return nil
	}
	more, err := t.dropBlobs("sample_chunks", chunkID(c.DropBlock, 0), chunkID(c.DropBlock, 1<<32-1))
	if err == nil && !more {
		_, err = t.c.Exec("DELETE FROM sample_blocks WHERE id = ?", int64(c.DropBlock))
	}
	return err
}

// dropBlobs deletes the first rows of a range, within the limits of one change.
func (t sampleTx) dropBlobs(table string, first, last int64) (more bool, err error) {
	var rows, bytes int64
	err = t.c.Query(context.Background(), func(r litedb.Row) error {
		more = rows == samples.MaxRows || bytes >= samples.MaxBytes
		if more {
			last = r.Int(0) - 1
			return litedb.ErrStop
		}
		rows, bytes = rows+1, bytes+r.Int(1)
		return nil
	}, "SELECT id, length(data) FROM "+table+" WHERE id BETWEEN ? AND ? ORDER BY id", first, last)
	if err == nil {
		_, err = t.c.Exec("DELETE FROM "+table+" WHERE id BETWEEN ? AND ?", first, last)
	}
	return more, err
}
