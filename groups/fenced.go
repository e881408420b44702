package groups

import (
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
)

// fencePoll is how often a plan looks for the result of fencing.
const fencePoll = 200 * time.Millisecond

// SetFencing says whether the host of the leader's peer has a fence device, and whether it was
// confirmed off after it last reported to any leader.
func (w *World) SetFencing(_ private.Key, possible, off bool) { w.canFence, w.peerOff = possible, off }

func (w *World) off(h futago.MemberID) bool { return w.peerOff && h == w.Leader.Peer() }

// mustFence reports whether time alone proves nothing about a host, because it may be paused.
// One whose controller answers is running, and enforces its own lease.
func (w *World) mustFence(h futago.MemberID, now time.Time) bool {
	return w.canFence && h == w.Leader.Peer() && !w.peerOff && !w.Answers[h] && !now.Before(w.silentFrom(h))
}

// AwaitsFence reports whether a group waits for the peer's host to be powered off.
func (w *World) AwaitsFence(_ private.Key, now time.Time) bool {
	return slices.ContainsFunc(w.States, func(s futago.GroupState) bool { return s.Leaving && w.mustFence(s.Host, now) })
}
