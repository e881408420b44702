// Package redirect lets a standby director be a real server with direct routing. It must not have
// the floating address, so nftables delivers the service's packets to its own address instead.
package redirect

import (
	"net/netip"
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/binaryutil"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
)

// Rule redirects the packets of one service.
type Rule struct {
	Service netip.AddrPort
	UDP     bool
	// Mark, if set, selects packets instead of the protocol and port.
	Mark uint32
	To   netip.Addr
}

// For returns the rules that a host needs for a service with its defaults, and its scope's members.
func For(v *futago.GroupVirtualService, members []netip.AddrPort, own []netip.Addr) []Rule {
	if !v.Setup || v.Forwarding != futago.ForwardDR || v.Address.IsUnspecified() {
		return nil
	}
	servers := slices.Clone(members)
	for _, s := range v.RealServers {
		servers = append(servers, lb.AddressOf(s))
	}
	if v.Fallback != nil {
		servers = append(servers, lb.AddressOf(*v.Fallback))
	}
	for _, s := range servers {
		if slices.Contains(own, s.Addr()) && !s.Addr().IsLoopback() {
			return []Rule{{netip.AddrPortFrom(v.Address, uint16(v.Port)), v.Protocol == "udp", v.FirewallMark, s.Addr()}}
		}
	}
	return nil
}

// Set replaces all rules atomically.
func Set(rules []Rule) error {
	conn, err := nftables.New()
	if err != nil {
		return err
	}
	table := &nftables.Table{Family: nftables.TableFamilyINet, Name: "futago-real-server"}
	conn.AddTable(table) // so that there is one to delete
	conn.DelTable(table)
	if len(rules) == 0 {
		return conn.Flush()
	}
	conn.AddTable(table)
	chain := conn.AddChain(&nftables.Chain{
		Name: "prerouting", Table: table, Type: nftables.ChainTypeNAT, Hooknum: nftables.ChainHookPrerouting, Priority: nftables.ChainPriorityNATDest,
	})
	for _, r := range rules {
		conn.AddRule(&nftables.Rule{Table: table, Chain: chain, Exprs: r.expressions()})
	}
	return conn.Flush()
}

func (r Rule) expressions() (list []expr.Any) {
	match := func(load expr.Any, value ...byte) {
		list = append(list, load, &expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: value})
	}
	family := byte(unix.NFPROTO_IPV4)
	destination := &expr.Payload{Base: expr.PayloadBaseNetworkHeader, Offset: 16, Len: 4, DestRegister: 1}
	if r.To.Is6() {
		family = unix.NFPROTO_IPV6
		destination = &expr.Payload{Base: expr.PayloadBaseNetworkHeader, Offset: 24, Len: 16, DestRegister: 1}
	}
	match(&expr.Meta{Key: expr.MetaKeyNFPROTO, Register: 1}, family)
	match(destination, r.Service.Addr().AsSlice()...)
	switch {
	case r.Mark != 0:
		match(&expr.Meta{Key: expr.MetaKeyMARK, Register: 1}, binaryutil.NativeEndian.PutUint32(r.Mark)...)
	case r.UDP:
		match(&expr.Meta{Key: expr.MetaKeyL4PROTO, Register: 1}, unix.IPPROTO_UDP)
	default:
		match(&expr.Meta{Key: expr.MetaKeyL4PROTO, Register: 1}, unix.IPPROTO_TCP)
	}
	if r.Service.Port() != 0 {
		match(&expr.Payload{Base: expr.PayloadBaseTransportHeader, Offset: 2, Len: 2, DestRegister: 1}, binaryutil.BigEndian.PutUint16(r.Service.Port())...)
	}
	// While this host has the address, the packets are for IPVS. So a failover changes no rule.
	return append(list,
		&expr.Fib{Register: 1, FlagDADDR: true, ResultADDRTYPE: true},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: binaryutil.NativeEndian.PutUint32(unix.RTN_LOCAL)},
		&expr.Immediate{Register: 1, Data: r.To.AsSlice()},
		&expr.NAT{Type: expr.NATTypeDestNAT, Family: uint32(family), RegAddrMin: 1},
	)
}
