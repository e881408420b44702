// Package runlog records the output of a run in the order in which it was read, and packs it for the managers.
//
// A log is a gzip stream of frames. A frame begins with an unsigned varint, whose lowest bit is the stream: 0 for
// standard output. If the next bit is set, the remaining bits are that stream's offset from here on. Otherwise they
// are the number of bytes that follow.
package runlog

import (
	"bufio"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"io"

	"github.com/futago/futago/internal/futago"
)

const (
	// Whole is how much output a log keeps completely. A longer one keeps its first half of that, and at least as much of its end.
	Whole = 16 << 20
	// MaxBytes bounds a log, packed or not. A byte that is read by itself takes two.
	MaxBytes = 2*(Whole+segmentBytes) + 1<<20

	// AgentPath, followed by a run's name, is where an agent sends its log.
	AgentPath = "/agent/v1/logs/"

	maxFrame  = 64 << 10
	offsetBit = 2
	flagBits  = 2
)

var streamNames = [2]string{futago.Stdout, futago.Stderr}

var errFrame = errors.New("the log has an invalid frame")

// Line is one line of a log as the API returns it.
type Line struct {
	Part *futago.OutputPart `json:"part,omitempty"`
	// Missing says why only the end of each stream follows.
	Missing string       `json:"missing,omitempty"`
	Fact    *futago.Fact `json:"fact,omitempty"`
}

// Cut reports whether a result lacks some of its run's output.
func Cut(r *futago.RunResult) bool {
	return r != nil && r.Stdout.Size+r.Stderr.Size > uint64(len(r.Stdout.Tail)+len(r.Stderr.Tail))
}

// Needed reports whether a run's log says more than its result: further output, or the order of two streams.
func Needed(r *futago.RunResult) bool {
	bothStreams := r != nil && r.Stdout.Size > 0 && r.Stderr.Size > 0
	return bothStreams || Cut(r)
}

func appendOffset(b []byte, stream int, offset uint64) []byte {
	return binary.AppendUvarint(b, offset<<flagBits|offsetBit|uint64(stream&1))
}

func appendData(b []byte, stream int, data []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(data))<<flagBits|uint64(stream&1))
	return append(b, data...)
}

// frame is a decoded frame: data, or the stream's new offset.
type frame struct {
	stream   int
	isOffset bool
	offset   uint64
	data     []byte
}

// readFrame returns io.EOF only between frames. The data is in buffer.
func readFrame(r *bufio.Reader, buffer *[maxFrame]byte) (frame, error) {
	head, err := binary.ReadUvarint(r)
	if err != nil {
		return frame{}, err
	}
	f, value := frame{stream: int(head & 1), isOffset: head&offsetBit != 0}, head>>flagBits
	if f.isOffset {
		f.offset = value
		return f, nil
	}
	if value > maxFrame {
		return f, errFrame
	}
	f.data = buffer[:value]
	_, err = io.ReadFull(r, f.data)
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	return f, err
}

// Read visits the parts of a packed log. The data of a part is valid only during its visit.
func Read(packed io.Reader, visit func(futago.OutputPart) error) error {
	unpacked, err := gzip.NewReader(packed)
	if err != nil {
		return err
	}
	limited := &io.LimitedReader{R: unpacked, N: MaxBytes + 1}
	r, buffer := bufio.NewReader(limited), new([maxFrame]byte)
	var offsets [2]uint64
	for {
		f, err := readFrame(r, buffer)
		switch {
		case limited.N == 0:
			return errors.New("the log is too long")
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case f.isOffset:
			offsets[f.stream] = f.offset
			continue
		}
		err = visit(futago.OutputPart{Stream: streamNames[f.stream], Offset: offsets[f.stream], Data: f.data})
		if err != nil {
			return err
		}
		offsets[f.stream] += uint64(len(f.data))
	}
}
