package tickle

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/mdlayher/netlink"
	"golang.org/x/sys/unix"
)

// What the kernel's headers sock_diag.h and inet_diag.h say.
const (
	sockDestroy = 21 // a message's type
	bytecode    = 1  // an attribute's
	opJump      = 1  // steps of a filter
	opSource    = 7

	// In struct inet_diag_msg, which begins with the family.
	idAt, idSize = 4, 48 // struct inet_diag_sockid: two ports, two addresses, and more
	inodeAt      = 68
	messageSize  = 72
)

// open are the states in which a client may believe that it is connected.
const open = 1<<unix.BPF_TCP_ESTABLISHED | 1<<unix.BPF_TCP_SYN_RECV | 1<<unix.BPF_TCP_FIN_WAIT1 | 1<<unix.BPF_TCP_FIN_WAIT2 | 1<<unix.BPF_TCP_CLOSE_WAIT

// socket is the end of a connection in this host's kernel.
type socket struct {
	conn
	family byte
	id     []byte // struct inet_diag_sockid
	inode  uint32 // higher for a newer socket, on the whole
}

// sockets returns the connections to the addresses, the newest ones if there are more
// than limit.
func sockets(addrs []netip.Addr) ([]socket, error) {
	c, err := netlink.Dial(unix.NETLINK_SOCK_DIAG, nil)
	if err != nil {
		return nil, fmt.Errorf("list connections: %w", err)
	}
	defer c.Close()
	attrs, err := netlink.MarshalAttributes([]netlink.Attribute{{Type: bytecode, Data: filter(addrs)}})
	if err != nil {
		return nil, err
	}
	var all []socket
	// Connections over IPv4 are with those over IPv6 when their server listens for both.
	for _, family := range []byte{unix.AF_INET, unix.AF_INET6} {
		answer, err := c.Execute(netlink.Message{
			Header: netlink.Header{Type: unix.SOCK_DIAG_BY_FAMILY, Flags: netlink.Request | netlink.Dump},
			Data:   append(request(family, make([]byte, idSize)), attrs...),
		})
		if errors.Is(err, unix.ENOENT) {
			continue // a kernel without IPv6
		}
		if err != nil {
			return nil, fmt.Errorf("list connections: %w", err)
		}
		for _, m := range answer {
			if len(m.Data) >= messageSize {
				all = append(all, parse(m.Data))
			}
		}
	}
	if len(all) > limit {
		slices.SortFunc(all, func(a, b socket) int { return cmp.Compare(b.inode, a.inode) })
		all = all[:limit]
	}
	return all, nil
}

// destroy ends connections of this host. Their programs see them aborted.
func destroy(list []socket) error {
	c, err := netlink.Dial(unix.NETLINK_SOCK_DIAG, nil)
	if err != nil {
		return err
	}
	defer c.Close()
	for _, s := range list {
		_, err := c.Execute(netlink.Message{
			Header: netlink.Header{Type: sockDestroy, Flags: netlink.Request | netlink.Acknowledge}, Data: request(s.family, s.id),
		})
		if err != nil && !errors.Is(err, unix.ENOENT) { // else it has ended by itself
			return fmt.Errorf("end the connection of %s: %w", s.client, err)
		}
	}
	return nil
}

// request is a struct inet_diag_req_v2.
func request(family byte, id []byte) []byte {
	b := []byte{family, unix.IPPROTO_TCP, 0, 0}
	b = binary.NativeEndian.AppendUint32(b, open)
	return append(b, id...)
}

// parse reads a struct inet_diag_msg.
func parse(b []byte) socket {
	s := socket{family: b[0], id: b[idAt : idAt+idSize], inode: binary.NativeEndian.Uint32(b[inodeAt:])}
	size := 4
	if s.family == unix.AF_INET6 {
		size = 16
	}
	end := func(port, addr int) netip.AddrPort {
		a, _ := netip.AddrFromSlice(s.id[addr : addr+size])
		return netip.AddrPortFrom(a.Unmap(), binary.BigEndian.Uint16(s.id[port:]))
	}
	s.conn = conn{server: end(0, 4), client: end(2, 20)}
	return s
}

// filter is a program for the kernel that passes what has one of the addresses at
// this host's end. Each of its steps says how many bytes to go on if it holds, and
// how many if not. To end exactly behind the last one is to pass, 4 bytes further not to.
func filter(addrs []netip.Addr) []byte {
	const head = 4
	step := func(code byte, yes, no int) []byte {
		return binary.NativeEndian.AppendUint16([]byte{code, byte(yes)}, uint16(no)) //nolint:gosec // some bytes for each address
	}
	var program []byte
	for _, a := range slices.Backward(addrs) {
		family := byte(unix.AF_INET)
		if a.Is6() {
			family = unix.AF_INET6
		}
		condition := append([]byte{family, byte(a.BitLen()), 0, 0, 0xff, 0xff, 0xff, 0xff}, a.AsSlice()...) // and any port
		size := head + len(condition)
		rest := program
		program = append(step(opSource, size, size+head), condition...)
		if len(rest) > 0 {
			program = append(program, step(opJump, head, head+len(rest))...)
			program = append(program, rest...)
		}
	}
	return program
}
