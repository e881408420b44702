package raftfsm

import (
	"context"
	"errors"
	"os"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// voteFile is what a data directory remembers about the third vote.
const voteFile = "thirdvote.json"

// Seize makes the stopped manager of d the only holder, by an operator's word;
// see [thirdvote.Seize] for what the operator vouches for. It refuses while
// something listens at the other manager's address; that nothing answers there
// is no proof that the other manager does not run.
func Seize(ctx context.Context, d *member.Dir, reg register.Register) (rec register.Record, err error) {
	node := d.Node()
	if err := seizable(node); err != nil {
		return rec, err
	}
	if _, err := os.Stat(d.Path("raft.db")); err != nil {
		// A term of its own would keep it from beginning a log.
		return rec, futago.Errorf(futago.CodeConflict, "manager %s has never run and has no data", node.Member).Wrap(err)
	}
	peer := node.Member.Peer()
	if listens(ctx, node.Members[peer].Cluster) {
		return rec, futago.Errorf(futago.CodeConflict, "manager %s runs at %s", peer, node.Members[peer].Cluster).
			WithAction("stop it first, because it may be acknowledging writes that would be lost")
	}
	st, err := openBolt(d.Path())
	if err != nil {
		return rec, err
	}
	defer func() { err = errors.Join(err, st.Close()) }()
	return thirdvote.Seize(ctx, reg, node.Generation, d.Path(voteFile), node.Member, register.Identity(node.Identity()), st)
}

// Follow makes the stopped manager of d take the record as it is, after the other
// manager has seized it; see [thirdvote.Forget].
func Follow(d *member.Dir) error {
	node := d.Node()
	if err := seizable(node); err != nil {
		return err
	}
	return thirdvote.Forget(d.Path(voteFile), register.Identity(node.Identity()))
}

// Look reads a register as the manager of d does, and tells what that manager thinks of
// the record; see [thirdvote.Look]. It may be running.
func Look(ctx context.Context, d *member.Dir, reg register.Register) (register.Record, rules.Reason, error) {
	node := d.Node()
	return thirdvote.Look(ctx, reg, node.Generation, d.Path(voteFile), register.Identity(node.Identity()))
}

func seizable(n member.Node) error {
	if n.ThirdVote != member.ThirdVoteRegister || n.Member.Peer() == "" {
		return futago.Errorf(futago.CodeInvalid, "the third vote of this cluster is not a register").
			WithAction("bring back any two of its three members")
	}
	return n.Runnable()
}
