package address

import (
	"errors"
	"net"
	"net/netip"
	"time"

	"github.com/futago/futago/internal/futago"
)

// beat is the pace of renewals and announcements: just over a second, for a
// neighbour may ignore what it hears within one second of the last change.
const beat = 1100 * time.Millisecond

const (
	// eager is how many announcements follow each other with one beat between them
	// when an address is new on a link.
	eager = 5
	// steady is how many beats lie between two announcements later on.
	steady = 27
	// memory is how many beats another host's claim is remembered for. It is asked
	// for again with each announcement.
	memory = 2*steady + 1
)

// place is one floating address and where it is. Holder.mu guards it.
type place struct {
	prefix netip.Prefix
	link   link         // that has it, or would take it
	bound  netip.Prefix // as it is on the interface
	wire   *wire        // nil while this host does not have it
	since  time.Time
	beats  int // since it was taken
	eager  int // announcements that are still to come, one with each beat

	err      error            // why this host does not have it
	claimant net.HardwareAddr // another host that says it has it
	claimed  int              // beat of its last claim

	reported futago.AddressStatus // what the owner of the Holder knows
}

func (p *place) addr() netip.Addr { return p.prefix.Addr() }

// locate finds the interface for the address.
func (p *place) locate(h host, name string) error {
	l, near, err := h.home(p.prefix, name)
	if err != nil {
		if k, ok := h.link(p.link.index); ok && name == "" {
			p.link = k // where it was found before: the host's own address is away
			return nil
		}
		return err
	}
	p.link, p.bound = l, p.prefix
	if near {
		// As a part of the network it would be a secondary address of the host's own,
		// and go with that one when the host gets another.
		p.bound = netip.PrefixFrom(p.addr(), p.addr().BitLen())
	}
	return nil
}

// attach finds the interface for the address and opens a wire there.
func (p *place) attach(h host, name string) error {
	if err := errors.Join(h.fixed(p.addr()), p.locate(h, name)); err != nil {
		return err
	}
	if !p.link.up {
		return p.down()
	}
	var err error
	p.wire, err = openWire(p.link, p.addr())
	return err
}

func (p *place) down() error {
	return futago.Errorf(futago.CodeUnavailable, "interface %s, where %s belongs, is down or gone", p.link.name, p.addr()).
		WithAction("check the cable and the switch's port")
}

// update brings the place up to date with the host. answers is whether the gate
// is open.
func (p *place) update(h host, answers bool) (lost bool) {
	if l, ok := h.link(p.link.index); ok {
		p.link = l
	} else {
		p.link.up = false
	}
	if p.wire == nil || h.find(p.addr()) != nil {
		return false
	}
	switch {
	case !p.link.up:
		p.err = p.down()
	case answers:
		p.err = futago.Errorf(futago.CodeConflict, "%s was deleted from %s", p.addr(), p.link.name).
			WithAction("check what else manages this host's addresses")
	default:
		p.err = futago.Errorf(futago.CodeUnavailable, "%s has expired on %s", p.addr(), p.link.name).Wrap(errExpired)
	}
	return true
}

// errExpired is in the error of an address that went as it must when this host's
// right to it ends.
var errExpired = errors.New("its lease expired")

// ErrContested is in the errors that name another host which has an address.
var ErrContested = errors.New("duplicate address")

// foreign is the error that names another holder.
func (p *place) foreign(mac net.HardwareAddr) error {
	return futago.Errorf(futago.CodeConflict, "another host has %s: %s answers for it on %s", p.addr(), mac, p.link.name).
		WithAction("remove the address from that host, or choose another floating address").Wrap(ErrContested)
}

// problem says why this host does not have the address, or not for itself.
func (p *place) problem() error {
	switch {
	case p.err != nil:
		return p.err
	case p.wire == nil:
		return nil
	case !p.link.up:
		return p.down()
	case p.claimant != nil:
		return p.foreign(p.claimant)
	}
	return nil
}

func (p *place) status(answers bool) futago.AddressStatus {
	s := futago.AddressStatus{Address: p.prefix, Interface: p.link.name}
	if p.wire != nil && answers {
		s.Held, s.Since = true, p.since
	}
	if err := p.problem(); err != nil {
		s.Problem, s.Contested = err.Error(), errors.Is(err, ErrContested)
	}
	return s
}
