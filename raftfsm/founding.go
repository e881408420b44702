package raftfsm

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/raftfsm/command"
)

// The founding entries begin the log of a new cluster: its voters, its cluster version and its initial
// documents. They are stored before the first election, so whichever member leads first commits them
// before any other entry, also after a restart.

const (
	// lastFoundingIndex is the index of the initial documents.
	lastFoundingIndex = 3
	// foundingPoll is how often a member checks for its first commit, which the library does not announce.
	foundingPoll = 5 * time.Millisecond
)

// bootstrap writes the founding entries into an empty log. Only the founder's first
// directory does, and the other members receive them from the leader.
func (n *Node) bootstrap(node member.Node, conf *raft.Config, trans raft.Transport) error {
	if !node.Founder {
		return nil
	}
	has, err := raft.HasExistingState(n.logs, n.logs, n.snapshots)
	if err != nil || has {
		return err
	}
	commands, err := n.foundingCommands()
	if err != nil {
		return err
	}
	return raft.BootstrapCluster(conf, foundingLog{n.logs, commands}, n.logs, n.snapshots, trans, voters())
}

// foundingCommands returns the encoded entries that follow the voters.
func (n *Node) foundingCommands() ([][]byte, error) {
	proposals := []command.Proposal{command.Of(entry.RaiseVersion{To: clusterversion.Supported})}
	if n.cfg.InitialDocuments != nil {
		documents, err := n.cfg.InitialDocuments()
		if err != nil {
			return nil, err
		}
		proposals = append(proposals, command.Of(entry.WriteRecords(documents)))
	}
	commands := make([][]byte, len(proposals))
	for i, p := range proposals {
		n.stamp(p)
		data, err := command.Encode(p)
		if err != nil {
			return nil, err
		}
		commands[i] = data
	}
	return commands, nil
}

// stamp gives a proposal a new ID, the current time and this member's name.
func (n *Node) stamp(p command.Proposal) {
	*p.Header() = command.Meta{At: n.cfg.Now().UTC(), By: string(n.member)}
	_, _ = rand.Read(p.Header().ID[:]) // never fails
}

// foundingLog stores commands in one transaction with the library's first entry, so that a crash cannot separate them.
type foundingLog struct {
	raft.LogStore
	commands [][]byte
}

func (l foundingLog) StoreLog(first *raft.Log) error {
	entries := []*raft.Log{first}
	for _, data := range l.commands {
		index := first.Index + uint64(len(entries))
		entries = append(entries, &raft.Log{Index: index, Term: first.Term, Type: raft.LogCommand, Data: data})
	}
	return l.StoreLogs(entries)
}

// AwaitFounding waits until this member's database has a state that today's code reads: that after the
// founding entries, or for an earlier release's data that at [clusterversion.Floor]. The error is CodeUnavailable.
func (n *Node) AwaitFounding(ctx context.Context) error {
	for {
		isCurrent := n.machine.Version() >= clusterversion.Floor
		if isCurrent && n.machine.Applied().Index >= lastFoundingIndex {
			return nil
		}
		// The log may have fewer founding entries, but the first commit covers all that it has.
		if commit := n.raft.CommitIndex(); isCurrent && commit > 0 {
			return n.awaitApplied(ctx, commit)
		}
		select {
		case <-time.After(foundingPoll):
		case <-ctx.Done():
			return undecided(false, errNoLeader())
		case <-n.closed:
			return futago.Errorf(futago.CodeUnavailable, "this member is stopping")
		}
	}
}
