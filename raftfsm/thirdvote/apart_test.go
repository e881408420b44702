package thirdvote

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

// divided is a register that can fall apart.
type divided struct {
	*registertest.Client
	why atomic.Pointer[futago.Error]
}

func (d *divided) Apart() error {
	if err := d.why.Load(); err != nil {
		return err
	}
	return nil
}

// While the managers are apart nothing passes between them, whoever asks.
func TestTransport_Apart(t *testing.T) {
	reg := &divided{Client: registertest.New().Client()}
	v := newVoter(Config{Self: futago.MemberA, Register: reg, HeartbeatTimeout: heartbeat, Peer: peerFunc(nil)}, memory{Admitted: true})
	defer func() { _ = v.Close() }()
	addrA, inner := raft.NewInmemTransportWithTimeout("", time.Second)
	addrB, b := raft.NewInmemTransportWithTimeout("", time.Second)
	inner.Connect(addrB, b)
	b.Connect(addrA, inner)
	beats := &heartbeats{InmemTransport: inner}
	a, err := v.Transport(beats)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = a.Close() }()
	done := make(chan struct{})
	defer close(done)
	for _, c := range []<-chan raft.RPC{a.Consumer(), b.Consumer()} {
		go func() {
			for {
				select {
				case rpc := <-c:
					switch rpc.Command.(type) {
					case *raft.AppendEntriesRequest:
						rpc.Respond(&raft.AppendEntriesResponse{}, nil)
					case *raft.RequestVoteRequest:
						rpc.Respond(&raft.RequestVoteResponse{}, nil)
					case *raft.RequestPreVoteRequest:
						rpc.Respond(&raft.RequestPreVoteResponse{}, nil)
					case *raft.InstallSnapshotRequest:
						rpc.Respond(&raft.InstallSnapshotResponse{}, nil)
					case *raft.TimeoutNowRequest:
						rpc.Respond(&raft.TimeoutNowResponse{}, nil)
					}
				case <-done:
					return
				}
			}
		}()
	}
	type both interface {
		raft.Transport
		raft.WithPreVote
	}
	requests := map[string]func(from both, to raft.ServerAddress) error{
		"append": func(f both, to raft.ServerAddress) error {
			return f.AppendEntries("x", to, &raft.AppendEntriesRequest{Term: 1}, &raft.AppendEntriesResponse{})
		},
		"vote": func(f both, to raft.ServerAddress) error {
			return f.RequestVote("x", to, &raft.RequestVoteRequest{Term: 1}, &raft.RequestVoteResponse{})
		},
		"pre-vote": func(f both, to raft.ServerAddress) error {
			return f.RequestPreVote("x", to, &raft.RequestPreVoteRequest{Term: 1}, &raft.RequestPreVoteResponse{})
		},
		"snapshot": func(f both, to raft.ServerAddress) error {
			return f.InstallSnapshot("x", to, &raft.InstallSnapshotRequest{Term: 1}, &raft.InstallSnapshotResponse{}, strings.NewReader("data"))
		},
	}
	why := futago.Errorf(futago.CodeUnavailable, "not met")
	for name, request := range requests {
		for from, send := range map[string]func() error{
			"a": func() error { return request(a, addrB) },
			"b": func() error { return request(b, addrA) },
		} {
			reg.why.Store(nil)
			if err := send(); err != nil {
				t.Errorf("%s from %s: %v", name, from, err)
			}
			reg.why.Store(why)
			if err := send(); err == nil || !strings.Contains(err.Error(), "not met") {
				t.Errorf("%s from %s while apart: %v", name, from, err)
			}
		}
	}
	if err := b.TimeoutNow("a", addrA, &raft.TimeoutNowRequest{}, &raft.TimeoutNowResponse{}); err != nil {
		t.Errorf("a controller's hint is not heeded: %v", err)
	}
	heard := 0
	a.SetHeartbeatHandler(func(raft.RPC) { heard++ })
	for _, c := range []struct {
		why  *futago.Error
		want int
	}{{why, 0}, {nil, 1}} {
		reg.why.Store(c.why)
		beats.handler(raft.RPC{Command: &raft.AppendEntriesRequest{}, RespChan: make(chan raft.RPCResponse, 1)})
		if heard != c.want {
			t.Errorf("%d heartbeats heard, apart: %v", heard, c.why)
		}
	}
	reg.why.Store(why)
	if _, err := v.Greet(t.Context(), Greeting{From: futago.MemberB}); !errors.Is(err, why) {
		t.Errorf("greeted: %v", err)
	}
	if _, err := v.greetings.do(t.Context()); !errors.Is(err, why) {
		t.Errorf("greets: %v", err)
	}
}

// heartbeats is a transport on which they come apart from the rest.
type heartbeats struct {
	*raft.InmemTransport
	handler func(raft.RPC)
}

func (h *heartbeats) SetHeartbeatHandler(f func(raft.RPC)) { h.handler = f }

type peerFunc func(Greeting) (Greeting, error)

func (f peerFunc) Exchange(_ context.Context, q Greeting) (Greeting, error) { return f(q) }

// A manager whose history was given up stops, and does not start again.
func TestVoter_HistoryGivenUp(t *testing.T) {
	id := register.NewIdentity()
	reg := &divided{Client: registertest.New().Client()}
	if _, err := Create(t.Context(), reg, futago.MemberA, id); err != nil {
		t.Fatal(err)
	}
	cfg := Config{Self: futago.MemberA, Identity: id, Register: reg, File: filepath.Join(t.TempDir(), "f"), HeartbeatTimeout: heartbeat}
	v, err := Open(t.Context(), cfg, raft.NewInmemStore())
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- v.Run(t.Context()) }()
	reg.why.Store(futago.Errorf(futago.CodeConflict, "given up"))
	if err := <-ended; futago.CodeOf(err) != futago.CodeConflict {
		t.Errorf("it ends with %v", err)
	}
	if err := v.Close(); err != nil {
		t.Error(err)
	}
	if _, err := Open(t.Context(), cfg, raft.NewInmemStore()); futago.CodeOf(err) != futago.CodeConflict {
		t.Errorf("it starts again: %v", err)
	}
}
