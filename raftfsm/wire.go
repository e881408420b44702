package raftfsm

import (
	"errors"
	"io"
	"net"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/raft"
)

// wire is the library's transport over the member link, with two things mended: a
// snapshot goes out with its size, and a request does not fail because the member at
// its end has restarted.
type wire struct {
	*raft.NetworkTransport
	dials *dials
}

// connections is how many the transport keeps to each member.
const connections = 4

func newWire(layer raft.StreamLayer, timing Timing, log *raftLogger) wire {
	d := &dials{StreamLayer: layer, made: map[raft.ServerAddress]uint64{}}
	return wire{raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: d, MaxPool: connections, Timeout: timing.RPCTimeout(), Logger: log,
		// One: no pipelining. A pipeline to a stalled follower can wedge, and
		// large batches gain nothing from it.
		MaxRPCsInFlight: 1, MsgpackUseNewTimeFormat: true,
	}), d}
}

// AppendEntries implements [raft.Transport].
func (t wire) AppendEntries(id raft.ServerID, to raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	return t.again(to, func() error { return t.NetworkTransport.AppendEntries(id, to, q, a) })
}

// RequestVote implements [raft.Transport].
func (t wire) RequestVote(id raft.ServerID, to raft.ServerAddress, q *raft.RequestVoteRequest, a *raft.RequestVoteResponse) error {
	return t.again(to, func() error { return t.NetworkTransport.RequestVote(id, to, q, a) })
}

// RequestPreVote implements [raft.WithPreVote].
func (t wire) RequestPreVote(id raft.ServerID, to raft.ServerAddress, q *raft.RequestPreVoteRequest, a *raft.RequestPreVoteResponse) error {
	return t.again(to, func() error { return t.NetworkTransport.RequestPreVote(id, to, q, a) })
}

// InstallSnapshot implements [raft.Transport]. The size of a [liveCopy] is not known
// before a member is about to get it.
func (t wire) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, q *raft.InstallSnapshotRequest, a *raft.InstallSnapshotResponse, data io.Reader) error {
	if c, ok := data.(*liveCopy); ok {
		size, err := c.size()
		if err != nil {
			return err
		}
		q.Size = size
	}
	return t.NetworkTransport.InstallSnapshot(id, to, q, a, data)
}

// again makes a request once more as long as it meets a connection that was kept and
// is broken: its member has restarted since. A vote that is lost to that costs an
// election, and an append a back-off. The requests may all be made twice.
func (t wire) again(to raft.ServerAddress, request func() error) error {
	for {
		before := t.dials.to(to)
		err := request()
		broken := errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
		if !broken || t.dials.to(to) != before {
			return err
		}
	}
}

// dials counts the connections that were made, or tried, to each member.
type dials struct {
	raft.StreamLayer
	mu   sync.Mutex // guards made
	made map[raft.ServerAddress]uint64
}

// Dial implements [raft.StreamLayer].
func (d *dials) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	d.mu.Lock()
	d.made[to]++
	d.mu.Unlock()
	c, err := d.StreamLayer.Dial(to, timeout)
	if err != nil {
		return nil, err
	}
	return &scaledConn{Conn: c, timeout: timeout}, nil
}

func (d *dials) to(m raft.ServerAddress) uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.made[m]
}
