package address

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// DefaultProbeTime is how long Take listens for other holders.
const DefaultProbeTime = 10 * time.Millisecond

// Options say which addresses a Holder moves.
type Options struct {
	// Addresses with the length of their network's prefix, IPv4 or IPv6.
	Addresses []netip.Prefix
	// Interface that takes them; "" for the one with an address in the same network.
	Interface string
	// Table is the name of the gate, default [DefaultTable]. Holders that are open at the same
	// time on a host have different ones, and no address in common.
	Table string
	// ProbeTime is how long Take listens for another host that has an address.
	// Default [DefaultProbeTime].
	ProbeTime time.Duration
	Logger    *slog.Logger
	// Now is the clock of the deadlines; default [controllerlink.Now].
	Now func() controllerlink.Instant
	// Changed, when set, hears of an address to which something happened that
	// this host did not do: it was deleted, its interface went down or up or got
	// another name, another host claims it or has stopped to. Calls come one after
	// another from one goroutine; they must not call Close.
	Changed func(futago.AddressStatus)
}

// Holder takes the floating addresses for this host and gives them up. All
// methods may be called concurrently; Hold and Silence never wait for a Take.
type Holder struct {
	o      Options
	log    *slog.Logger
	gate   *gate
	nl     *netlink.Handle
	events *nl.NetlinkSocket
	moved  chan struct{} // something happened to an interface or an address
	claims chan claim
	stop   context.CancelFunc
	wg     sync.WaitGroup

	mu     sync.Mutex // guards what is below, and the places
	places []*place
	closed bool
}

// claim is another host's word that it has an address.
type claim struct {
	wire *wire
	mac  net.HardwareAddr
}

// Open prepares the host: the gate is in the kernel, shut, and what a dead
// process left is gone. The end of ctx does not end the Holder; Close does.
//
// It fails with CodeNotFound when there is no interface for an address,
// CodeConflict when somebody has configured one on this host, CodeForbidden
// without CAP_NET_ADMIN and CAP_NET_RAW, and CodeIncompatible when the kernel has
// no nftables.
func Open(ctx context.Context, o Options) (_ *Holder, err error) {
	if len(o.Addresses) == 0 {
		return nil, futago.Errorf(futago.CodeInvalid, "there is no floating address")
	}
	if o.ProbeTime <= 0 {
		o.ProbeTime = DefaultProbeTime
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now = controllerlink.Now
	}
	h := &Holder{o: o, log: o.Logger.With("component", "address"), moved: make(chan struct{}, 1), claims: make(chan claim)}
	var addrs []netip.Addr
	for _, p := range o.Addresses {
		addrs = append(addrs, p.Addr())
		h.places = append(h.places, &place{prefix: p})
	}
	// First of all, for a left address must be silent.
	if h.gate, err = newGate(cmp.Or(o.Table, DefaultTable), addrs, o.Now, h.log); err != nil {
		return nil, err
	}
	ctx, h.stop = context.WithCancel(context.WithoutCancel(ctx))
	defer func() {
		if err != nil {
			err = errors.Join(err, h.end())
		}
	}()
	if h.nl, err = netlink.NewHandle(unix.NETLINK_ROUTE); err != nil {
		return nil, err
	}
	if h.events, err = nl.Subscribe(unix.NETLINK_ROUTE, unix.RTNLGRP_LINK, unix.RTNLGRP_IPV4_IFADDR, unix.RTNLGRP_IPV6_IFADDR); err != nil {
		return nil, err
	}
	if err := h.prepare(); err != nil {
		return nil, err
	}
	h.wg.Go(func() { h.gate.run(ctx) })
	h.wg.Go(func() { h.watch(ctx) })
	h.wg.Go(func() { h.run(ctx) })
	return h, nil
}

// prepare removes left addresses, and tries now what Take will do: behind the
// shut gate nobody notices.
func (h *Holder) prepare() error {
	host, err := survey(h.nl)
	if err != nil {
		return err
	}
	for _, p := range h.places {
		if err := errors.Join(host.fixed(p.addr()), host.remove(p.addr())); err != nil {
			return err
		}
	}
	for _, p := range h.places {
		if err := p.locate(host, h.o.Interface); err != nil {
			return err
		}
		w, err := openWire(p.link, p.addr())
		if err != nil {
			return err
		}
		h.wg.Go(w.close) // which takes the kernel some time
		if err := errors.Join(add(h.nl, p.link, p.bound), remove(h.nl, p.link, p.bound)); err != nil {
			return err
		}
	}
	h.known(h.places)
	return nil
}

// Take takes all addresses for this host, until the deadline unless Hold extends
// it. Addresses that this host answers for already stay as they are. The deadline is
// asked for when the kernel is about to answer: whoever wants this host to be silent
// makes it 0 before he calls Silence, and then it is, wherever a Take may be.
//
// It first asks for the probe time whether another host has an address; one that
// does keeps it, and is named with its hardware address in the error, of
// CodeConflict. The other addresses are taken all the same, so an error does not
// mean that this host has none: see Status. Take may be repeated at any time.
func (h *Holder) Take(ctx context.Context, until func() controllerlink.Instant) error {
	order := h.gate.order()
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return errShut
	}
	host, err := survey(h.nl)
	if err != nil {
		return err
	}
	var missing []*place // a wire tells which of them can still be taken
	for _, p := range h.places {
		if p.wire != nil && h.gate.answers() && host.find(p.addr()) != nil {
			continue
		}
		h.drop(p)
		p.err = p.attach(host, h.o.Interface)
		missing = append(missing, p)
	}
	h.probe(host, missing)
	if err := ctx.Err(); err != nil {
		return h.undo(missing, err)
	}
	for _, p := range missing {
		if p.err == nil {
			p.err = add(h.nl, p.link, p.bound)
		}
		if p.err != nil {
			h.drop(p)
		}
	}
	if slices.ContainsFunc(h.places, func(p *place) bool { return p.wire != nil }) {
		if err := h.gate.open(until(), order); err != nil {
			return h.undo(missing, err)
		}
	}
	var errs []error
	for _, p := range missing {
		if w := p.wire; w != nil {
			p.since, p.beats = time.Now(), 0
			h.present(p)
			h.wg.Go(func() { w.listen(func(mac net.HardwareAddr) { h.claimed(w, mac) }) })
		}
		errs = append(errs, p.err)
	}
	h.known(missing)
	return errors.Join(errs...)
}

// undo ends a Take that did not come to its end, for the reason err.
func (h *Holder) undo(missing []*place, err error) error {
	errs := []error{err}
	for _, p := range missing {
		if p.wire == nil {
			continue
		}
		h.drop(p)
		if !errors.Is(err, errShut) { // that is this host's own will, and no fault of the address
			p.err = err
		}
		errs = append(errs, remove(h.nl, p.link, p.bound))
	}
	h.known(missing)
	return errors.Join(errs...)
}

// known notes that the caller learns how it stands with these places, so that
// report need not tell him.
func (h *Holder) known(places []*place) {
	for _, p := range places {
		p.reported = p.status(h.gate.answers())
	}
}

// probe asks for all addresses at once whether anybody has them.
func (h *Holder) probe(host host, places []*place) {
	var wg sync.WaitGroup
	for _, p := range places {
		if p.wire == nil {
			continue
		}
		wg.Go(func() {
			claimants, err := p.wire.ask(h.o.ProbeTime)
			for _, mac := range claimants {
				if !host.owns(mac) {
					err = p.foreign(mac)
				}
			}
			p.err = err
		})
	}
	wg.Wait()
}

// Hold lets this host answer for the addresses until a later deadline. It costs
// next to nothing, does not wait, and has no effect unless the addresses were
// taken. If the deadline before has passed, the host answers again.
func (h *Holder) Hold(until controllerlink.Instant) { h.gate.extend(until) }

// Silence makes the kernel stop to answer for the addresses, at once, and ends a
// Take that is under way. The addresses stay on the interface until Release.
func (h *Holder) Silence() error { return h.gate.shut() }

// Release gives the addresses up: first Silence, then they are removed. It may be
// repeated.
func (h *Holder) Release() error {
	err := h.Silence()
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return err
	}
	return errors.Join(err, h.release())
}

func (h *Holder) release() error {
	host, err := survey(h.nl)
	errs := []error{err}
	for _, p := range h.places {
		h.drop(p)
		p.err = nil
		errs = append(errs, host.remove(p.addr()))
	}
	h.known(h.places)
	return errors.Join(errs...)
}

// drop forgets that the address is here. The kernel removes it at the end of its
// lifetime, and is silent or about to be.
func (h *Holder) drop(p *place) {
	if p.wire != nil {
		h.wg.Go(p.wire.close)
	}
	p.wire, p.since, p.claimant = nil, time.Time{}, nil
}

// Check returns nil when all is as it should be: after a Take, this host has all
// addresses for itself and answers for them; otherwise nobody has configured
// them here.
func (h *Holder) Check() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	host, err := h.inspect()
	h.poke() // for run to report what was found
	errs := []error{err, h.gate.refusal()}
	for _, p := range h.places {
		errs = append(errs, p.problem())
		if p.wire == nil {
			errs = append(errs, host.fixed(p.addr()))
		}
	}
	return errors.Join(errs...)
}

// Status tells of each address, in the order of the options.
func (h *Holder) Status() []futago.AddressStatus {
	h.mu.Lock()
	defer h.mu.Unlock()
	var all []futago.AddressStatus
	for _, p := range h.places {
		all = append(all, p.status(h.gate.answers()))
	}
	return all
}

// Close releases the addresses and takes the gate away.
func (h *Holder) Close() error {
	err := h.Release()
	h.mu.Lock()
	if h.closed {
		h.mu.Unlock()
		return nil
	}
	h.closed = true
	h.mu.Unlock()
	return errors.Join(err, h.end())
}

// end undoes what Open did, as far as it came.
func (h *Holder) end() error {
	h.stop()
	if h.events != nil {
		h.events.Close()
	}
	h.wg.Wait()
	if h.nl != nil {
		h.nl.Close()
	}
	return h.gate.remove()
}
