package tickle

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"time"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"
)

// requests are the latest connection requests for the floating addresses, answered or
// not. The kernel notes them in sets of nftables.
//
// It also keeps to itself that nobody listens at the manager's port, see [Options.Port].
type requests struct {
	table *nftables.Table
	kinds []kind
	port  uint16
}

// kind is one family's requests.
type kind struct {
	set      *nftables.Set
	family   byte
	addrs    []netip.Addr
	from, to uint32 // where the addresses are in a packet
}

// memory is how long the kernel remembers a request.
const memory = 2 * time.Second

func newRequests(addrs []netip.Addr, port uint16) *requests {
	r := &requests{table: &nftables.Table{Family: nftables.TableFamilyINet, Name: "futago-requests"}, port: port}
	ip := kind{family: unix.NFPROTO_IPV4, from: 12, to: 16}
	ip6 := kind{family: unix.NFPROTO_IPV6, from: 8, to: 24}
	for _, a := range addrs {
		if a.Is4() {
			ip.addrs = append(ip.addrs, a)
		} else {
			ip6.addrs = append(ip6.addrs, a)
		}
	}
	for i, k := range []kind{ip, ip6} {
		if len(k.addrs) == 0 {
			continue
		}
		name, addr := "ip", nftables.TypeIPAddr
		if k.family == unix.NFPROTO_IPV6 {
			name, addr = "ip6", nftables.TypeIP6Addr
		}
		k.set = &nftables.Set{
			Table: r.table, ID: uint32(i + 1), Name: name, Dynamic: true, HasTimeout: true, Timeout: memory, Size: limit, Concatenation: true,
			KeyType: nftables.MustConcatSetType(addr, nftables.TypeInetService, addr, nftables.TypeInetService),
		}
		r.kinds = append(r.kinds, k)
	}
	return r
}

// Flags of TCP. A connection request has SYN alone, a refusal RST and ACK.
const fin, syn, rst, ack = 0x01, 0x02, 0x04, 0x10

// segments matches those of TCP that have exactly these of the flags.
func segments(flags byte) []expr.Any {
	return []expr.Any{
		&expr.Meta{Key: expr.MetaKeyL4PROTO, Register: 1}, equal(unix.IPPROTO_TCP),
		load(expr.PayloadBaseTransportHeader, 13, 1, 1),
		&expr.Bitwise{SourceRegister: 1, DestRegister: 1, Len: 1, Mask: []byte{fin | syn | rst | ack}, Xor: []byte{0}}, equal(flags),
	}
}

func load(base expr.PayloadBase, offset, size, register uint32) expr.Any {
	return &expr.Payload{Base: base, Offset: offset, Len: size, DestRegister: register}
}

func equal(b ...byte) expr.Any { return &expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: b} }

// watch makes the kernel note requests from now on.
func (r *requests) watch() error {
	c, err := nftables.New()
	if err != nil {
		return err
	}
	c.AddTable(r.table) // so that there is one to delete
	c.DelTable(r.table)
	c.AddTable(r.table)
	// Before the kernel looks whether the address is this host's: it may have been
	// until a moment ago.
	in := c.AddChain(&nftables.Chain{
		Name: "in", Table: r.table, Type: nftables.ChainTypeFilter, Hooknum: nftables.ChainHookPrerouting, Priority: nftables.ChainPriorityRaw,
	})
	out := c.AddChain(&nftables.Chain{
		Name: "out", Table: r.table, Type: nftables.ChainTypeFilter, Hooknum: nftables.ChainHookOutput, Priority: nftables.ChainPriorityRaw,
	})
	note := c.AddChain(&nftables.Chain{Name: "note", Table: r.table})
	c.AddRule(&nftables.Rule{Table: r.table, Chain: in, Exprs: append(segments(syn), &expr.Verdict{Kind: expr.VerdictJump, Chain: note.Name})})
	for _, k := range r.kinds {
		if err := c.AddSet(k.set, nil); err != nil {
			return err
		}
		for _, a := range k.addrs {
			c.AddRule(&nftables.Rule{Table: r.table, Chain: note, Exprs: k.noteRequest(a)})
			if r.port != 0 {
				c.AddRule(&nftables.Rule{Table: r.table, Chain: out, Exprs: k.dropRefusal(a, r.port)})
			}
		}
	}
	if err := c.Flush(); err != nil {
		return fmt.Errorf("nftables: %w", err)
	}
	return nil
}

// noteRequest puts a request for an address into the set.
func (k kind) noteRequest(a netip.Addr) []expr.Any {
	const word = 8 // the first of the registers of 4 bytes
	size := uint32(a.BitLen() / 8)
	words := size / 4
	return []expr.Any{
		&expr.Meta{Key: expr.MetaKeyNFPROTO, Register: 1}, equal(k.family),
		load(expr.PayloadBaseNetworkHeader, k.to, size, 1), equal(a.AsSlice()...),
		load(expr.PayloadBaseNetworkHeader, k.from, size, word),
		load(expr.PayloadBaseTransportHeader, 0, 2, word+words),
		load(expr.PayloadBaseNetworkHeader, k.to, size, word+words+1),
		load(expr.PayloadBaseTransportHeader, 2, 2, word+2*words+1),
		&expr.Dynset{SrcRegKey: word, SetName: k.set.Name, SetID: k.set.ID, Operation: unix.NFT_DYNSET_OP_UPDATE},
	}
}

// dropRefusal drops refusals of connections to a port of an address. The other segments with
// these flags end a connection, and have a sequence number.
func (k kind) dropRefusal(a netip.Addr, port uint16) []expr.Any {
	return append(segments(rst|ack),
		load(expr.PayloadBaseTransportHeader, 4, 4, 1), equal(0, 0, 0, 0),
		load(expr.PayloadBaseTransportHeader, 0, 2, 1), equal(binary.BigEndian.AppendUint16(nil, port)...),
		&expr.Meta{Key: expr.MetaKeyNFPROTO, Register: 1}, equal(k.family),
		load(expr.PayloadBaseNetworkHeader, k.from, uint32(a.BitLen()/8), 1), equal(a.AsSlice()...),
		&expr.Counter{}, &expr.Verdict{Kind: expr.VerdictDrop},
	)
}

// list returns the requests that the kernel remembers.
func (r *requests) list() (all []conn, err error) {
	c, err := nftables.New()
	if err != nil {
		return nil, err
	}
	for _, k := range r.kinds {
		elements, err := c.GetSetElements(k.set)
		if err != nil {
			return nil, fmt.Errorf("nftables: %w", err)
		}
		for _, e := range elements {
			half := len(e.Key) / 2
			all = append(all, conn{client: end(e.Key[:half]), server: end(e.Key[half:])})
		}
	}
	return all, nil
}

// end reads an address and a port, which has 4 bytes for itself.
func end(b []byte) netip.AddrPort {
	a, _ := netip.AddrFromSlice(b[:len(b)-4])
	return netip.AddrPortFrom(a, binary.BigEndian.Uint16(b[len(b)-4:]))
}

// forget takes the sets out of the kernel.
func (r *requests) forget() error {
	c, err := nftables.New()
	if err != nil {
		return err
	}
	c.AddTable(r.table)
	c.DelTable(r.table)
	return c.Flush()
}
