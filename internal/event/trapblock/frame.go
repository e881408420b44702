package trapblock

import (
	"encoding/binary"
	"errors"
	"sync"

	"github.com/klauspost/compress/zstd"
)

// A batch gets a frame within these limits. Fewer traps do not compress, and more would make
// the reading of one event slow.
const (
	MinFramed = 48
	MaxCopies = 4096
	MaxBytes  = 1 << 20
)

// maxExpanded bounds what a damaged frame can make a reader allocate.
const maxExpanded = 64 << 20

// ErrFrame is for a frame that cannot be read.
var ErrFrame = errors.New("invalid frame")

// Batch is what a batch of traps has in addition from cluster version 3 on.
type Batch struct {
	Claims []Claim // one for each body
	Frame  []byte  // the traps whose claims are Framed, if any
}

// Chunk stores the events of one batch beside its frame.
type Chunk[Row any] interface {
	// Add adds the next event, whose trap is the frame's part with that number.
	Add(row *Row, part int, recipe Recipe) error
}

// Neither can fail with these options.
var (
	compressor = sync.OnceValue(func() *zstd.Encoder {
		z, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(2),
			zstd.WithWindowSize(256<<10), zstd.WithEncoderCRC(false), zstd.WithLowerEncoderMem(true))
		return z
	})
	decompressor = sync.OnceValue(func() *zstd.Decoder {
		z, _ := zstd.NewReader(nil, zstd.WithDecoderMaxMemory(maxExpanded))
		return z
	})
	scratch = sync.Pool{New: func() any { return new([]byte) }}
)

// AppendFrame appends parts as one zstd frame: their number, their lengths and their bytes.
func AppendFrame(dst []byte, parts [][]byte) []byte {
	buffer, _ := scratch.Get().(*[]byte)
	defer scratch.Put(buffer)
	b := binary.AppendUvarint((*buffer)[:0], uint64(len(parts)))
	for _, p := range parts {
		b = binary.AppendUvarint(b, uint64(len(p)))
	}
	for _, p := range parts {
		b = append(b, p...)
	}
	*buffer = b
	return compressor().EncodeAll(b, dst)
}

// Expand decompresses any zstd frame into dst.
func Expand(dst, frame []byte) ([]byte, error) { return decompressor().DecodeAll(frame, dst[:0]) }

// Frame holds the parts of a frame until it reads the next.
type Frame struct {
	Parts [][]byte
	bytes []byte
}

// Detach leaves the bytes of the parts to the caller: the next Read does not overwrite them.
func (f *Frame) Detach() { f.bytes = nil }

// Read is the inverse of [AppendFrame].
func (f *Frame) Read(frame []byte) (err error) {
	if f.bytes, err = Expand(f.bytes, frame); err != nil {
		return errors.Join(ErrFrame, err)
	}
	count, n := binary.Uvarint(f.bytes)
	if n <= 0 || count > MaxCopies {
		return ErrFrame
	}
	lengths, rest := f.bytes[n:], f.bytes[n:]
	for range count {
		_, n = binary.Uvarint(rest)
		if n <= 0 {
			return ErrFrame
		}
		rest = rest[n:]
	}
	f.Parts = f.Parts[:0]
	for range count {
		length, n := binary.Uvarint(lengths)
		if length > uint64(len(rest)) {
			return ErrFrame
		}
		f.Parts, lengths, rest = append(f.Parts, rest[:length:length]), lengths[n:], rest[length:]
	}
	if len(rest) > 0 {
		return ErrFrame
	}
	return nil
}
