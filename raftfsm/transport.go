package raftfsm

import (
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

// appendBytes bounds one request to append, by the entries' data. The library
// bounds requests by a number of entries alone, and its time-out for them is
// fixed: a follower that missed a minute of traffic would be sent more than
// it can write in that time, over and over.
const appendBytes = 2 << 20

// closableTransport is what this package and thirdvote make.
type closableTransport interface {
	raft.Transport
	raft.WithPreVote
	raft.WithClose
}

// outbound is the Raft transport that takes note of what other members answer, the
// third vote too, and sends appends of at most limit bytes, and of one entry at least.
type outbound struct {
	closableTransport
	contacts *contacts
	limit    int
}

// AppendEntries implements [raft.Transport]. The library takes what is left in
// the request for what was sent, and sends the rest next.
func (t *outbound) AppendEntries(id raft.ServerID, to raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	q.Entries = q.Entries[:withinBytes(q.Entries, t.limit)]
	start := time.Now()
	err := t.closableTransport.AppendEntries(id, to, q, a)
	if err == nil {
		t.contacts.answered(futago.MemberID(id), start, q.Term, a.Term)
	}
	return err
}

// InstallSnapshot implements [raft.Transport].
func (t *outbound) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, q *raft.InstallSnapshotRequest, a *raft.InstallSnapshotResponse, data io.Reader) error {
	start := time.Now()
	err := t.closableTransport.InstallSnapshot(id, to, q, a, data)
	if err == nil {
		t.contacts.answered(futago.MemberID(id), start, q.Term, a.Term)
	}
	return err
}

// RequestVote implements [raft.Transport]. A vote is no proof of a leadership: who
// gives it does not hear of a leader yet.
func (t *outbound) RequestVote(id raft.ServerID, to raft.ServerAddress, q *raft.RequestVoteRequest, a *raft.RequestVoteResponse) error {
	t.contacts.asks(q.Term, q.LeadershipTransfer)
	return t.closableTransport.RequestVote(id, to, q, a)
}

// RequestPreVote implements [raft.WithPreVote].
func (t *outbound) RequestPreVote(id raft.ServerID, to raft.ServerAddress, q *raft.RequestPreVoteRequest, a *raft.RequestPreVoteResponse) error {
	t.contacts.asks(q.Term-1, false) // a pre-vote is for the next term
	return t.closableTransport.RequestPreVote(id, to, q, a)
}

// withinBytes counts how many of the entries have at most limit bytes together,
// the first one in any case.
func withinBytes(ls []*raft.Log, limit int) int {
	size := 0
	for i, l := range ls {
		if size += len(l.Data); size > limit && i > 0 {
			return i
		}
	}
	return len(ls)
}
