// Package lease decides when a host may have the floating addresses. It is pure:
// moments come in, moments go out, and the kernel is told elsewhere.
//
// Two hosts must never answer for one address. Neither can know at every moment
// whether the other one leads, so a leader's right rests on proofs that end by
// themselves, and a new leader waits until every proof that an earlier one can have
// has ended:
//
//   - A proof counts from the moment at which it was asked for, not from its answer.
//   - An answer of the other manager is good for Length: the other manager knows
//     when it last heard a leader, and every such answer was asked for before.
//   - A word of the third vote is good for half of Length: a new leader knows only
//     that it was asked for before its own election.
//
// So a new leader may begin at the later of: Length after it last heard the other
// manager lead, half of Length after its election. A leader that died is silent for
// longer than Length before anybody else is elected, so what is waited for in fact is
// the half. The wait is over at once when the other host yields: it gives way for the
// new term and all before it.
package lease

import (
	"time"

	"github.com/futago/futago/internal/host/controllerlink"
)

// Switches take rules out of force. They are for the proof that the tests would
// notice a missing one; see package rulesoff.
type Switches struct {
	// LeaseNoWait: a new leader does not wait for the proofs of an earlier one to end.
	LeaseNoWait bool
	// LeaseKept: a host that says it gives way keeps the addresses all the same.
	LeaseKept bool
}

// Holder is one host's right to the addresses. It is not safe for concurrent use.
type Holder struct {
	// Length of the lease, the same on both hosts.
	Length time.Duration
	// Off is for tests alone.
	Off Switches

	pulse   controllerlink.Pulse
	gave    uint64 // this host gave way for this term and all before
	granted uint64 // the other host gave way for this term of ours
	held    uint64 // the term for which this host took the addresses
}

// Pulse takes in what the manager says about its leadership.
func (h *Holder) Pulse(p controllerlink.Pulse) { h.pulse = p }

// Died says that the manager process is gone, and its leadership with it.
func (h *Holder) Died() { h.pulse = controllerlink.Pulse{} }

// Term is the term that this host's manager has won and still leads, 0 for none.
func (h *Holder) Term() uint64 {
	if h.pulse.Elected == 0 || h.pulse.Term <= h.gave {
		return 0
	}
	return h.pulse.Term
}

// GiveWay answers the other host, whose manager was elected in term. When it returns
// true, the caller makes the kernel stop answering, and only then says yes: this host
// will not have the addresses for that term or an earlier one. It returns false when
// this host's manager was elected later still.
func (h *Holder) GiveWay(term uint64) bool {
	if h.Term() > term {
		return false
	}
	if !h.Off.LeaseKept {
		h.gave = max(h.gave, term)
	}
	return true
}

// Granted says that the other host has given way for term.
func (h *Holder) Granted(term uint64) { h.granted = max(h.granted, term) }

// From is the first moment at which this host may take the addresses for the present
// leadership, 0 while its manager does not act as leader.
func (h *Holder) From() controllerlink.Instant {
	p := h.pulse
	switch {
	case !p.Acting || h.Term() == 0:
		return 0
	case h.held == p.Term, h.granted == p.Term, h.Off.LeaseNoWait:
		return p.Elected
	default:
		return max(p.Heard.After(h.Length), p.Elected.After(h.Length/2))
	}
}

// Until is the moment at which this host must have stopped answering, unless newer
// proofs come; 0 when it must not answer now. Addresses that are held from an earlier
// leadership are no right to have them in this one: another host may have led between.
func (h *Holder) Until(now controllerlink.Instant) controllerlink.Instant {
	from, p := h.From(), h.pulse
	if from == 0 || now < from {
		return 0
	}
	h.held = p.Term
	var until controllerlink.Instant
	if p.ByPeer != 0 {
		until = p.ByPeer.After(h.Length)
	}
	if p.ByThird != 0 {
		until = max(until, p.ByThird.After(h.Length/2))
	}
	return until
}
