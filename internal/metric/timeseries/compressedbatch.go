package timeseries

import (
	"encoding/binary"
	"sync"

	"github.com/klauspost/compress/zstd"
)

const (
	// compressedMark begins a compressed batch. A plain one begins with the ID of a series, which is never 0.
	compressedMark = 0
	// leastCompressed is the number of samples below which compression saves less than a disk can notice.
	leastCompressed = 200
	// maxExpanded bounds the memory for one batch. It is several times what a leader puts into one.
	maxExpanded = 16 << 20
)

var (
	batchCompressor = sync.OnceValue(func() *zstd.Encoder {
		z, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), // the options are valid
			zstd.WithWindowSize(256<<10), zstd.WithEncoderCRC(false), zstd.WithLowerEncoderMem(true))
		return z
	})
	batchDecompressor = sync.OnceValue(func() *zstd.Decoder {
		z, _ := zstd.NewReader(nil, zstd.WithDecoderMaxMemory(maxExpanded)) // likewise
		return z
	})
)

// CompressBatch is [EncodeBatch] from cluster version 7. It writes the number of samples, then their series, their
// times and their values, each as a column, and compresses that. The first two columns of a scrape are runs of one byte.
func CompressBatch(list []Sample) []byte {
	if len(list) < leastCompressed {
		return EncodeBatch(list)
	}
	columns := binary.AppendVarint(make([]byte, 0, 8*len(list)), int64(len(list)))
	var last Sample
	for _, s := range list {
		columns = binary.AppendVarint(columns, int64(s.Series)-int64(last.Series))
		last.Series = s.Series
	}
	for _, s := range list {
		columns = binary.AppendVarint(columns, s.T-last.T)
		last.T = s.T
	}
	for _, s := range list {
		columns, _ = appendValue(columns, s.V, 0)
	}
	return batchCompressor().EncodeAll(columns, append(make([]byte, 0, 3*len(list)), compressedMark))
}

func decodeCompressed(list []Sample, frame []byte) ([]Sample, error) {
	columns, err := batchDecompressor().DecodeAll(frame, nil)
	d := decoder{rest: columns}
	count := d.varint()
	if err != nil || count < 0 || count > int64(len(d.rest)/3) { // a sample has a byte in each column
		return list, errMalformed
	}
	all := append(list, make([]Sample, count)...) //nolint:gocritic // list is returned after an error
	added := all[len(list):]
	var last Sample
	for i := range added {
		last.Series += uint32(d.varint())
		added[i].Series = last.Series
	}
	for i := range added {
		last.T += d.varint()
		added[i].T = last.T
	}
	for i := range added {
		added[i].V, _ = d.value(0)
	}
	if d.err != nil || len(d.rest) > 0 {
		return list, errMalformed
	}
	return all, nil
}
