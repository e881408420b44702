// Package rule decides when a manager with the third vote "fence" may fence its peer, and when
// it may continue alone. It is pure, and shared by the product and the model checker.
package rule

import (
	"fmt"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Kind names this third vote in a status, and Address in place of a register's address.
const (
	Kind    = "fence"
	Address = Kind + ":"
)

// GroupLease is the lease of the hosts' failover groups with this third vote. It outlasts fencing,
// during which no manager leads.
const GroupLease = 30 * time.Second

// PauseLimit is the longest gap in a process's clocks that does not end what it knows (F6).
// Fence agents report a suspended machine as off, so its peer may have continued meanwhile.
const PauseLimit = time.Second

// Paused reports whether two readings of the clocks are too far apart. A system sleep, and the
// suspension of a virtual machine, may show only on the wall clock.
func Paused(before, now time.Time) bool {
	wall := now.Round(0).Sub(before.Round(0))
	return now.Sub(before) > PauseLimit || wall.Abs() > PauseLimit
}

// Facts are what a manager knows when its peer does not answer.
type Facts struct {
	// Met: since this process started or was last paused, both copies of the record were seen to be equal.
	Met bool
	// Holder: its copy names it as a holder of all acknowledged entries.
	Holder bool
	// Current: since it started, its log has reached the end that its peer reported.
	Current bool
	// PeerEnded: every process of the peer that it has had contact with has ended.
	PeerEnded bool
	// Paused: a pause is the reason why Met is false.
	Paused bool
}

// MayFence reports whether this manager could lead once its peer is off (F2 to F4, F6).
func (f Facts) MayFence() bool { return f.Met && f.Holder && f.Current }

// MayGoAlone reports whether it may use its own copy as the record (F1).
func (f Facts) MayGoAlone() bool { return f.MayFence() && f.PeerEnded }

// Refusal explains why a manager may not fence. It is nil if it may.
func (f Facts) Refusal(self futago.MemberID) error {
	why := "has not caught up with manager %s, which alone has the latest data"
	switch {
	case f.MayFence():
		return nil
	case !f.Met && f.Paused:
		why = "has had no contact with manager %s since its host was paused or its clock was set, and that one may have newer data"
	case !f.Met:
		why = "has had no contact with manager %s since it started, and that one may have newer data"
	}
	return futago.Errorf(futago.CodeConflict, "manager %s %s", self, fmt.Sprintf(why, self.Peer())).
		WithAction("start manager %s or repair the network; only if it is permanently lost, run futago recover --lost on host %s", self.Peer(), self)
}

// Hooks connect the managers' own register with the manager. They must not block.
type Hooks struct {
	// Active reports whether the third vote is "fence" now.
	Active func() bool
	// Current is [Facts.Current].
	Current func() bool
	// Silent is called after each question that the peer did not answer.
	Silent func()
	// Contact is called for each question or answer of the peer.
	Contact func()
	// NetworkFaulty reports what this host last found of its own network. It may be nil.
	NetworkFaulty func() bool
	// Directory identifies this manager's data directory.
	Directory [16]byte
}

// Need is whether the third vote needs the peer fenced.
type Need struct {
	// Since is when the peer's silence began. It is zero if nothing is needed.
	Since time.Time
	// Refusal is why this manager must not fence.
	Refusal error
}
