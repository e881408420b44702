package raftfsm

import (
	"io"
	"log/slog"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// deafLayer reaches a member that reads everything and never answers.
type deafLayer struct {
	raft.StreamLayer
	closed chan struct{}
}

func (l deafLayer) Accept() (net.Conn, error) { <-l.closed; return nil, net.ErrClosed }
func (l deafLayer) Close() error              { close(l.closed); return nil }

func (deafLayer) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) {
	near, far := net.Pipe()
	go func() { _, _ = io.Copy(io.Discard, far) }()
	return near, nil
}

func TestAppendTimeoutFollowsSize(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWire(deafLayer{closed: make(chan struct{})}, DefaultTiming(), newRaftLogger(slog.New(slog.DiscardHandler)))
		defer w.Close()
		for size, want := range map[int]time.Duration{100: time.Second, 1 << 20: time.Second, 7 << 20: 4 * time.Second} {
			start := time.Now()
			err := w.AppendEntries("b", "b", &raft.AppendEntriesRequest{Entries: []*raft.Log{{Data: make([]byte, size)}}}, new(raft.AppendEntriesResponse))
			if got := time.Since(start); err == nil || got != want {
				t.Errorf("%d bytes: %v after %s, want a timeout after %s", size, err, got, want)
			}
		}
	})
}
