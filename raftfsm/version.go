package raftfsm

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/sleep"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/raftfsm/command"
)

// versionInterval is how often a leader checks whether it can raise the cluster
// version, and how long a member has to answer.
const versionInterval = time.Second

// admit refuses a proposal that some member could not apply.
func (n *Node) admit(ctx context.Context, p command.Proposal) error {
	if err := n.AwaitFounding(ctx); err != nil {
		return err
	}
	have := n.machine.Version()
	if have == clusterversion.Supported {
		return nil
	}
	if need := clusterversion.Needed(p); need > have {
		return n.raiseVersion(ctx, need)
	}
	return nil
}

// raiseToFloor brings the data of an earlier release to [clusterversion.Floor], before this member acts
// as the leader of term. Its manager has opened the replica only after every member proved to support that.
func (n *Node) raiseToFloor(ctx context.Context, term uint64) bool {
	if n.machine.Version() >= clusterversion.Floor {
		return true
	}
	p := command.Of(entry.RaiseVersion{To: clusterversion.Floor})
	n.stamp(p)
	data, err := command.Encode(p)
	if err != nil {
		n.log.Error("cluster version not raised", "err", err)
		return false
	}
	for n.machine.Version() < clusterversion.Floor {
		if !n.leadsIn(term) {
			return false
		}
		select {
		case <-n.submit(data, true, nil).done:
		case <-ctx.Done():
			return false
		}
		if !sleep.For(ctx, retryPause) {
			return false
		}
	}
	return true
}

// followVersions raises the cluster version once this member leads and all
// members have been upgraded.
func (n *Node) followVersions(ctx context.Context) {
	for {
		have := n.machine.Version()
		if have >= clusterversion.Supported {
			return
		}
		turn := n.turns.next()
		if n.acting.Load() {
			attempt, cancel := context.WithTimeout(ctx, 3*versionInterval)
			if err := n.raiseVersion(attempt, have+1); err != nil {
				n.log.Debug("cluster version not raised", "err", err)
			}
			cancel()
		}
		select {
		case <-ctx.Done():
			return
		case <-turn:
		case <-time.After(versionInterval):
		}
	}
}

// raiseVersion brings the cluster to the highest version that all members support.
// If that is below need, it changes nothing and names the member to upgrade.
func (n *Node) raiseVersion(ctx context.Context, need clusterversion.Version) error {
	to := clusterversion.Supported
	if need > to {
		return futago.Errorf(futago.CodeIncompatible, "this change needs cluster version %d, and this build supports up to %d", need, to)
	}
	if !n.off.VersionGate {
		for _, id := range n.replicas() {
			supports, err := n.checkUpgraded(ctx, id, need)
			if err != nil {
				return err
			}
			to = min(to, supports)
		}
	}
	p := command.Of(entry.RaiseVersion{To: to})
	n.stamp(p)
	if _, err := n.propose(ctx, p); err != nil {
		return err
	}
	n.log.Info("cluster version raised", "version", to)
	return nil
}

// replicas returns the members that may hold a database. With three managers,
// one may have joined through another without this member knowing yet.
func (n *Node) replicas() []futago.MemberID {
	if n.voter == nil {
		return []futago.MemberID{futago.MemberA, futago.MemberB, futago.MemberW}
	}
	return slices.Sorted(maps.Keys(n.cfg.Dir.Node().Members))
}

// checkUpgraded returns the highest version that a member supports, which is at
// least need. It requires a running replica, so that a member which fails to
// start after its upgrade can still be rolled back.
func (n *Node) checkUpgraded(ctx context.Context, id futago.MemberID, need clusterversion.Version) (clusterversion.Version, error) {
	if id == n.member {
		return clusterversion.Supported, nil
	}
	ctx, cancel := context.WithTimeout(ctx, versionInterval)
	defer cancel()
	const needs = "this change needs cluster version %d, and manager %s "
	switch h, err := n.Ask(ctx, id, 0); {
	case err != nil || h.Hash == "":
		return 0, futago.Errorf(futago.CodeIncompatible, needs+"is not running or not reachable", need, id).
			WithAction("upgrade manager %s and start it, then repeat the change", id)
	case h.Supports < need:
		return 0, futago.Errorf(futago.CodeIncompatible, needs+"supports only version %d", need, id, h.Supports).
			WithAction("upgrade manager %s, then repeat the change", id)
	default:
		return h.Supports, nil
	}
}
