// Package grant decides until when a host may run a failover group, and from when it may start one.
// It is pure, so that the simulation checks the same rules that a host follows. See internal/failover/placement/DESIGN.md.
package grant

import (
	"cmp"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// Never is the end of a held or exempt group's lease.
const Never controllerlink.Instant = 1 << 62

// Lease is a host's right to run one group.
type Lease struct {
	Grant uint64 `json:"grant"`
	// Run is that of the latest order.
	Run    bool `json:"run,omitempty"`
	Held   bool `json:"held,omitempty"`
	Exempt bool `json:"exempt,omitempty"`
	// Until is the end of the leader's lease, and Within the time for the stop after it.
	Until  controllerlink.Instant `json:"until"`
	Within time.Duration          `json:"within"`
	// Renewal is the length of a lease from the other host, or 0 if it may give none.
	Renewal time.Duration `json:"renewal,omitempty"`
	// Mirrored says that only a leader knows whether this host's copy allows a start.
	Mirrored bool `json:"mirrored,omitempty"`
	// Promised is until when the other host starts nothing of the group.
	Promised controllerlink.Instant `json:"promised,omitempty"`
	// MayOverlap means that the definition lets the leader move the grant at Until. Overlaps means
	// that the log has recorded it, so that a promise need not cover the stop.
	MayOverlap bool `json:"may_overlap,omitempty"`
	Overlaps   bool `json:"overlaps,omitempty"`
}

// awaited is how long after the lease the other host still waits.
func (l *Lease) awaited(overlaps bool) time.Duration {
	if overlaps {
		return 0
	}
	return l.Within
}

// Endless reports whether the group needs no renewal.
func (l *Lease) Endless() bool { return l.Held || l.Exempt }

// End is when the host must begin to stop the group.
func (l *Lease) End() controllerlink.Instant {
	if l.Endless() {
		return Never
	}
	return max(l.Until, l.Promised.Before(l.awaited(l.Overlaps)))
}

// Ordered applies the answer to a report that was sent at sent. length is the answer's lease.
func (l *Lease) Ordered(o *futago.GroupOrder, length time.Duration, sent, now controllerlink.Instant) {
	if o.Run && o.Grant != l.Grant {
		*l = Lease{Grant: o.Grant}
	}
	// A log that has lost a hold revokes it, or lacks the group. No other host has it then, so it stops in order.
	lostHold := l.Held && (o.Revoked || o.Group.Name == "")
	lapsed := !l.Exempt && !lostHold && now >= l.Until.After(l.awaited(l.MayOverlap))
	l.Run = o.Run
	l.Exempt = o.Run && o.Exempt
	l.Held = o.Run && o.Held
	l.Renewal = 0
	switch {
	case o.Run:
		length = max(length, o.Group.Lease.D())
		l.Within = cmp.Or(o.Within.D(), o.Group.Within())
		l.MayOverlap = groupdef.AllMayOverlap(&o.Group)
		l.Overlaps = o.Overlaps
		l.Mirrored = mirror.Of(&o.Group) != ""
		if o.Renewable {
			l.Renewal = length
		}
	case lapsed:
		return // the leader may have moved the grant, and only a promise delays the other host
	}
	l.Until = max(l.Until, sent.After(length))
}

// Due returns the request for a promise once half of the lease has passed without a renewal.
func (l *Lease) Due(group string, now controllerlink.Instant) (r Request, due bool) {
	left := l.End().Sub(now)
	r = Request{Group: group, Grant: l.Grant, For: l.Renewal + l.awaited(l.Overlaps), Resume: left <= 0}
	if r.Resume && l.Mirrored {
		return r, false
	}
	return r, l.Renewal > 0 && left < l.Renewal/2
}

// Renew applies the promise for a request that was sent at sent.
func (l *Lease) Renew(r Request, sent controllerlink.Instant) {
	if r.Grant == l.Grant {
		l.Promised = max(l.Promised, sent.After(r.For))
	}
}
