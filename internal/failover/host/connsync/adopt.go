package connsync

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"net"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/net/ipv4"
	"golang.org/x/sys/unix"
)

// From the kernel's ip_vs_sync.c, protocol version 1.
const (
	flagTunnel     = 2
	tcpEstablished = 1
	perMessage     = 16 // IPv6 connections that fit any MTU
)

// Connection is one that the other director has announced.
type Connection struct {
	Client, Service, Server netip.AddrPort
	Protocol                uint8
	expires                 uint32 // seconds
}

// AdoptTunnels attaches inherited connections to real servers that were just added to the table.
// The kernel tunnels no packet of a connection without a server, and it only attaches one when
// the connection is announced. So this announces them again, to this host only.
func AdoptTunnels(wanted func(Connection) bool) error {
	family, err := netlink.GenlFamilyGet("IPVS")
	if err != nil {
		return err
	}
	running, err := list(family.ID)
	settings, syncs := running[receiver]
	if err != nil || !syncs {
		return err
	}
	table, err := os.Open("/proc/net/ip_vs_conn_sync")
	if err != nil {
		return err
	}
	defer table.Close()
	link, err := net.InterfaceByName(settings.Interface)
	if err != nil {
		return err
	}
	socket, err := new(net.ListenConfig).ListenPacket(context.Background(), "udp4", ":0")
	if err != nil {
		return err
	}
	defer socket.Close()
	local := ipv4.NewPacketConn(socket)
	if err := errors.Join(local.SetMulticastInterface(link), local.SetMulticastLoopback(true), local.SetMulticastTTL(0)); err != nil {
		return err
	}
	var batch []Connection
	lines := bufio.NewScanner(table)
	for more, sent := true, 0; more; {
		more = lines.Scan()
		if more {
			if c, ok := parseConnection(lines.Text()); ok && wanted(c) {
				batch = append(batch, c)
			}
		}
		if len(batch) == perMessage || !more && len(batch) > 0 {
			if _, err := socket.WriteTo(message(settings.ID, batch), &net.UDPAddr{IP: net.IPv4(224, 0, 0, 81), Port: 8848}); err != nil {
				return err
			}
			batch, sent = batch[:0], sent+1
			if sent%32 == 0 {
				time.Sleep(time.Millisecond) // the receiver's buffer holds about 90 messages
			}
		}
	}
	return lines.Err()
}

// parseConnection accepts only inherited connections that are established, and UDP flows.
func parseConnection(line string) (c Connection, ok bool) {
	f := strings.Fields(line)
	if len(f) != 10 || f[8] != "SYNC" {
		return c, false
	}
	switch {
	case f[0] == "TCP" && f[7] == "ESTABLISHED":
		c.Protocol = unix.IPPROTO_TCP
	case f[0] == "UDP" && f[7] == "UDP":
		c.Protocol = unix.IPPROTO_UDP
	default:
		return c, false
	}
	ok = true
	for i, to := range []*netip.AddrPort{&c.Client, &c.Service, &c.Server} {
		raw, err1 := hex.DecodeString(strings.ReplaceAll(f[1+2*i], ":", ""))
		port, err2 := strconv.ParseUint(f[2+2*i], 16, 16)
		address, valid := netip.AddrFromSlice(raw)
		*to = netip.AddrPortFrom(address, uint16(port))
		ok = ok && err1 == nil && err2 == nil && valid && address.BitLen() == c.Client.Addr().BitLen()
	}
	expires, err := strconv.ParseUint(f[9], 10, 32)
	c.expires = uint32(expires)
	return c, ok && err == nil && expires > 0 && c.Client.Port() != 0 // port 0 is a persistence template
}

func message(id int, batch []Connection) []byte {
	order := binary.BigEndian
	b := []byte{0, byte(id), 0, 0, byte(len(batch)), 1, 0, 0}
	for _, c := range batch {
		kind, size, state := byte(0), uint16(36), uint16(0)
		if c.Client.Addr().Is6() {
			kind, size = 1, 72
		}
		if c.Protocol == unix.IPPROTO_TCP {
			state = tcpEstablished
		}
		b = order.AppendUint32(order.AppendUint16(append(b, kind, c.Protocol), size), flagTunnel)
		for _, v := range []uint16{state, c.Client.Port(), c.Service.Port(), c.Server.Port()} {
			b = order.AppendUint16(b, v)
		}
		b = order.AppendUint32(order.AppendUint32(b, 0), c.expires) // the kernel keeps the firewall mark that it has
		for _, a := range []netip.AddrPort{c.Client, c.Service, c.Server} {
			b = append(b, a.Addr().AsSlice()...)
		}
	}
	order.PutUint16(b[2:], uint16(len(b)))
	return b
}
