package groups

import (
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/private"
)

// fencePoll is how often a plan looks for the result of fencing.
const fencePoll = 200 * time.Millisecond

// SetFencing says whether the host of the leader's peer has a fence device, and whether it was
// confirmed off after it last reported to any leader.
func (w *World) SetFencing(_ private.Key, possible, off bool) { w.canFence, w.peerOff = possible, off }

// SetFenceVote says whether the third vote is "fence", and otherwise the latest time at which it
// may have been. Hosts then get a longer lease, but count as silent after the usual one.
func (w *World) SetFenceVote(_ private.Key, active bool, left time.Time) {
	w.fenceVote, w.hadFenceVote, w.voteLeft = active, active || w.hadFenceVote, left
}

func (w *World) grantedLease() time.Duration {
	if w.fenceVote {
		return max(w.Lease, rule.GroupLease)
	}
	return w.Lease
}

// longestLease is the most that any leader may have granted to a host. With a device, the
// previous leader may have moved the third vote before this one has learned of it.
func (w *World) longestLease(h futago.MemberID) time.Duration {
	if w.hadFenceVote || w.canFence || w.last(h).Before(w.voteLeft.Add(2*rule.GroupLease)) {
		return max(w.Lease, rule.GroupLease)
	}
	return w.Lease
}

func (w *World) off(h futago.MemberID) bool { return w.peerOff && h == w.Leader.Peer() }

// mustFence reports whether time alone proves nothing about a host, because it may be paused.
// One whose controller answers is running, and enforces its own lease.
func (w *World) mustFence(h futago.MemberID, now time.Time) bool {
	return w.canFence && h == w.Leader.Peer() && !w.peerOff && !w.Answers[h] && !now.Before(w.silentFrom(h))
}

// AwaitsFence reports whether a group waits for the peer's host to be powered off.
func (w *World) AwaitsFence(_ private.Key, now time.Time) bool {
	return slices.ContainsFunc(w.States, func(s futago.GroupState) bool { return (s.Leaving || s.Releasing) && w.mustFence(s.Host, now) })
}
