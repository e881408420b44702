package thirdvote

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

// link is what lies between the managers.
type link struct {
	mu sync.Mutex
	s  linkState
}

type linkState struct {
	cut      bool   // nothing passes, and there is no answer
	refuse   bool   // nothing passes, and there is an error at once
	noGreets bool   // greetings fail
	maxIndex uint64 // entries above do not pass, 0 for no limit
}

func (l *link) set(s linkState) { l.mu.Lock(); defer l.mu.Unlock(); l.s = s }
func (l *link) get() linkState  { l.mu.Lock(); defer l.mu.Unlock(); return l.s }

var errCut = errors.New("cut by the test")

// pass waits or fails as the state of the link says.
func (l *link) pass() error {
	s := l.get()
	if s.refuse {
		return errCut
	}
	if !s.cut {
		return nil
	}
	for end := time.Now().Add(2 * heartbeat); time.Now().Before(end) && l.get().cut; time.Sleep(time.Millisecond) {
		continue
	}
	return errCut
}

type cuttable struct {
	*raft.NetworkTransport
	l    *link
	from futago.MemberID
}

func (c *cuttable) AppendEntries(id raft.ServerID, a raft.ServerAddress, q *raft.AppendEntriesRequest, p *raft.AppendEntriesResponse) error {
	if err := c.l.pass(); err != nil {
		return err
	}
	if m := c.l.get().maxIndex; m > 0 && len(q.Entries) > 0 && q.Entries[len(q.Entries)-1].Index > m {
		return errCut
	}
	if err := c.NetworkTransport.AppendEntries(id, a, q, p); err != nil {
		return err
	}
	return c.l.pass()
}

func (c *cuttable) RequestVote(id raft.ServerID, a raft.ServerAddress, q *raft.RequestVoteRequest, p *raft.RequestVoteResponse) error {
	if err := c.l.pass(); err != nil {
		return err
	}
	return c.NetworkTransport.RequestVote(id, a, q, p)
}

func (c *cuttable) RequestPreVote(id raft.ServerID, a raft.ServerAddress, q *raft.RequestPreVoteRequest, p *raft.RequestPreVoteResponse) error {
	if err := c.l.pass(); err != nil {
		return err
	}
	return c.NetworkTransport.RequestPreVote(id, a, q, p)
}

func (c *cuttable) InstallSnapshot(id raft.ServerID, a raft.ServerAddress, q *raft.InstallSnapshotRequest, p *raft.InstallSnapshotResponse, r io.Reader) error {
	if err := c.l.pass(); err != nil {
		return err
	}
	return c.NetworkTransport.InstallSnapshot(id, a, q, p, r)
}

// peerOf is the way of a node's greetings to the other one.
type peerOf struct{ n *node }

func (p peerOf) Exchange(ctx context.Context, q Greeting) (Greeting, error) {
	if f := p.n.greet.Load(); f != nil {
		(*f)()
	}
	s := p.n.c.link.get()
	if s.cut || s.refuse || s.noGreets {
		return Greeting{}, errCut
	}
	o := p.n.peer()
	o.mu.Lock()
	v, up := o.voter, o.up
	o.mu.Unlock()
	if !up {
		return Greeting{}, errCut
	}
	return v.Greet(ctx, q)
}
