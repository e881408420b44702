package controller

import (
	"fmt"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// lapseInterval is the least time between two events about an expired lease.
const lapseInterval = time.Minute

// lapses finds the gaps in the lease of one term, which no failover explains.
type lapses struct {
	term        uint64
	until, told controllerlink.Instant
}

// renewed notes a renewal, and returns the gap before it if that is to be reported.
func (l *lapses) renewed(term uint64, now, until controllerlink.Instant) (gap time.Duration) {
	if term == l.term && now > l.until && (l.told == 0 || now.Sub(l.told) >= lapseInterval) {
		gap, l.told = now.Sub(l.until), now
	}
	l.term, l.until = term, until
	return gap
}

func (c *Controller) reportLapse(gap time.Duration) {
	c.report("address-lapsed", futago.SeverityWarning, fmt.Sprintf(
		"the floating addresses were not served for %s, because the leader renewed their lease late; check the hosts' load and network",
		max(gap.Round(time.Millisecond), time.Millisecond)))
}
