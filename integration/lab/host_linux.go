package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"
)

// Host is one machine of the lab: a network namespace with a loopback and an
// interface eth0, some with an eth1 as well.
type Host struct {
	lab        *Lab
	name       string
	index      int
	ns         *namespace
	interfaces []*Interface
}

func newHost(l *Lab, name string, index int) (*Host, error) {
	ns, err := newNamespace()
	if err != nil {
		return nil, err
	}
	h := &Host{lab: l, name: name, index: index, ns: ns}
	err = ns.do(func() error {
		// Addresses are there at once and no router is looked for.
		for _, key := range []string{"all", "default"} {
			for k, v := range map[string]string{"accept_dad": "0", "accept_ra": "0"} {
				path := "/proc/sys/net/ipv6/conf/" + key + "/" + k
				if err := os.WriteFile(path, []byte(v), 0o644); err != nil && !errors.Is(err, os.ErrNotExist) {
					return err
				}
			}
		}
		// Receivers take the usual ports without being root.
		return os.WriteFile("/proc/sys/net/ipv4/ip_unprivileged_port_start", []byte("0"), 0o644)
	})
	if err == nil {
		err = h.withNetlink(func(nl *netlink.Handle) error {
			lo, err := nl.LinkByName("lo")
			if err != nil {
				return err
			}
			return nl.LinkSetUp(lo)
		})
	}
	if err != nil {
		ns.close()
		return nil, err
	}
	return h, nil
}

// Name is the host's name in the lab.
func (h *Host) Name() string { return h.name }

// Scratch is the lab's scratch directory.
func (h *Host) Scratch() string { return h.lab.dir }

// Interface returns one of the host's interfaces, "eth0" or "eth1". It panics
// when there is none of that name, which is a fault of the test.
func (h *Host) Interface(name string) *Interface {
	for _, i := range h.interfaces {
		if i.net.name == name {
			return i
		}
	}
	panic(fmt.Sprintf("lab: host %s has no interface %q", h.name, name))
}

// Interfaces lists the host's interfaces: eth0, and eth1 where there is one.
func (h *Host) Interfaces() []*Interface { return slices.Clone(h.interfaces) }

// Addr is the IPv4 address of eth0, 10.77.0.10 for the first host and so on.
func (h *Host) Addr() netip.Addr { return h.interfaces[0].Addr() }

// Addr6 is the IPv6 address of eth0, fd77::a for the first host and so on.
func (h *Host) Addr6() netip.Addr { return h.interfaces[0].Addr6() }

// AddrPort is Addr with a port.
func (h *Host) AddrPort(port uint16) netip.AddrPort { return netip.AddrPortFrom(h.Addr(), port) }

// withNetlink lends fn a netlink socket inside the host.
func (h *Host) withNetlink(fn func(*netlink.Handle) error) error {
	nl, err := netlink.NewHandleAt(netns.NsHandle(h.ns.file.Fd()), unix.NETLINK_ROUTE)
	if err != nil {
		return fmt.Errorf("netlink: %w", err)
	}
	defer nl.Close()
	return fn(nl)
}

// SetGateway gives the host a default route. The gateway forwards nothing.
func (h *Host) SetGateway(gateway netip.Addr) error {
	return h.withNetlink(func(nl *netlink.Handle) error { return nl.RouteReplace(&netlink.Route{Gw: gateway.AsSlice()}) })
}

// Do runs fn on a thread inside the host's network namespace: sockets that fn
// makes on the same goroutine belong to the host, also after fn. Goroutines
// that fn starts are not inside.
func (h *Host) Do(fn func() error) error { return h.ns.enter(fn) }

// DialContext connects from the host. The address must be a literal, for name
// resolution would take place outside. It fits http.Transport.DialContext.
func (h *Host) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	if err := literal(address); err != nil {
		return nil, err
	}
	var c net.Conn
	err := h.ns.enter(func() (err error) {
		var d net.Dialer
		c, err = d.DialContext(ctx, network, address)
		return err
	})
	return c, err
}

// Listen opens a listening stream socket on the host.
func (h *Host) Listen(ctx context.Context, network, address string) (net.Listener, error) {
	if err := literal(address); err != nil {
		return nil, err
	}
	var l net.Listener
	err := h.ns.enter(func() (err error) {
		var lc net.ListenConfig
		l, err = lc.Listen(ctx, network, address)
		return err
	})
	return l, err
}

// ListenPacket opens a datagram socket on the host.
func (h *Host) ListenPacket(ctx context.Context, network, address string) (net.PacketConn, error) {
	if err := literal(address); err != nil {
		return nil, err
	}
	var c net.PacketConn
	err := h.ns.enter(func() (err error) {
		var lc net.ListenConfig
		c, err = lc.ListenPacket(ctx, network, address)
		return err
	})
	return c, err
}

func literal(address string) error {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return err
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return fmt.Errorf("port of %q is not a number", address)
	}
	if host == "" {
		return nil
	}
	if _, err := netip.ParseAddr(host); err != nil {
		return fmt.Errorf("host of %q is not a valid address", address)
	}
	return nil
}

// PowerOff does to the host what a power cut does as far as others can see:
// its links go dead first, so that no socket says good-bye, then every process
// on it is killed, and addresses, devices and rules of nftables that these had
// added are gone.
// What its processes wrote without a flush survives, unlike in a true power
// cut, which takes a virtual machine.
func (h *Host) PowerOff() error {
	if err := h.setPower(true); err != nil {
		return err
	}
	if err := h.Kill9(); err != nil {
		return err
	}
	return h.forget()
}

// PowerOn puts the links back into the state they had, or were given
// meanwhile. Processes are started anew by the caller.
func (h *Host) PowerOn() error { return h.setPower(false) }

func (h *Host) setPower(off bool) error {
	l := h.lab
	l.mu.Lock()
	defer l.mu.Unlock()
	l.off[h.name] = off
	return l.changeLocked(touching(h), func(*Link) {})
}

// Kill9 kills every process on the host, started by the lab or by one of its
// processes, and returns when they are gone. None sees another one die. Links
// and addresses stay.
func (h *Host) Kill9() error {
	deadline := time.Now().Add(10 * time.Second)
	for {
		pids := h.pids()
		if len(pids) == 0 {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("processes %v of host %s do not die", pids, h.name)
		}
		// Stop all before killing any: none may see another one die.
		for _, sig := range []unix.Signal{unix.SIGSTOP, unix.SIGKILL} {
			for _, pid := range pids {
				_ = unix.Kill(pid, sig) // it may be gone by now
			}
		}
		time.Sleep(2 * time.Millisecond)
	}
}

// Processes are the living ones of that name (comm) on the host, the oldest first.
func (h *Host) Processes(name string) (pids []int) {
	began := map[int]uint64{}
	for _, pid := range h.pids() {
		comm, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid))
		if err != nil || strings.TrimSuffix(string(comm), "\n") != name {
			continue
		}
		if start, err := startTime(pid); err == nil {
			began[pid] = start
			pids = append(pids, pid)
		}
	}
	slices.SortFunc(pids, func(a, b int) int { return cmp.Or(cmp.Compare(began[a], began[b]), a-b) })
	return pids
}

// pids finds the live processes inside the host.
func (h *Host) pids() []int {
	self := os.Getpid()
	var pids []int
	for pid := range allProcesses() {
		if pid == self {
			continue
		}
		var st unix.Stat_t
		if unix.Stat(fmt.Sprintf("/proc/%d/ns/net", pid), &st) == nil && st.Ino == h.ns.inode {
			pids = append(pids, pid)
		}
	}
	return pids
}

// ClockJump would move the host's wall clock. The kernel's time namespaces
// cover the monotonic and the boot clock only, and receive time stamps come from
// the one wall clock that all namespaces share; so it always returns an error
// that is [ErrUnsupported]. Jumps of the clock are tested in virtual machines.
func (h *Host) ClockJump(time.Duration) error {
	return fmt.Errorf("%w: hosts of a lab share the machine's wall clock; use a virtual machine", ErrUnsupported)
}
