package history

import (
	"encoding/binary"
	"math"
	"slices"
	"time"

	"github.com/klauspost/compress/s2"

	"github.com/futago/futago/internal/monitoring"
)

// backlog keeps waiting samples compressed, oldest first. The leader's checks cannot wait while
// many series are created, because that would delay their alerts.
type backlog struct {
	blocks [][]byte
	bytes  int
}

func (q *backlog) full() bool { return int64(q.bytes) >= maxSetBytes()/2 }

func stringFields(s *monitoring.Sample) [6]*string {
	return [...]*string{&s.Monitor, &s.Type, (*string)(&s.Node), &s.Metric, &s.Unit, &s.Key}
}

// insert adds samples before the block at an index.
func (q *backlog) insert(index int, list []monitoring.Sample) {
	var b []byte
	for part := range slices.Chunk(list, batchSamples) {
		b = b[:0]
		for i := range part {
			b = binary.BigEndian.AppendUint64(b, math.Float64bits(part[i].Value.Value))
			b = binary.AppendVarint(b, part[i].At.UnixMilli())
			for _, text := range stringFields(&part[i]) {
				b = append(binary.AppendVarint(b, int64(len(*text))), *text...)
			}
		}
		block := slices.Clone(s2.Encode(nil, b))
		q.blocks, q.bytes, index = slices.Insert(q.blocks, index, block), q.bytes+len(block), index+1
	}
}

// take removes the oldest block.
func (q *backlog) take() []monitoring.Sample {
	b, _ := s2.Decode(nil, q.blocks[0]) // insert encoded it
	q.bytes -= len(q.blocks[0])
	q.blocks = slices.Delete(q.blocks, 0, 1)
	list := make([]monitoring.Sample, 0, batchSamples)
	for s := (monitoring.Sample{}); len(b) > 0; list = append(list, s) {
		ms, n := binary.Varint(b[8:])
		s.Value.Value, s.At, b = math.Float64frombits(binary.BigEndian.Uint64(b)), time.UnixMilli(ms), b[8+n:]
		for _, text := range stringFields(&s) {
			size, n := binary.Varint(b)
			b = b[n:]
			if *text != string(b[:size]) { // neighbours share most strings
				*text = string(b[:size])
			}
			b = b[size:]
		}
	}
	return list
}
