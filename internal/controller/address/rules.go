package address

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/google/nftables"
	"github.com/google/nftables/binaryutil"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"
)

// DefaultTable is the gate's name in "nft list ruleset".
const DefaultTable = "futago-floating"

// hookARPOut is where ARP packets leave. ARP numbers its hooks by itself.
var hookARPOut = nftables.ChainHookRef(1)

// ruleset is the gate in one family of nftables: rules that send packets with a
// floating address to a chain, which drops them unless one of two sets has the
// packet's protocol in it.
type ruleset struct {
	table *nftables.Table
	sets  [2]*nftables.Set
	// protocols are the keys of the open sets.
	protocols [][]byte
	hooks     []hook
}

// hook is where packets pass, and how those with a floating address look there.
type hook struct {
	chain   nftables.Chain
	matches [][]expr.Any
}

func newRulesets(name string, addrs []netip.Addr) []*ruleset {
	ip := &ruleset{
		table:     &nftables.Table{Family: nftables.TableFamilyINet, Name: name},
		protocols: [][]byte{binaryutil.BigEndian.PutUint16(unix.ETH_P_IP), binaryutil.BigEndian.PutUint16(unix.ETH_P_IPV6)},
		hooks: []hook{
			{chain: nftables.Chain{Name: "input", Hooknum: nftables.ChainHookInput, Priority: nftables.ChainPriorityRaw}},
			{chain: nftables.Chain{Name: "output", Hooknum: nftables.ChainHookOutput, Priority: nftables.ChainPriorityRaw}},
		},
	}
	arp := &ruleset{
		table:     &nftables.Table{Family: nftables.TableFamilyARP, Name: name},
		protocols: [][]byte{binaryutil.BigEndian.PutUint16(unix.ETH_P_ARP)},
		hooks:     []hook{{chain: nftables.Chain{Name: "output", Hooknum: hookARPOut, Priority: nftables.ChainPriorityFilter}}},
	}
	for _, a := range addrs {
		if a.Is4() {
			ip.hooks[0].add(unix.NFPROTO_IPV4, 16, a) // destination
			ip.hooks[1].add(unix.NFPROTO_IPV4, 12, a) // source
			arp.hooks[0].add(unix.NFPROTO_ARP, 14, a) // sender
		} else {
			ip.hooks[0].add(unix.NFPROTO_IPV6, 24, a)
			ip.hooks[1].add(unix.NFPROTO_IPV6, 8, a)
		}
	}
	all := []*ruleset{ip}
	if len(arp.hooks[0].matches) > 0 {
		all = append(all, arp)
	}
	for i, r := range all {
		for j := range r.sets {
			r.sets[j] = &nftables.Set{
				Table: r.table, ID: uint32(1 + 2*i + j), Name: [2]string{"open-even", "open-odd"}[j],
				KeyType: nftables.TypeEtherType, KeyByteOrder: binaryutil.BigEndian, HasTimeout: true,
			}
		}
	}
	return all
}

// add matches packets of a family with the address at an offset in their header.
func (h *hook) add(family byte, offset uint32, a netip.Addr) {
	h.matches = append(h.matches, []expr.Any{
		&expr.Meta{Key: expr.MetaKeyNFPROTO, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{family}},
		&expr.Payload{Base: expr.PayloadBaseNetworkHeader, Offset: offset, Len: uint32(a.BitLen() / 8), DestRegister: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: a.AsSlice()},
	})
}

// elements opens a set for a time.
func (r *ruleset) elements(left time.Duration) (e []nftables.SetElement) {
	for _, p := range r.protocols {
		e = append(e, nftables.SetElement{Key: p, Timeout: left})
	}
	return e
}

// commit makes all changes that were prepared, or none, at one moment. Like what
// follows, it is called with g.kernel held.
func (g *gate) commit() error {
	// A kernel that cannot do any of it says so once, and not for each change.
	if err := g.socket.SetReadDeadline(time.Now().Add(g.patience)); err != nil {
		return err
	}
	err := g.conn.Flush()
	if errors.Is(err, os.ErrDeadlineExceeded) {
		// Or this process was held up and the answers are there. They must not be
		// taken for those to the next change.
		if err := g.socket.SetReadDeadline(time.Time{}); err != nil {
			return err
		}
		if _, refused := errors.AsType[unix.Errno](err); g.acknowledgedLate() && !refused {
			return nil
		}
	}
	if first, ok := errors.AsType[unix.Errno](err); ok { // the others follow from it
		err = first
	}
	if err != nil {
		return fmt.Errorf("nftables: %w", err)
	}
	return nil
}

// acknowledgedLate reads the queued replies, and reports whether there were any and none was an
// error. The kernel queues all replies to a batch before the call that sent it returns.
func (g *gate) acknowledgedLate() bool {
	replies, failed := 0, false
	for ; g.replyQueued(); replies++ {
		_, err := g.socket.Receive()
		failed = failed || err != nil
	}
	return replies > 0 && !failed
}

func (g *gate) replyQueued() (queued bool) {
	raw, err := g.socket.SyscallConn()
	return err == nil && raw.Control(func(fd uintptr) {
		n, err := 0, error(unix.EINTR)
		for errors.Is(err, unix.EINTR) {
			n, err = unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 0)
		}
		queued = n > 0
	}) == nil && queued
}

// install puts the whole gate into the kernel, in place of the one that is there,
// open for the time left, or shut for 0.
func (g *gate) install(left time.Duration) error {
	for _, r := range g.rules {
		g.conn.AddTable(r.table) // so that there is one to delete
		g.conn.DelTable(r.table)
		g.conn.AddTable(r.table)
		for i, s := range r.sets {
			var open []nftables.SetElement
			if left > 0 && i == g.turn {
				open = r.elements(left)
			}
			if err := g.conn.AddSet(s, open); err != nil {
				return err
			}
		}
		verdict := g.conn.AddChain(&nftables.Chain{Name: "gate", Table: r.table})
		for _, s := range r.sets {
			g.conn.AddRule(&nftables.Rule{Table: r.table, Chain: verdict, Exprs: []expr.Any{
				&expr.Meta{Key: expr.MetaKeyPROTOCOL, Register: 1},
				&expr.Lookup{SourceRegister: 1, SetName: s.Name, SetID: s.ID},
				&expr.Verdict{Kind: expr.VerdictAccept},
			}})
		}
		g.conn.AddRule(&nftables.Rule{Table: r.table, Chain: verdict, Exprs: []expr.Any{
			&expr.Counter{}, &expr.Verdict{Kind: expr.VerdictDrop},
		}})
		for _, h := range r.hooks {
			c := h.chain
			c.Table, c.Type = r.table, nftables.ChainTypeFilter
			g.conn.AddChain(&c)
			for _, m := range h.matches {
				g.conn.AddRule(&nftables.Rule{Table: r.table, Chain: &c, Exprs: append(slices.Clip(m), &expr.Verdict{Kind: expr.VerdictJump, Chain: verdict.Name})})
			}
		}
	}
	return g.commit()
}

// renew opens the set whose turn it is for the time left. The other one holds meanwhile.
func (g *gate) renew(left time.Duration) error {
	for _, r := range g.rules {
		s := r.sets[g.turn]
		g.conn.FlushSet(s) // an element that is there would keep its old time-out
		if err := g.conn.SetAddElements(s, r.elements(left)); err != nil {
			return err
		}
	}
	return g.commit()
}

// empty takes the elements out of all sets, which shuts the gate.
func (g *gate) empty() error {
	for _, r := range g.rules {
		for _, s := range r.sets {
			g.conn.FlushSet(s)
		}
	}
	err := g.commit()
	if errors.Is(err, unix.ENOENT) { // somebody flushed the whole ruleset
		err = g.install(0)
	}
	if err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.told = 0
	return nil
}

// remove takes the gate out of the kernel.
func (g *gate) remove() error {
	g.kernel.Lock()
	defer g.kernel.Unlock()
	for _, r := range g.rules {
		g.conn.AddTable(r.table)
		g.conn.DelTable(r.table)
	}
	return errors.Join(g.commit(), g.conn.CloseLasting())
}
