package store

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// runStates are the states by their numbers in the database. Append only. The first two
// are open, see openRun.
var runStates = []futago.RunState{
	futago.RunStateOrdered, futago.RunStateGranted, futago.RunStateEnded, futago.RunStateExpired,
	futago.RunStateRefused, futago.RunStateStopped, futago.RunStateIndeterminate,
}

// Conditions on runs. Index runs_state serves the second only with a list.
const (
	openRun = "r.state IN (0, 1)"
	overRun = "r.state IN (2, 3, 4, 5, 6)"
)

// runRow is a row of table runs.
type runRow struct {
	number, batch uint64
	facility      string
	state, at     int64
	doc, output   []byte
}

// sum covers output apart, so that a list can do without it.
func (r *runRow) sum() int64 {
	b := make([]byte, 0, 64+len(r.facility)+len(r.doc))
	for _, v := range []uint64{r.number, r.batch, uint64(r.state), uint64(r.at), uint64(len(r.facility))} {
		b = binary.LittleEndian.AppendUint64(b, v)
	}
	b = append(append(b, r.facility...), r.doc...)
	return twoSums(crc32.Checksum(b, castagnoli), r.output)
}

func batchSum(number, runs uint64, name string, doc, script []byte) int64 {
	b := binary.LittleEndian.AppendUint64(nil, number)
	b = binary.LittleEndian.AppendUint64(b, runs)
	b = append(append(append(b, name...), 0), doc...)
	return twoSums(crc32.Checksum(b, castagnoli), script)
}

func twoSums(head uint32, tail []byte) int64 {
	return int64(uint64(head)<<32 | uint64(crc32.Checksum(tail, castagnoli)))
}

// sameHead compares the sums without what stands last in a row.
func sameHead(a, b int64) bool { return a>>32 == b>>32 }

// rowOfRun splits a run into its columns.
func rowOfRun(r *futago.Run, batch uint64) (row runRow, err error) {
	row = runRow{number: r.ID, batch: batch, facility: string(r.Facility)}
	switch r.State {
	case futago.RunStateOrdered:
		row.at = r.Batch.StartBefore.UnixNano()
	case futago.RunStateGranted:
		row.at = r.GrantedAt.UnixNano()
	default:
		row.at = r.EndedAt.UnixNano()
	}
	i := slices.Index(runStates, r.State)
	if i < 0 {
		return row, fmt.Errorf("run %s has state %q", r.Name, r.State)
	}
	row.state = int64(i)
	rec := r.RunRecord
	row.output = []byte{}
	var tails [2][2][]byte
	for i, res := range []**futago.RunResult{&rec.Result, &rec.Evidence} {
		if *res != nil {
			bare := **res
			tails[i] = [2][]byte{bare.Stdout.Tail, bare.Stderr.Tail}
			bare.Stdout.Tail, bare.Stderr.Tail = nil, nil
			*res = &bare
		}
	}
	for _, of := range tails {
		for _, t := range of {
			row.output = append(binary.AppendUvarint(row.output, uint64(len(t))), t...)
		}
	}
	if len(row.output) == len(tails)*2 {
		row.output = row.output[:0] // nothing was written
	}
	row.doc, err = json.Marshal(rec)
	return row, err
}

// setOutput is the inverse of what rowOfRun does with output.
func setOutput(r *futago.Run, output []byte) bool {
	if len(output) == 0 {
		return true
	}
	for _, res := range []*futago.RunResult{r.Result, r.Evidence} {
		for i := range 2 {
			n, k := binary.Uvarint(output)
			if k <= 0 || n > uint64(len(output)-k) || n > 0 && res == nil {
				return false
			}
			tail := output[k : k+int(n)]
			output = output[k+int(n):]
			switch {
			case n == 0:
			case i == 0:
				res.Stdout.Tail = tail
			default:
				res.Stderr.Tail = tail
			}
		}
	}
	return len(output) == 0
}

// Columns of a run with its batch, in the order that parseRun expects.
const (
	runColumns  = "r.number, r.batch, r.facility, r.state, r.at, r.doc, r.sum, b.runs, b.name, b.doc, b.sum"
	wholeRun    = runColumns + ", r.output, b.script"
	runsBatched = " FROM runs r JOIN run_batches b ON b.number = r.batch AND r.number BETWEEN b.number AND b.number + b.runs - 1 "
)

// parseRun reads and verifies a row of runColumns or wholeRun.
func parseRun(path string, c litedb.Row) (r futago.Run, err error) {
	row := runRow{number: uint64(c.Int(0)), batch: uint64(c.Int(1)), facility: c.Text(2), state: c.Int(3), at: c.Int(4), doc: c.Bytes(5)}
	name, doc := c.Text(8), c.Bytes(9)
	damaged := func(err error) (futago.Run, error) {
		return r, litedb.Corrupt(path, "run %s:%s in %s is damaged", name, row.facility, path).Wrap(err)
	}
	whole := len(c) > 11
	var script []byte
	if whole {
		row.output, script = c.Bytes(11), c.Bytes(12)
	}
	ours, its := row.sum(), batchSum(row.batch, uint64(c.Int(7)), name, doc, script)
	if !sameHead(ours, c.Int(6)) || !sameHead(its, c.Int(10)) || whole && (ours != c.Int(6) || its != c.Int(10)) ||
		row.state < 0 || row.state >= int64(len(runStates)) {
		return damaged(nil)
	}
	if err := json.Unmarshal(doc, &r.Batch); err != nil {
		return damaged(err)
	}
	if err := json.Unmarshal(row.doc, &r.RunRecord); err != nil {
		return damaged(err)
	}
	r.ID, r.Facility, r.State = row.number, futago.FacilityID(row.facility), runStates[row.state]
	r.Name = r.Batch.RunName(r.Facility)
	r.Batch.Order.Script, r.Batch.First = string(script), row.batch
	if !setOutput(&r, row.output) {
		return damaged(nil)
	}
	return r, nil
}

// digestRuns reads all batches and runs, each by itself: a join would pass over a row
// whose other half is missing.
func digestRuns(ctx context.Context, c *litedb.Conn, d *digester) error {
	d.section("runs")
	err := c.Query(ctx, func(r litedb.Row) error {
		number, runs, name, doc, script := uint64(r.Int(0)), uint64(r.Int(1)), r.Text(2), r.Bytes(3), r.Bytes(5)
		if batchSum(number, runs, name, doc, script) != r.Int(4) {
			return litedb.Corrupt(c.Path(), "batch %q of runs in %s fails its checksum", name, c.Path())
		}
		d.num(number, runs)
		d.bytes(doc)
		d.bytes(script)
		return nil
	}, "SELECT number, runs, name, doc, sum, script FROM run_batches ORDER BY number")
	if err != nil {
		return err
	}
	return c.Query(ctx, func(r litedb.Row) error {
		row := runRow{
			number: uint64(r.Int(0)), batch: uint64(r.Int(1)), facility: r.Text(2), state: r.Int(3), at: r.Int(4), doc: r.Bytes(5), output: r.Bytes(7),
		}
		if row.sum() != r.Int(6) {
			return litedb.Corrupt(c.Path(), "run %d in %s fails its checksum", row.number, c.Path())
		}
		d.num(row.number, row.batch, uint64(row.state), uint64(row.at))
		d.bytes([]byte(row.facility))
		d.bytes(row.doc)
		d.bytes(row.output)
		return nil
	}, "SELECT number, batch, facility, state, at, doc, sum, output FROM runs ORDER BY number")
}
