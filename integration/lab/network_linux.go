package lab

import (
	"errors"
	"fmt"
	"time"
)

// network is one cable with a fabric in the middle, and the interfaces on it.
type network struct {
	name    string // of the interfaces: eth0, eth1
	subnet  byte   // 10.N.0.0/24 and fdN::/64, N in hexadecimal digits that read alike
	fabric  fabric
	members []*Interface // each at its index
}

// fabric carries the frames of one network. Links are directed.
type fabric interface {
	attach(i *Interface) error
	// start is called when all interfaces are attached.
	start(members []*Interface) error
	// settle waits until the fabric's end of a cable carries frames.
	settle(i *Interface) error
	// set changes all of the links in one step, as far as a fabric can.
	set(changes []change) error
	// plug connects or disconnects an interface's cable.
	plug(i *Interface, in bool) error
	stats(from, to *Interface) LinkStats
	close() error
}

// change is a new state of one direction.
type change struct {
	from, to *Interface
	link     Link
}

func newNetwork(index int, cfg Config) (_ *network, err error) {
	n := &network{name: fmt.Sprintf("eth%d", index), subnet: byte(77 + index)}
	switch cfg.Fabric {
	case Bridge:
		n.fabric, err = newBridge()
	case Switch:
		n.fabric = newSwitch(cfg.Seed + uint64(index))
	default:
		err = fmt.Errorf("fabric %d is unknown", cfg.Fabric)
	}
	return n, err
}

func (n *network) attach(h *Host) error {
	i := newInterface(h, n, len(n.members))
	if err := n.fabric.attach(i); err != nil {
		return err
	}
	h.interfaces = append(h.interfaces, i)
	n.members = append(n.members, i)
	return i.configure()
}

func (n *network) start() error {
	if err := n.fabric.start(n.members); err != nil {
		return err
	}
	for _, i := range n.members {
		if err := i.addNeighbours(); err != nil {
			return fmt.Errorf("neighbours of host %s: %w", i.host.name, err)
		}
		if err := i.settle(); err != nil {
			return fmt.Errorf("host %s: %w", i.host.name, err)
		}
	}
	return nil
}

// Link is the state of the way from one host to another. The zero value is a
// healthy link. Everything but Cut needs the [Switch].
type Link struct {
	// Cut drops every frame, silently, as a cable does that is pulled
	// somewhere between two switches.
	Cut bool
	// Loss, Duplicate and Reorder are the shares of frames, 0 to 1, that are
	// lost, sent twice, and sent at once in spite of Delay (so that they
	// overtake others).
	Loss, Duplicate, Reorder float64
	// Delay holds each frame back; Jitter adds 0 to Jitter, evenly spread.
	// The order is kept but for Reorder.
	Delay, Jitter time.Duration
	// MTU, unless 0, silently drops larger packets.
	MTU int
}

func (l Link) shaped() bool {
	l.Cut = false
	return l != Link{}
}

func (l Link) validate() error {
	for _, p := range []float64{l.Loss, l.Duplicate, l.Reorder} {
		if p < 0 || p > 1 {
			return fmt.Errorf("a share of %v is not within 0 and 1", p)
		}
	}
	if l.Delay < 0 || l.Jitter < 0 {
		return errors.New("a delay is negative")
	}
	return nil
}

// LinkStats counts what a link did with frames to one host (no group frames)
// since the lab was built. The Bridge counts only Cut, group frames included.
type LinkStats struct {
	Passed, Cut, Lost, Duplicated, Reordered, Overflowed uint64
}

func (s *LinkStats) add(t LinkStats) {
	s.Passed += t.Passed
	s.Cut += t.Cut
	s.Lost += t.Lost
	s.Duplicated += t.Duplicated
	s.Reordered += t.Reordered
	s.Overflowed += t.Overflowed
}

// Links are the ways between the hosts: those of a [Lab] on all of its
// networks, those of [Lab.On] on one. A method that names two hosts is about
// the networks that both are on. What it does to one network happens in one step on
// the [Bridge], within some 10 ms, and link by link on the [Switch], within less.
type Links struct {
	lab      *Lab
	networks []*network
}

// On returns the ways of one network, that of the interfaces "eth0" or "eth1",
// which can be cut without the other. It panics when there is no such network.
func (l *Lab) On(name string) Links {
	for _, n := range l.networks {
		if n.name == name {
			return Links{lab: l, networks: []*network{n}}
		}
	}
	panic(fmt.Sprintf("lab: no network %q", name))
}

// ways chooses directions.
type ways func(from, to *Host) bool

func oneWay(a, b *Host) ways { return func(from, to *Host) bool { return from == a && to == b } }

func bothWays(a, b *Host) ways {
	return func(from, to *Host) bool { return from == a && to == b || from == b && to == a }
}

func touching(h *Host) ways { return func(from, to *Host) bool { return from == h || to == h } }

// change applies f to the present state of the chosen directions.
func (v Links) change(which ways, f func(*Link)) error {
	v.lab.mu.Lock()
	defer v.lab.mu.Unlock()
	return v.changeLocked(which, f)
}

func (v Links) changeLocked(which ways, f func(*Link)) error {
	l := v.lab
	if l.closed {
		return errClosed
	}
	found := false
	for _, n := range v.networks {
		var changes []change
		for _, from := range n.members {
			for _, to := range n.members {
				if from == to || !which(from.host, to.host) {
					continue
				}
				link := from.links[to.index]
				f(&link)
				if err := link.validate(); err != nil {
					return fmt.Errorf("link %s to %s: %w", from.host.name, to.host.name, err)
				}
				from.links[to.index] = link
				if l.off[from.host.name] || l.off[to.host.name] {
					link.Cut = true
				}
				changes = append(changes, change{from, to, link})
				l.log.Info("link set", "network", n.name, "from", from.host.name, "to", to.host.name, "link", fmt.Sprintf("%+v", link))
			}
		}
		if len(changes) == 0 {
			continue
		}
		found = true
		if err := n.fabric.set(changes); err != nil {
			return fmt.Errorf("network %s: %w", n.name, err)
		}
	}
	if !found && len(l.hosts) > 1 {
		return errors.New("there is no such link")
	}
	return nil
}

// Shape sets the way from one host to another to exactly link. It returns
// when every frame sent from now on is treated so.
func (v Links) Shape(from, to string, link Link) error {
	return v.change(oneWay(v.lab.Host(from), v.lab.Host(to)), func(k *Link) { *k = link })
}

// Cut pulls the cable between two hosts: frames are dropped in both
// directions, those of connections that exist included; nobody is told.
func (v Links) Cut(a, b string) error {
	return v.change(bothWays(v.lab.Host(a), v.lab.Host(b)), cut)
}

// CutOneWay drops the frames from one host to another, not those that come back.
func (v Links) CutOneWay(from, to string) error {
	return v.change(oneWay(v.lab.Host(from), v.lab.Host(to)), cut)
}

func cut(k *Link) { k.Cut = true }

func heal(k *Link) { *k = Link{} }

// Heal makes the link between two hosts whole in both directions and takes
// every shaping from it.
func (v Links) Heal(a, b string) error {
	return v.change(bothWays(v.lab.Host(a), v.lab.Host(b)), heal)
}

// HealAll heals every link. Hosts that are powered off stay cut off.
func (v Links) HealAll() error {
	return v.change(func(*Host, *Host) bool { return true }, heal)
}

// Isolate cuts a host from all others.
func (v Links) Isolate(name string) error { return v.change(touching(v.lab.Host(name)), cut) }

// Rejoin heals all links of a host.
func (v Links) Rejoin(name string) error { return v.change(touching(v.lab.Host(name)), heal) }

// Loss makes one direction lose a share (0 to 1) of its frames. It needs the
// [Switch].
func (v Links) Loss(from, to string, share float64) error {
	return v.change(oneWay(v.lab.Host(from), v.lab.Host(to)), func(k *Link) { k.Loss = share })
}

// Delay holds the frames of one direction back by d and 0 to jitter more. It
// needs the [Switch].
func (v Links) Delay(from, to string, d, jitter time.Duration) error {
	return v.change(oneWay(v.lab.Host(from), v.lab.Host(to)), func(k *Link) { k.Delay, k.Jitter = d, jitter })
}

// Stats tells what the links from one host to another did.
func (v Links) Stats(from, to string) (sum LinkStats) {
	for _, n := range v.networks {
		for _, a := range n.members {
			for _, b := range n.members {
				if a != b && a.host.name == from && b.host.name == to {
					sum.add(n.fabric.stats(a, b))
				}
			}
		}
	}
	return sum
}
