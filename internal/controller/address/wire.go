package address

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/mdlayher/packet"
	"golang.org/x/net/bpf"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// probes is how often Take asks for an address, spread over the probe time: one
// lost packet must not hide another holder.
const probes = 3

// speech is what hosts on a link say about one address: ARP or neighbour discovery.
type speech struct {
	protocol int
	// claims passes the packets by which a host says that it has the address.
	claims []bpf.Instruction
	// probe asks who has the address and does not say that anybody does.
	probe message
	// announcements say that this host has it, and override what others know.
	announcements []message
}

// message is a packet without its link-layer header.
type message struct {
	to   net.HardwareAddr
	body []byte
}

// wire speaks about one address on one interface.
type wire struct {
	speech
	conn *packet.Conn
	done chan struct{}
}

// openWire opens the socket. What claims the address from now on is not missed.
func openWire(l link, a netip.Addr) (*wire, error) {
	if len(l.mac) != 6 {
		return nil, futago.Errorf(futago.CodeInvalid, "interface %s has no hardware address, so %s cannot be announced", l.name, a).
			WithAction("name an Ethernet interface in floating.interface")
	}
	s := neighbourDiscovery(a, l.mac)
	if a.Is4() {
		s = arp(a, l.mac)
	}
	filter, err := bpf.Assemble(s.claims)
	if err != nil {
		return nil, err
	}
	conn, err := packet.Listen(&net.Interface{Index: l.index, HardwareAddr: l.mac}, packet.Datagram, s.protocol, &packet.Config{Filter: filter})
	if errors.Is(err, unix.EPERM) {
		return nil, futago.Errorf(futago.CodeForbidden, "this process is not permitted to send ARP on %s", l.name).Wrap(err).
			WithAction("run the controller as root, or give it CAP_NET_ADMIN and CAP_NET_RAW")
	}
	if err != nil {
		return nil, fmt.Errorf("interface %s: %w", l.name, err)
	}
	return &wire{speech: s, conn: conn, done: make(chan struct{})}, nil
}

func (w *wire) send(messages ...message) error {
	for _, m := range messages {
		if _, err := w.conn.WriteTo(m.body, &packet.Addr{HardwareAddr: m.to}); err != nil {
			return err
		}
	}
	return nil
}

// ask asks for so long who has the address and returns the hardware addresses of
// those who say so.
func (w *wire) ask(d time.Duration) (claimants []net.HardwareAddr, err error) {
	for range probes {
		if err := w.send(w.probe); err != nil {
			return nil, err
		}
		time.Sleep(d / probes)
	}
	// The socket is read after the time, not during it: should this process have
	// been held up, the answers have been waiting.
	raw, err := w.conn.SyscallConn()
	if err != nil {
		return nil, err
	}
	var buf [1]byte
	err = raw.Read(func(fd uintptr) bool {
		for {
			_, from, err := unix.Recvfrom(int(fd), buf[:], unix.MSG_DONTWAIT)
			if err != nil {
				return true
			}
			if l, ok := from.(*unix.SockaddrLinklayer); ok {
				claimants = append(claimants, l.Addr[:l.Halen])
			}
		}
	})
	return claimants, err
}

// listen calls claimed with the hardware address of each host that says it has
// the address, until the wire is closed.
func (w *wire) listen(claimed func(net.HardwareAddr)) {
	var buf [1]byte
	for {
		_, from, err := w.conn.ReadFrom(buf[:])
		if err != nil {
			select {
			case <-w.done:
				return
			case <-time.After(retry): // the interface went down; it may come back
				continue
			}
		}
		if a, ok := from.(*packet.Addr); ok {
			claimed(a.HardwareAddr)
		}
	}
}

func (w *wire) close() {
	close(w.done)
	_ = w.conn.Close() // nothing depends on it
}

var broadcast = net.HardwareAddr{0xff, 0xff, 0xff, 0xff, 0xff, 0xff}

// arp speaks as RFC 5227 says. The announcement goes out as a request and as a
// reply, for some devices heed only one of them.
func arp(a netip.Addr, mac net.HardwareAddr) speech {
	const request, reply = 1, 2
	packet := func(op uint16, sender, target netip.Addr) message {
		b := []byte{0, 1, 8, 0, 6, 4} // Ethernet, IPv4, and the lengths of their addresses
		b = binary.BigEndian.AppendUint16(b, op)
		b = append(append(b, mac...), sender.AsSlice()...)
		b = append(append(b, make([]byte, 6)...), target.AsSlice()...)
		return message{to: broadcast, body: b}
	}
	return speech{
		protocol:      unix.ETH_P_ARP,
		claims:        passIf(equal{14, 4, binary.BigEndian.Uint32(a.AsSlice())}), // the sender
		probe:         packet(request, netip.IPv4Unspecified(), a),
		announcements: []message{packet(request, a, a), packet(reply, a, a)},
	}
}

// neighbourDiscovery speaks as RFC 4861 and RFC 4862 say.
func neighbourDiscovery(a netip.Addr, mac net.HardwareAddr) speech {
	const (
		solicitation, advertisement = 135, 136
		override                    = 1 << 29
		targetLinkLayer             = 2
	)
	ip := a.As16()
	// Who has an address listens to the group of its last three bytes.
	group := netip.AddrFrom16([16]byte{0: 0xff, 1: 2, 11: 1, 12: 0xff, 13: ip[13], 14: ip[14], 15: ip[15]})
	packet := func(kind byte, from, to netip.Addr, flags uint32, options ...byte) message {
		icmp := binary.BigEndian.AppendUint32([]byte{kind, 0, 0, 0}, flags)
		icmp = append(append(icmp, ip[:]...), options...)
		src, dst := from.As16(), to.As16()
		binary.BigEndian.PutUint16(icmp[2:], Checksum(src[:], dst[:], []byte{0, byte(len(icmp)), 0, unix.IPPROTO_ICMPV6}, icmp))
		b := []byte{6 << 4, 0, 0, 0, 0, byte(len(icmp)), unix.IPPROTO_ICMPV6, 255}
		b = append(append(append(b, src[:]...), dst[:]...), icmp...)
		return message{to: append(net.HardwareAddr{0x33, 0x33}, dst[12:]...), body: b}
	}
	claims := []equal{{6, 1, unix.IPPROTO_ICMPV6}, {40, 1, advertisement}}
	for i := 0; i < len(ip); i += 4 {
		claims = append(claims, equal{uint32(48 + i), 4, binary.BigEndian.Uint32(ip[i:])}) // the target
	}
	return speech{
		protocol: unix.ETH_P_IPV6,
		claims:   passIf(claims...),
		probe:    packet(solicitation, netip.IPv6Unspecified(), group, 0),
		announcements: []message{
			packet(advertisement, a, netip.IPv6LinkLocalAllNodes(), override, append([]byte{targetLinkLayer, 1}, mac...)...),
		},
	}
}

// Checksum is that of the internet protocols, over parts of even length.
func Checksum(parts ...[]byte) uint16 {
	var sum uint32
	for _, p := range parts {
		for i := 0; i < len(p); i += 2 {
			sum += uint32(binary.BigEndian.Uint16(p[i:]))
		}
	}
	for sum > 0xffff {
		sum = sum>>16 + sum&0xffff
	}
	return ^uint16(sum)
}

// equal is a condition on the bytes of a packet.
type equal struct {
	offset uint32
	size   int
	value  uint32
}

// passIf makes a filter that passes the packets that meet all conditions.
func passIf(conditions ...equal) (filter []bpf.Instruction) {
	for i, c := range conditions {
		filter = append(filter,
			bpf.LoadAbsolute{Off: c.offset, Size: c.size},
			bpf.JumpIf{Cond: bpf.JumpNotEqual, Val: c.value, SkipTrue: uint8(2*(len(conditions)-i-1) + 1)})
	}
	return append(filter, bpf.RetConstant{Val: 1}, bpf.RetConstant{Val: 0})
}
