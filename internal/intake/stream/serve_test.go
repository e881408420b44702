package stream

import (
	"bytes"
	"context"
	"hash/crc32"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/raftfsm/command"
)

// Frames that share memory arrive whole, whether they are shorter or longer than the one before.
func TestServe_AnswersEachFrame(t *testing.T) {
	near, far := net.Pipe()
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() {
		Serve(t.Context(), far, func(frame []byte) *Future {
			f := NewFuture()
			f.Complete(command.BatchResult{Applied: uint64(crc32.ChecksumIEEE(frame))}, nil)
			return f
		})
	})
	c := NewClient(Options{Dial: func(context.Context) (net.Conn, error) { return near, nil }, Timeout: time.Minute})
	defer c.Close()
	for i, size := range []int{100, 7, 5000, maxSpare + 1, 100} {
		frame := bytes.Repeat([]byte{byte(i + 1)}, size)
		res, err := c.Submit(t.Context(), frame).Wait(t.Context())
		if err != nil || res.Applied != uint64(crc32.ChecksumIEEE(frame)) {
			t.Errorf("frame %d: %+v, %v", i, res, err)
		}
	}
}
