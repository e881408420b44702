package raftfsm

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/futago/futago/store"
)

// streamFunc is [store.Store.Stream].
type streamFunc func(context.Context, func(store.Image) (io.Writer, error)) error

// streamStall is how long a receiver may accept nothing. The WAL grows meanwhile.
const streamStall = 30 * time.Second

var errStreamStalled = errors.New("the receiver of the snapshot stopped reading")

// liveCopy streams the live database and its SHA-256 from one read transaction, with no
// copy on disk. The transaction starts when the size or the first byte is requested,
// because the library also opens snapshots for a register, which never reads them. Pages
// are read only as fast as the connection accepts them.
type liveCopy struct {
	store *snapshotStore
	pipe  *io.PipeReader // nil before the start
	done  sync.WaitGroup
	bytes int64
	err   error
	read  bool
}

func (c *liveCopy) size() (int64, error) {
	if c.pipe != nil {
		return c.bytes, c.err
	}
	var w *io.PipeWriter
	c.pipe, w = io.Pipe()
	started := make(chan error, 2)
	c.done.Go(func() {
		sum := sha256.New()
		err := c.store.stream(context.Background(), func(m store.Image) (io.Writer, error) {
			c.bytes = m.Bytes + sha256.Size
			started <- nil
			return io.MultiWriter(sum, stallWriter{w}), nil
		})
		started <- err
		if err == nil {
			_, err = w.Write(sum.Sum(nil))
		}
		w.CloseWithError(err)
	})
	c.err = <-started
	return c.bytes, c.err
}

func (c *liveCopy) Read(p []byte) (int, error) {
	if _, err := c.size(); err != nil {
		return 0, err
	}
	if !c.read {
		c.read = true
		c.store.copies.Add(1)
	}
	return c.pipe.Read(p)
}

// Close ends the read transaction.
func (c *liveCopy) Close() error {
	if c.pipe == nil {
		return nil
	}
	defer c.done.Wait()
	return c.pipe.Close()
}

type stallWriter struct{ w *io.PipeWriter }

func (s stallWriter) Write(p []byte) (int, error) {
	defer time.AfterFunc(streamStall, func() { s.w.CloseWithError(errStreamStalled) }).Stop()
	return s.w.Write(p)
}
