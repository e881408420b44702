// Package dns checks that a name server answers a query.
package dns

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"strings"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/network"
)

// Probe queries one server over UDP, and over TCP if the response is truncated. It uses
// neither the hosts file nor search domains.
type Probe struct {
	Server netip.AddrPort
	Name   string
	// Type is A (the default), AAAA, CNAME, MX, NS, PTR, SOA, SRV or TXT.
	Type string
}

var types = map[string]dnsmessage.Type{
	"A": dnsmessage.TypeA, "AAAA": dnsmessage.TypeAAAA, "CNAME": dnsmessage.TypeCNAME, "MX": dnsmessage.TypeMX, "NS": dnsmessage.TypeNS,
	"PTR": dnsmessage.TypePTR, "SOA": dnsmessage.TypeSOA, "SRV": dnsmessage.TypeSRV, "TXT": dnsmessage.TypeTXT,
}

// Look fails unless there is at least one answer.
func (p Probe) Look(ctx context.Context) error {
	_, err := p.Query(ctx)
	return err
}

// Query is Look, and returns the sorted answers of the requested type.
func (p Probe) Query(ctx context.Context) (answers []string, _ error) {
	p.Type = cmp.Or(p.Type, "A")
	name, errName := dnsmessage.NewName(strings.TrimSuffix(p.Name, ".") + ".")
	m := dnsmessage.Message{
		ID: uint16(rand.Uint32()), RecursionDesired: true,
		Questions: []dnsmessage.Question{{Name: name, Type: types[p.Type], Class: dnsmessage.ClassINET}},
	}
	query, err := m.Pack()
	if err != nil || errName != nil || types[p.Type] == 0 {
		return nil, futago.Errorf(futago.CodeInvalid, "%s %q is not a valid DNS query", p.Type, p.Name)
	}
	const truncated = 2 // a flag in the header's third byte
	reply, err := p.exchange(ctx, "udp", query)
	if err == nil && reply[2]&truncated != 0 {
		reply, err = p.exchange(ctx, "tcp", query)
	}
	if err == nil {
		err = m.Unpack(reply)
	}
	if err != nil {
		return nil, futago.Errorf(futago.CodeUnavailable, "no valid response from name server %s", p.Server).Wrap(cmp.Or(ctx.Err(), network.Cause(err)))
	}
	for _, a := range m.Answers {
		if a.Header.Type == types[p.Type] {
			answers = append(answers, format(a.Body))
		}
	}
	slices.Sort(answers)
	if m.RCode != dnsmessage.RCodeSuccess || len(answers) == 0 {
		code := map[dnsmessage.RCode]string{0: "NODATA", 2: "SERVFAIL", 3: "NXDOMAIN", 5: "REFUSED"}[m.RCode]
		return nil, futago.Errorf(futago.CodeNotFound, "name server %s returned %s for %s %s", p.Server, cmp.Or(code, m.RCode.String()), p.Type, p.Name)
	}
	return answers, nil
}

func (p Probe) exchange(ctx context.Context, transport string, query []byte) ([]byte, error) {
	c, err := new(net.Dialer).DialContext(ctx, transport, p.Server.String())
	if err != nil {
		return nil, err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	if transport == "tcp" {
		size := uint16(len(query))
		if _, err := c.Write(append(binary.BigEndian.AppendUint16(nil, size), query...)); err != nil {
			return nil, err
		}
		if err := binary.Read(c, binary.BigEndian, &size); err != nil {
			return nil, err
		}
		return io.ReadAll(io.LimitReader(c, int64(size)))
	}
	_, err = c.Write(query)
	for buf, n := make([]byte, 1500), 0; err == nil; {
		n, err = c.Read(buf)
		if n >= 12 && slices.Equal(buf[:2], query[:2]) {
			return buf[:n], nil
		}
	}
	return nil, err
}

func format(body dnsmessage.ResourceBody) string {
	switch r := body.(type) {
	case *dnsmessage.AResource:
		return netip.AddrFrom4(r.A).String()
	case *dnsmessage.AAAAResource:
		return netip.AddrFrom16(r.AAAA).String()
	case *dnsmessage.CNAMEResource:
		return r.CNAME.String()
	case *dnsmessage.MXResource:
		return fmt.Sprint(r.Pref, r.MX)
	case *dnsmessage.NSResource:
		return r.NS.String()
	case *dnsmessage.PTRResource:
		return r.PTR.String()
	case *dnsmessage.SOAResource:
		return fmt.Sprint(r.NS, r.MBox, r.Serial)
	case *dnsmessage.SRVResource:
		return fmt.Sprint(r.Priority, r.Weight, r.Port, r.Target)
	case *dnsmessage.TXTResource:
		return strings.Join(r.TXT, "")
	}
	return ""
}
