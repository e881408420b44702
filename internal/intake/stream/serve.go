package stream

import (
	"bufio"
	"context"
	"encoding/json"
	"net"
	"sync"

	"github.com/futago/futago/internal/cluster/link"
)

// maxSpare bounds the memory that a stream keeps between two frames. A full batch fits.
const maxSpare = 512 << 10

// Serve answers one stream until it ends or ctx does, and closes c. accept is called in the order
// of the frames. It must keep no part of a frame, whose memory the next one reuses.
func Serve(ctx context.Context, c net.Conn, accept func(frame []byte) *Future) {
	stop := context.AfterFunc(ctx, func() { _ = c.Close() })
	defer stop()
	defer c.Close()
	answers := make(chan *Future, InFlight)
	var wg sync.WaitGroup
	wg.Go(func() {
		defer func() {
			_ = c.Close() // a failed writer ends the reader
			for range answers {
				continue // which may be about to hand one on
			}
		}()
		w := bufio.NewWriter(c)
		for f := range answers {
			res, err := f.Wait(ctx)
			b, jerr := json.Marshal(answer{Result: res, Error: link.ErrorOf(err), Claims: true})
			if jerr != nil || writeFrame(w, b) != nil {
				return
			}
			if len(answers) == 0 && w.Flush() != nil {
				return
			}
		}
	})
	r := bufio.NewReaderSize(c, 256<<10)
	var spare []byte
	for {
		b, err := readFrame(r, spare)
		if err != nil {
			break
		}
		if cap(b) <= maxSpare {
			spare = b
		}
		select {
		case answers <- accept(b):
			continue
		case <-ctx.Done():
		}
		break
	}
	close(answers)
	wg.Wait()
}
