package raftfsm

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote"
	"github.com/futago/futago/raftfsm/thirdvote/isolation"
	"github.com/futago/futago/raftfsm/thirdvote/register"
)

// VoteConfig is the register kind of third vote.
type VoteConfig struct {
	Register register.Register
	// Place is where Register is, and Places lets it move; see [thirdvote.Config].
	Place  thirdvote.Place
	Places thirdvote.Places
	// OnEvent is told what happens around the third vote; it returns at once.
	OnEvent func(thirdvote.Event)
	// NetworkFaulty is that of [thirdvote.Config].
	NetworkFaulty func(context.Context) bool
	// PeerDiskFaulty is that of [thirdvote.Config].
	PeerDiskFaulty func() bool
}

// newVoter reads the register and wraps the transport, before Raft starts.
func (n *Node) newVoter(ctx context.Context, inner closableTransport) (closableTransport, error) {
	v, err := thirdvote.Open(ctx, thirdvote.Config{
		Self: n.member, Identity: register.Identity(n.cfg.Dir.Node().Identity()), Register: n.cfg.Vote.Register,
		Place: n.cfg.Vote.Place, Places: n.cfg.Vote.Places, Peer: greeter{n}, File: n.cfg.Dir.Path(voteFile),
		HeartbeatTimeout: n.timing.Heartbeat, Logger: n.cfg.Logger, OnEvent: n.cfg.Vote.OnEvent,
		NetworkFaulty:  n.cfg.Vote.NetworkFaulty,
		PeerDiskFaulty: n.cfg.Vote.PeerDiskFaulty,
	}, n.logs)
	if err != nil {
		return nil, err
	}
	n.voter = v
	return v.Transport(inner)
}

// greeter asks the other manager over the member link.
type greeter struct{ n *Node }

func (g greeter) Exchange(ctx context.Context, q thirdvote.Greeting) (a thirdvote.Greeting, err error) {
	b, err := json.Marshal(q)
	if err != nil {
		return a, err
	}
	err = g.n.peers[g.n.member.Peer()].call(ctx, http.MethodPost, "/peer/v1/greeting", b, &a)
	return a, err
}

// greeted answers the other manager's greeting.
func (n *Node) greeted(w http.ResponseWriter, r *http.Request) {
	if n.voter == nil {
		http.Error(w, "this cluster has no register", http.StatusNotFound)
		return
	}
	var q thirdvote.Greeting
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 1<<16)).Decode(&q); err != nil {
		http.Error(w, "this is not a greeting", http.StatusBadRequest)
		return
	}
	a, err := n.voter.Greet(r.Context(), q)
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	writeJSON(w, a)
}

// copyPath is where the managers ask for each other's copy of the record.
const copyPath = "/peer/v1/copy"

// ServeCopy answers the other manager's questions for this one's copy of the record,
// whether this member has a Node or not: the copy counts as long as the process lives.
// It is called before either serves.
func ServeCopy(l *link.Link, r *isolation.Register) {
	l.Handle("POST "+copyPath, func(w http.ResponseWriter, req *http.Request) {
		var q isolation.Request
		if err := json.NewDecoder(http.MaxBytesReader(w, req.Body, 1<<16)).Decode(&q); err != nil {
			http.Error(w, "this is not a copy request", http.StatusBadRequest)
			return
		}
		a, err := r.Serve(req.Context(), q)
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		writeJSON(w, a)
	})
}

// CopyPeer asks the other manager for its copy of the record.
type CopyPeer struct{ p *peer }

// NewCopyPeer returns the way to the copy of manager m. The caller closes it.
func NewCopyPeer(l *link.Link, m futago.MemberID) CopyPeer {
	return CopyPeer{&peer{member: m, client: l.Client(m)}}
}

// Exchange implements [isolation.Peer].
func (c CopyPeer) Exchange(ctx context.Context, q isolation.Request) (a isolation.Answer, err error) {
	b, err := json.Marshal(q)
	if err != nil {
		return a, err
	}
	err = c.p.call(ctx, http.MethodPost, copyPath, b, &a)
	return a, err
}

// Close closes idle connections.
func (c CopyPeer) Close() error {
	c.p.client.CloseIdleConnections()
	return nil
}

// VoteStatus is this manager's view of the register; ok is false where the
// third vote is a manager.
func (n *Node) VoteStatus() (s thirdvote.Status, ok bool) {
	if n.voter == nil {
		return s, false
	}
	return n.voter.Status(), true
}
