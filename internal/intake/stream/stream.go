// Package stream carries batches of traps from a host to the leading manager over
// one connection, in order, several under way at once.
//
// Each frame is a length (4 bytes, little-endian) and an encoded log entry; each
// answer is a length and a JSON document, in the order of the frames. Order
// matters: the state machine refuses a batch whose predecessor is missing.
package stream

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"slices"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

// InFlight bounds the batches of one stream that wait for their commit.
const InFlight = 32

// maxFrame is the largest frame in bytes: a batch with one trap of the greatest
// length fits.
const maxFrame = command.MaxTrapEncoded + 1<<20

type answer struct {
	Result command.BatchResult `json:"result"`
	Error  *link.Error         `json:"error,omitempty"`
	// Claims is always true. A controller of 0.8.0 sends claims only after it has read that.
	Claims bool `json:"claims,omitempty"`
}

// Future is a batch under way. Wait may be called once.
type Future struct {
	done chan struct{}
	res  command.BatchResult
	err  error
}

// NewFuture returns a Future that Complete ends.
func NewFuture() *Future { return &Future{done: make(chan struct{})} }

// Failed is a batch that was not sent.
func Failed(err error) *Future {
	f := NewFuture()
	f.Complete(command.BatchResult{}, err)
	return f
}

// Wait returns the outcome. When ctx ends first it is CodeUnknown.
func (f *Future) Wait(ctx context.Context) (command.BatchResult, error) {
	select {
	case <-f.done:
		return f.res, f.err
	case <-ctx.Done():
		return command.BatchResult{}, unknown(ctx.Err())
	}
}

// Complete sets the outcome, once.
func (f *Future) Complete(res command.BatchResult, err error) {
	f.res, f.err = res, err
	close(f.done)
}

func unknown(err error) error {
	return futago.Errorf(futago.CodeUnknown, "outcome unknown").Wrap(err)
}

func writeFrame(w io.Writer, b []byte) error {
	var h [4]byte
	binary.LittleEndian.PutUint32(h[:], uint32(len(b)))
	if _, err := w.Write(h[:]); err != nil {
		return err
	}
	_, err := w.Write(b)
	return err
}

// readFrame overwrites spare if the frame fits.
func readFrame(r io.Reader, spare []byte) ([]byte, error) {
	var h [4]byte
	if _, err := io.ReadFull(r, h[:]); err != nil {
		return nil, err
	}
	size := binary.LittleEndian.Uint32(h[:])
	if size > maxFrame {
		return nil, fmt.Errorf("trap frame of %d bytes is longer than %d", size, maxFrame)
	}
	b := slices.Grow(spare[:0], int(size))[:size]
	_, err := io.ReadFull(r, b)
	return b, err
}
