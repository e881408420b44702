package address

import (
	"context"
	"errors"
	"net"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// watch waits for the kernel's word of interfaces and addresses that changed.
func (h *Holder) watch(ctx context.Context) {
	for ctx.Err() == nil {
		messages, _, err := h.events.Receive()
		concerns := err != nil // too many to be kept, for one: look, whatever they were
		for _, m := range messages {
			// New addresses concern nobody, and the own ones are renewed all the time.
			concerns = concerns || m.Header.Type != unix.RTM_NEWADDR
		}
		if concerns {
			h.poke()
		}
		if err != nil {
			select {
			case <-ctx.Done():
			case <-time.After(retry):
			}
		}
	}
}

func (h *Holder) poke() {
	select {
	case h.moved <- struct{}{}:
	default:
	}
}

// run renews and announces what this host has, and sees to what others do to it.
func (h *Holder) run(ctx context.Context) {
	t := time.NewTicker(beat)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-t.C:
			h.beat()
		case <-h.moved:
			h.mu.Lock()
			h.look()
			h.mu.Unlock()
		case c := <-h.claims:
			h.contest(c)
		}
		h.report()
	}
}

// inspect brings all places up to date. It returns the host as it was seen.
func (h *Holder) inspect() (host, error) {
	now, err := survey(h.nl)
	if err != nil {
		return now, err
	}
	for _, p := range h.places {
		up := p.link.up
		if p.update(now, h.gate.answers()) {
			h.drop(p)
		}
		if p.wire != nil && p.link.up && !up {
			h.present(p) // the cable may be in another port now
		}
	}
	return now, nil
}

func (h *Holder) look() {
	if _, err := h.inspect(); err != nil {
		h.log.Warn("cannot list the interfaces", "err", err)
	}
}

// beat renews the addresses in the kernel and announces them from time to time,
// as long as this host may answer for them.
func (h *Holder) beat() {
	h.mu.Lock()
	defer h.mu.Unlock()
	// An address that has expired or was deleted must not come back by a renewal:
	// another host may have taken it.
	h.look()
	for _, p := range h.places {
		if p.wire == nil || !h.gate.answers() {
			continue
		}
		if err := add(h.nl, p.link, p.bound); err != nil {
			h.log.Warn("cannot renew a floating address", "err", err)
		}
		p.beats++
		p.eager = max(p.eager-1, 0)
		if p.eager > 0 || p.beats%steady == 0 {
			// Another holder is heard only when it is asked: what it answers to others
			// goes to them alone.
			h.say(p, p.wire.probe)
			h.announce(p)
		}
		if p.claimant != nil && p.beats-p.claimed > memory {
			p.claimant = nil
		}
	}
}

// present announces the address now and with each of the next beats.
func (h *Holder) present(p *place) {
	p.eager = eager
	h.announce(p)
}

// announce tells the link that the address is here.
func (h *Holder) announce(p *place) { h.say(p, p.wire.announcements...) }

// say sends messages, each only if this host still answers for the address: this
// process may have been held up since the last look.
func (h *Holder) say(p *place, messages ...message) {
	for _, m := range messages {
		if !h.gate.answers() || !p.link.up {
			return
		}
		if err := p.wire.send(m); err != nil {
			h.log.Warn("cannot announce a floating address", "address", p.addr(), "interface", p.link.name, "err", err)
			return
		}
	}
}

// claimed passes a claim on to run. It is called from the wire's own goroutine.
func (h *Holder) claimed(w *wire, mac net.HardwareAddr) {
	select {
	case h.claims <- claim{w, mac}:
	case <-w.done:
	}
}

// contest answers another host that claims an address which this one has: at
// once, but once in a beat, lest two hosts shout at each other.
func (h *Holder) contest(c claim) {
	h.mu.Lock()
	defer h.mu.Unlock()
	i := slices.IndexFunc(h.places, func(p *place) bool { return p.wire == c.wire })
	if i < 0 || !h.gate.answers() {
		return
	}
	p := h.places[i]
	if p.claimant != nil && p.claimed == p.beats {
		return
	}
	host, err := survey(h.nl)
	if err != nil || host.owns(c.mac) { // another interface of this host on the same link
		return
	}
	if !slices.Equal(p.claimant, c.mac) {
		h.log.Warn("another host claims a floating address", "address", p.addr(), "interface", p.link.name, "mac", c.mac.String())
	}
	p.claimant, p.claimed = c.mac, p.beats
	h.announce(p)
}

// report tells the owner what has changed without his doing.
func (h *Holder) report() {
	h.mu.Lock()
	var changed []futago.AddressStatus
	for _, p := range h.places {
		if errors.Is(p.err, errExpired) {
			continue // by this host's own doing, or because it was frozen: whoever may, takes it again
		}
		s := p.status(h.gate.answers())
		if s.Problem != p.reported.Problem || s.Interface != p.reported.Interface {
			changed = append(changed, s)
		}
		p.reported = s
	}
	h.mu.Unlock()
	if h.o.Changed == nil {
		return
	}
	for _, s := range changed {
		h.o.Changed(s)
	}
}
