package raftfsm

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/futago"
)

// CompactForTest takes a snapshot and keeps only so many entries behind it, and
// voteBytes for the third vote.
func (n *Node) CompactForTest(trailing uint64, voteBytes int64) error {
	_, err := n.compact(logLimits{least: trailing, most: trailing, voteBytes: voteBytes})
	return err
}

// FirstIndexForTest returns the first entry in the log.
func (n *Node) FirstIndexForTest() (uint64, error) { return n.logs.FirstIndex() }

// CopiesForTest counts the copies of the database made for sending.
func (n *Node) CopiesForTest() uint64 { return n.snapshots.copies.Load() }

// LogNeededForTest is what the third vote needs.
func (n *Node) LogNeededForTest() uint64 { return n.voter.LogNeeded() }

// InRaft is how many entries the library has not answered.
func (n *Node) InRaft() int64 { return n.inRaft.Load() }

// AskerForTest asks a member over connections that it keeps.
func AskerForTest(l *link.Link, m futago.MemberID) func(context.Context) (Hello, error) {
	p := &peer{member: m, client: l.Client(m)}
	return func(ctx context.Context) (h Hello, err error) {
		return h, p.call(ctx, http.MethodGet, helloPath, nil, &h)
	}
}

// DieForTest ends a member without a hand-over. With its link closed before, the
// others see what they see when its process is killed.
func (n *Node) DieForTest() error { return n.teardown() }

// StandForTest orders an election, whoever leads.
func (n *Node) StandForTest() error { return n.stand() }

// CheckHeartbeatForTest makes the library check its heartbeat timeout, and returns its
// configuration afterwards.
func (n *Node) CheckHeartbeatForTest() (raft.ReloadableConfig, error) {
	err := n.checkHeartbeat()
	return n.raft.ReloadableConfig(), err
}

// AcceptsConnectionsForTest probes a member's host.
var AcceptsConnectionsForTest = acceptsConnections

// AskVoteForTest asks member m for its vote over a connection of its own.
func AskVoteForTest(l *link.Link, m futago.MemberID, q *raft.RequestVoteRequest) (a raft.RequestVoteResponse, err error) {
	t := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{Stream: newRaftLayer(l, m), MaxPool: 1, Timeout: time.Minute})
	defer t.Close()
	return a, t.RequestVote(raft.ServerID(m), raft.ServerAddress(m), q, &a)
}

// OpenBoltForTest opens the log as a Node does.
var OpenBoltForTest = openBolt

// CloseIdle makes the next request to another member dial.
func (n *Node) CloseIdle() {
	for _, p := range n.peers {
		p.client.CloseIdleConnections()
	}
}

// RefusedVoteForTest reacts to a refused vote, and returns once Raft has any resulting order.
func (n *Node) RefusedVoteForTest(q *raft.RequestVoteRequest) { n.standInstead(q) }

// FailForTest reports a failure, as the state machine does after a failed write.
func (n *Node) FailForTest(err error) { n.fail(err) }

// FoundAtVersion1ForTest begins the log in a data directory as the first release does, with only the voters.
func FoundAtVersion1ForTest(dir string) error {
	logs, err := openBolt(dir)
	if err != nil {
		return err
	}
	conf := raft.DefaultConfig()
	conf.LocalID = raft.ServerID(futago.MemberA)
	err = raft.BootstrapCluster(conf, logs, logs, raft.NewDiscardSnapshotStore(), nil, voters())
	return errors.Join(err, logs.Close())
}
