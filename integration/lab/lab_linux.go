package lab

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/test/tier"
)

// Fabric is what carries the frames between the hosts.
type Fabric int

const (
	// Bridge is the kernel's own bridge: fast (some 10^6 frames/s), can only
	// cut links. The default.
	Bridge Fabric = iota
	// Switch is a switch in this process over TAP devices. It can do all that
	// a [Link] says, and carries some 10^5 frames/s.
	Switch
)

// Config describes a lab. The zero value is two managers, a witness and one
// device on a kernel bridge.
type Config struct {
	// Hosts names the hosts, at most 200. Default: a, b, w, d1.
	Hosts []string
	// Second names those that have a second interface, eth1, as well. It is on
	// a network of its own, which shares nothing with the first.
	Second []string
	Fabric Fabric
	// Seed fixes which frames a Switch loses, doubles and reorders: the n-th
	// frame of a link has the same fate in every run. 0 is a seed like others.
	Seed uint64
	// Logger hears of faults and of processes that start and end. Default: discard.
	Logger *slog.Logger
}

// Lab is a running network of hosts. All methods may be called at any time
// from any goroutine.
type Lab struct {
	Links // on all networks

	log    *slog.Logger
	dir    string // scratch, its name carries the owner
	hosts  []*Host
	byName map[string]*Host

	mu     sync.Mutex // guards what is below, and each Interface.links
	procs  []*Process
	disks  []disk
	off    map[string]bool
	closed bool
}

// ErrUnsupported is the cause of what this machine, or this fabric, cannot do.
var ErrUnsupported = errors.New("not supported")

// New builds a lab for one test and closes it at the end of the test. It skips
// the test where labs cannot be built, and says why.
func New(t testing.TB, cfg Config) *Lab {
	t.Helper()
	tier.Lab(t)
	if err := Supported(); err != nil {
		t.Skipf("no lab on this machine: %v", err)
	}
	l, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Close(); err != nil {
			t.Errorf("close the lab: %v", err)
		}
	})
	return l
}

// Open builds a lab. It first removes what labs of dead processes left behind.
func Open(cfg Config) (_ *Lab, err error) {
	if len(cfg.Hosts) == 0 {
		cfg.Hosts = []string{"a", "b", "w", "d1"}
	}
	if len(cfg.Hosts) > 200 {
		return nil, fmt.Errorf("%d hosts are too many; use at most 200", len(cfg.Hosts))
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if err := Sweep(); err != nil {
		return nil, fmt.Errorf("sweep up after dead labs: %w", err)
	}
	l := &Lab{
		log:    cfg.Logger.With("component", "lab"),
		byName: make(map[string]*Host),
		off:    make(map[string]bool),
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, l.Close())
		}
	}()
	if l.dir, err = makeScratch(); err != nil {
		return nil, err
	}
	for i, name := range cfg.Hosts {
		if name == "" || filepath.Base(name) != name || l.byName[name] != nil {
			return nil, fmt.Errorf("host name %q is empty, doubled or no file name", name)
		}
		h, err := newHost(l, name, i)
		if err != nil {
			return nil, fmt.Errorf("host %s: %w", name, err)
		}
		l.hosts = append(l.hosts, h)
		l.byName[name] = h
	}
	l.Links = Links{lab: l}
	for i, names := range [][]string{cfg.Hosts, cfg.Second} {
		if len(names) == 0 {
			continue
		}
		n, err := newNetwork(i, cfg)
		if err != nil {
			return nil, err
		}
		l.networks = append(l.networks, n)
		for _, h := range l.hosts {
			if !slices.Contains(names, h.name) {
				continue
			}
			if err := n.attach(h); err != nil {
				return nil, fmt.Errorf("attach host %s: %w", h.name, err)
			}
		}
		if len(n.members) != len(names) {
			return nil, fmt.Errorf("%v for network %s are not all hosts, or not all different", names, n.name)
		}
		if err := n.start(); err != nil {
			return nil, err
		}
	}
	return l, nil
}

// waitUp waits until a device carries frames: the kernel notices a new carrier
// somewhat later than it is there, and drops frames until then.
func waitUp(nl *netlink.Handle, name string) error {
	for range 5000 {
		link, err := nl.LinkByName(name)
		if err != nil {
			return err
		}
		if s := link.Attrs().OperState; s == netlink.OperUp || s == netlink.OperUnknown {
			return nil
		}
		time.Sleep(time.Millisecond)
	}
	return fmt.Errorf("device %s does not come up", name)
}

// Dir is a scratch directory on the machine's own disk. It is removed by Close.
func (l *Lab) Dir() string { return l.dir }

// Hosts lists the hosts in the order of the configuration.
func (l *Lab) Hosts() []*Host { return slices.Clone(l.hosts) }

// Host returns a host by name. It panics when there is none, which is a fault
// of the test.
func (l *Lab) Host(name string) *Host {
	h := l.byName[name]
	if h == nil {
		panic(fmt.Sprintf("lab: no host %q", name))
	}
	return h
}

// Addr is the IPv4 address of a host inside the lab.
func (l *Lab) Addr(name string) netip.Addr { return l.Host(name).Addr() }

// Close kills every process of the lab and removes all that it made. It may be
// called twice.
func (l *Lab) Close() error {
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return nil
	}
	l.closed = true
	procs, disks := l.procs, l.disks
	l.mu.Unlock()

	var errs []error
	for _, d := range disks {
		d.release() // a process stuck on a hanging disk cannot die
	}
	for _, p := range procs {
		p.kill()
	}
	for _, h := range l.hosts {
		errs = append(errs, h.Kill9())
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	for _, p := range procs {
		select {
		case <-p.done:
		case <-ctx.Done():
			errs = append(errs, fmt.Errorf("process %d (%s) does not die", p.PID(), p.name))
		}
	}
	for _, d := range slices.Backward(disks) {
		errs = append(errs, d.unmount())
	}
	for _, n := range l.networks {
		errs = append(errs, n.fabric.close())
	}
	for _, h := range l.hosts {
		h.ns.close()
	}
	if l.dir != "" {
		errs = append(errs, os.RemoveAll(l.dir))
	}
	return errors.Join(errs...)
}

// Supported tells why a lab cannot be built here, or returns nil.
func Supported() error {
	ns, err := newNamespace()
	if err != nil {
		if errors.Is(err, unix.EPERM) {
			return fmt.Errorf("%w: the right to make network namespaces is missing; run as root: %w", ErrUnsupported, err)
		}
		return fmt.Errorf("%w: %w", ErrUnsupported, err)
	}
	ns.close()
	return nil
}
