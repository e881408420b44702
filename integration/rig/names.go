package rig

import (
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"

	"golang.org/x/net/dns/dnsmessage"
)

// zone has a name for each host of the lab.
const zone = ".rig.test"

// nameServer answers on d1.
type nameServer struct {
	rig     *Rig
	ignored sync.Map // of netip.Addr
}

func (r *Rig) startNameServer() {
	d1 := r.Lab.Host("d1")
	err := os.WriteFile(r.Scratch("resolv.conf"), []byte("nameserver "+d1.Addr().String()+"\n"), 0o600)
	if err != nil {
		r.TB.Fatal(err)
	}
	c, err := d1.ListenPacket(r.TB.Context(), "udp4", d1.AddrPort(53).String())
	if err != nil {
		r.TB.Fatal(err)
	}
	r.names = &nameServer{rig: r}
	var serving sync.WaitGroup
	serving.Go(func() { r.names.serve(c) })
	r.TB.Cleanup(func() {
		_ = c.Close()
		serving.Wait()
	})
}

func (s *nameServer) serve(c net.PacketConn) {
	buf := make([]byte, 1500)
	for {
		n, from, err := c.ReadFrom(buf)
		if err != nil {
			return
		}
		_, ignored := s.ignored.Load(netip.MustParseAddrPort(from.String()).Addr())
		var m dnsmessage.Message
		if ignored || m.Unpack(buf[:n]) != nil || len(m.Questions) != 1 {
			continue
		}
		reply, err := s.answer(m.ID, m.Questions[0]).Pack()
		if err == nil {
			_, _ = c.WriteTo(reply, from) // the client asks again
		}
	}
}

func (s *nameServer) answer(id uint16, q dnsmessage.Question) *dnsmessage.Message {
	m := &dnsmessage.Message{
		ID: id, Response: true, Authoritative: true, RCode: dnsmessage.RCodeNameError,
		Questions: []dnsmessage.Question{q},
	}
	for _, h := range s.rig.Lab.Hosts() {
		if !strings.EqualFold(q.Name.String(), h.Name()+zone+".") {
			continue
		}
		m.RCode = dnsmessage.RCodeSuccess
		if q.Type == dnsmessage.TypeA {
			header := dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}
			m.Answers = []dnsmessage.Resource{{Header: header, Body: &dnsmessage.AResource{A: h.Addr().As4()}}}
		}
	}
	return m
}

// SetDNS makes the name server answer a host, or ignore it. It needs [Options.Names].
func (r *Rig) SetDNS(host string, answers bool) {
	if answers {
		r.names.ignored.Delete(r.Lab.Addr(host))
	} else {
		r.names.ignored.Store(r.Lab.Addr(host), true)
	}
}

// published is the address under which the others know a host's port.
func (r *Rig) published(host string, port uint16) string {
	address := r.addr(host, port)
	if r.names == nil {
		return address
	}
	return strings.Replace(address, r.Lab.Addr(host).String(), host+zone, 1)
}

// resolving returns the command that runs a program with the rig's name server, under the same process ID.
func (r *Rig) resolving(program string, args []string) (string, []string) {
	if r.names == nil {
		return program, args
	}
	const script = `mount --bind "$0" /etc/resolv.conf && exec "$@"`
	return "unshare", slices.Concat([]string{"--mount", "sh", "-c", script, r.Scratch("resolv.conf"), program}, args)
}
