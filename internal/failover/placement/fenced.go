package placement

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
)

// fencePoll is how often a plan looks for the result of fencing.
const fencePoll = 200 * time.Millisecond

// FenceState is whether a host has a fence device, and whether it was confirmed off after it last
// reported to any leader.
type FenceState struct{ Possible, Off bool }

// NoteFenceVote says whether the third vote is "fence", and otherwise the latest time at which it
// may have been. Hosts then get a longer lease, but count as silent after the usual one.
func (w *World) NoteFenceVote(active bool, left time.Time) {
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
	if w.hadFenceVote || w.Fencing[w.Leader.Peer()].Possible || w.last(h).Before(w.voteLeft.Add(2*rule.GroupLease)) {
		return max(w.Lease, rule.GroupLease)
	}
	return w.Lease
}

func (w *World) off(h futago.MemberID) bool { return w.Fencing[h].Off }

// mustFence reports whether time alone proves nothing about a host, because it may be paused.
// One whose controller answers is running, and enforces its own lease.
func (w *World) mustFence(h futago.MemberID, now time.Time) bool {
	return w.Fencing[h].Possible && !w.off(h) && !w.Answers[h] && !now.Before(w.silentFrom(h))
}

// AwaitsFenceOf reports whether a group waits for a host to be powered off.
func (w *World) AwaitsFenceOf(h futago.MemberID, now time.Time) bool {
	waits := func(s futago.GroupState) bool { return s.Host == h && (s.Leaving || s.Releasing) }
	return w.mustFence(h, now) && slices.ContainsFunc(w.States, waits)
}
