package grant

import (
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// longestPromise is the longest lease with the longest stop_within.
const longestPromise = 20 * time.Minute

// Request asks the other host to start nothing of a group for some time.
type Request struct {
	Group string        `json:"group"`
	Grant uint64        `json:"grant"`
	For   time.Duration `json:"for"`
	// Resume says that the lease has expired, so the group would start again.
	Resume bool `json:"resume,omitempty"`
}

// Promises are what a host has promised to the other.
type Promises struct {
	// Since is when this record began. Earlier promises are forgotten.
	Since controllerlink.Instant `json:"since"`
	Given map[string]Promise     `json:"given"`
	// Closed has, by group, the last grant under which the other host is not to run it.
	Closed map[string]uint64 `json:"closed"`
}

// Promise is the latest promise for one group.
type Promise struct {
	Grant uint64                 `json:"grant"`
	Until controllerlink.Instant `json:"until"`
	// Unlogged means that Grant may be one of a lost history, whose stop this log cannot confirm.
	Unlogged bool `json:"unlogged,omitempty"`
}

// NewPromises returns the record of a host that remembers nothing.
func NewPromises(now controllerlink.Instant) Promises {
	return Promises{Since: now, Given: map[string]Promise{}, Closed: map[string]uint64{}}
}

// Ordered applies the leader's order for a group.
func (p *Promises) Ordered(o *futago.GroupOrder) {
	name := o.Group.Name
	given := p.Given[name]
	grantedToOther := !o.Run && !o.Revoked
	if o.Undecided || given.Unlogged && grantedToOther {
		given.Unlogged = o.Undecided
		p.Given[name] = given
	}
	if o.Undecided {
		return
	}
	p.Closed[name] = max(o.Grant, 1) - 1
	if o.Run || o.Revoked {
		p.Closed[name] = o.Grant
	}
	stopConfirmed := o.Run && o.Lapsed == 0 && o.Grant == given.Grant+1
	if stopConfirmed && !given.Unlogged {
		delete(p.Given, name)
	}
}

// Give records a promise, or refuses it. runs says that part of the group may run on this host.
func (p *Promises) Give(r Request, runs bool, now controllerlink.Instant) bool {
	if runs || r.Grant <= p.Closed[r.Group] || r.For > longestPromise {
		return false
	}
	closed, known := p.Closed[r.Group]
	latestGrant := known && r.Grant == closed+1
	if r.Resume && !latestGrant { // this host may have run the group before it rebooted
		return false
	}
	given := p.Given[r.Group]
	given.Grant = max(given.Grant, r.Grant)
	given.Until = max(given.Until, now.After(withDrift(r.For)))
	p.Given[r.Group] = given
	return true
}

// StartAt returns the earliest time at which this host may follow an order to start a group.
func (p *Promises) StartAt(o *futago.GroupOrder) controllerlink.Instant {
	at := p.Given[o.Group.Name].Until
	if o.Lapsed > 0 {
		at = max(at, p.Since.After(withDrift(o.Lapsed.D())))
	}
	return at
}

// withDrift allows for the other host's clock, and for the resolution of its timers.
func withDrift(d time.Duration) time.Duration { return d + d/1000 + 50*time.Millisecond }
