// Package governor decides whether a failing check may lead to a switch now, so that two
// hosts that are both unwell do not hand the leadership to and fro.
package governor

import (
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// FirstHold is how long after a switch no failing check leads to the next one.
// It never grows: a switch interrupts the service for less than an unhealthy leader does,
// and the limit for each hour stops two hosts that take turns in failing.
const FirstHold = 10 * time.Second

// Reason names a governor's decision.
type Reason string

// The closed set of reasons.
const (
	ReasonFree   Reason = "free"   // nothing speaks against a switch
	ReasonOff    Reason = "off"    // checks may cause none
	ReasonPeer   Reason = "peer"   // the other manager is not well either
	ReasonHeld   Reason = "held"   // the last switch was a moment ago
	ReasonPerson Reason = "person" // there were too many: a person must look
)

// Decision is whether a failing check may lead to a switch now.
type Decision struct {
	Reason Reason
	// Wait is how long the reason will last by itself; 0 when time changes nothing.
	Wait time.Duration
	// Switches is how many checks have caused within the last hour.
	Switches int
}

// Allowed reports whether the switch may take place.
func (d Decision) Allowed() bool { return d.Reason == ReasonFree }

// String explains the decision in a sentence.
func (d Decision) String() string {
	wait := d.Wait.Round(time.Second)
	switch d.Reason {
	case ReasonFree:
		return "a failing check may trigger a switchover"
	case ReasonOff:
		return "failing checks do not trigger a switchover: controller.switches_per_hour is 0"
	case ReasonPeer:
		return "the other manager does not answer, or is not healthy either"
	case ReasonHeld:
		return fmt.Sprintf("the last failover was too recent; the next one is allowed in %s", wait)
	case ReasonPerson:
		return fmt.Sprintf("failing checks caused %d switches within an hour: an operator must check both hosts; "+
			"without that, the next one may follow in %s", d.Switches, wait)
	default:
		return string(d.Reason)
	}
}

// Governor keeps failing checks from handing leadership to and fro. Each host has
// one, and tells it of every switch of the cluster, so both decide alike. It has
// no clock: times come in. It is not safe for concurrent use.
type Governor struct {
	limit   int                      // switches per hour
	last    controllerlink.Instant   // the newest switch, whatever caused it; 0 for none
	byCheck []controllerlink.Instant // the newest ones that checks caused, oldest first, at most limit
}

// New returns a governor that allows checks so many switches in any hour.
func New(perHour int) *Governor { return &Governor{limit: max(perHour, 0)} }

// Switched tells that the leadership changed at the instant at. Calls come in the
// order of the switches. After a restart, those of the last hour are told again.
func (g *Governor) Switched(at controllerlink.Instant, cause futago.Cause) {
	g.last = at
	if cause != futago.CauseHealth {
		return
	}
	g.byCheck = append(g.byCheck, at)
	g.byCheck = slices.Delete(g.byCheck, 0, max(len(g.byCheck)-g.limit, 0))
}

// Reset forgets all switches: a person has looked.
func (g *Governor) Reset() { g.last, g.byCheck = 0, nil }

// Decide tells whether a check that fails on the leader's host may lead to a
// switch now. peerWell is whether the other manager could lead, and no check that
// leads to a switch fails on its host.
func (g *Governor) Decide(now controllerlink.Instant, peerWell bool) Decision {
	recent := g.byCheck
	for len(recent) > 0 && now.Sub(recent[0]) >= time.Hour {
		recent = recent[1:]
	}
	d := Decision{Reason: ReasonFree, Switches: len(recent)}
	switch {
	case g.limit <= 0:
		d.Reason = ReasonOff
	case !peerWell:
		d.Reason = ReasonPeer
	case len(recent) >= g.limit:
		d.Reason, d.Wait = ReasonPerson, time.Hour-now.Sub(recent[0])
	case g.last != 0 && now.Sub(g.last) < FirstHold:
		d.Reason, d.Wait = ReasonHeld, FirstHold-now.Sub(g.last)
	}
	return d
}
