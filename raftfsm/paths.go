package raftfsm

import (
	"io"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

// paths sends Raft's requests to a member over the network that works, where there are
// several between the hosts. When no answer has come after some time, the same request
// goes out over the next one, and the first answer counts: every request may arrive
// twice, and late. So a network that fails costs a moment, and no election.
type paths struct {
	wire
	// count is how many ways there are to a member.
	count func(m futago.MemberID) int
	// patience is how long an answer may take before the next way is tried, and that to
	// entries, which the other member flushes first.
	patience, flush time.Duration

	mu   sync.Mutex // guards best
	best map[raft.ServerAddress]int
}

func newPaths(w wire, count func(futago.MemberID) int, t Timing) *paths {
	return &paths{wire: w, count: count, patience: t.Heartbeat / 5, flush: t.Heartbeat / 2, best: map[raft.ServerAddress]int{}}
}

// pathAddress is how the library calls the way number i to a member, and pathOf the
// reverse. It keeps connections for each address.
func pathAddress(m raft.ServerAddress, i int) raft.ServerAddress {
	if i == 0 {
		return m
	}
	return m + "/" + raft.ServerAddress(strconv.Itoa(i))
}

func pathOf(a raft.ServerAddress) (m futago.MemberID, path int) {
	name, number, _ := strings.Cut(string(a), "/")
	path, _ = strconv.Atoi(number) // none is the first
	return futago.MemberID(name), path
}

func (p *paths) from(to raft.ServerAddress) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.best[to]
}

func (p *paths) prefer(to raft.ServerAddress, path int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.best[to] = path
}

// send makes a request over one way after the other, until one has an answer. The
// request may go on after that, so what it sends must not be changed by anybody.
func send[A any](p *paths, to raft.ServerAddress, patience time.Duration, answer *A, request func(to raft.ServerAddress, answer *A) error) error {
	n := p.count(futago.MemberID(to))
	if n <= 1 {
		return request(to, answer)
	}
	type result struct {
		path   int
		answer A
		err    error
	}
	results := make(chan result, n) // nobody waits for the slower ones
	first := p.from(to)
	begin := func(i int) {
		r := result{path: (first + i) % n}
		r.err = request(pathAddress(to, r.path), &r.answer)
		results <- r
	}
	next := time.NewTimer(patience)
	defer next.Stop()
	go begin(0) // each ends with the transport's own time-out
	var err error
	for begun, ended := 1, 0; ended < n; {
		select {
		case r := <-results:
			if r.err == nil {
				if r.path != first {
					p.prefer(to, r.path)
				}
				*answer = r.answer
				return nil
			}
			ended++
			err = r.err
			next.Reset(0)
		case <-next.C:
			if begun < n {
				go begin(begun)
				begun++
				next.Reset(patience)
			}
		}
	}
	return err
}

// AppendEntries implements [raft.Transport].
func (p *paths) AppendEntries(id raft.ServerID, to raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	patience := p.patience
	if len(q.Entries) > 0 {
		patience = p.flush
	}
	sent := *q // the library uses q again
	return send(p, to, patience, a, func(to raft.ServerAddress, a *raft.AppendEntriesResponse) error {
		return p.wire.AppendEntries(id, to, &sent, a)
	})
}

// RequestVote implements [raft.Transport].
func (p *paths) RequestVote(id raft.ServerID, to raft.ServerAddress, q *raft.RequestVoteRequest, a *raft.RequestVoteResponse) error {
	return send(p, to, p.flush, a, func(to raft.ServerAddress, a *raft.RequestVoteResponse) error {
		return p.wire.RequestVote(id, to, q, a)
	})
}

// RequestPreVote implements [raft.WithPreVote].
func (p *paths) RequestPreVote(id raft.ServerID, to raft.ServerAddress, q *raft.RequestPreVoteRequest, a *raft.RequestPreVoteResponse) error {
	return send(p, to, p.patience, a, func(to raft.ServerAddress, a *raft.RequestPreVoteResponse) error {
		return p.wire.RequestPreVote(id, to, q, a)
	})
}

// TimeoutNow implements [raft.Transport].
func (p *paths) TimeoutNow(id raft.ServerID, to raft.ServerAddress, q *raft.TimeoutNowRequest, a *raft.TimeoutNowResponse) error {
	// Once, for the second one would end the lead that the first one brought.
	return p.wire.TimeoutNow(id, pathAddress(to, p.from(to)), q, a)
}

// InstallSnapshot implements [raft.Transport]. Its data can be sent once.
func (p *paths) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, q *raft.InstallSnapshotRequest, a *raft.InstallSnapshotResponse, data io.Reader) error {
	return p.wire.InstallSnapshot(id, pathAddress(to, p.from(to)), q, a, data)
}
