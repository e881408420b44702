package agents

import (
	"cmp"
	"maps"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// wakePause is how long a datagram counts: an agent that has not polled since is on its
// way, or the datagram was lost.
const wakePause = time.Second

// News says that there may be new orders for nodes, for all of them when none is named.
// Agents whose poll is held are answered, some hundred at a time.
// The others get a datagram, and so do nodes whose agent has not come since this manager
// began to lead; it comes from this call, which takes some microseconds for each.
func (l *List) News(nodes ...futago.FacilityID) {
	for _, to := range l.alert(nodes) {
		if err := knock(to); err != nil {
			l.log.Debug("cannot wake an agent", "at", to, "err", err) // it polls in time
		}
	}
}

// alert wakes those who wait, and returns where others are.
func (l *List) alert(nodes []futago.FacilityID) (others []netip.AddrPort) {
	now := time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(nodes) == 0 {
		nodes = slices.Collect(maps.Keys(l.serving))
	}
	for _, n := range nodes {
		if len(l.serving[n]) == 0 && l.leads && !l.counted {
			// Its agent may still wait for its next poll, and not know who leads now.
			if node, _ := l.o.Index.Node(n); len(node.Addresses) > 0 {
				others = append(others, netip.AddrPortFrom(node.Addresses[0], cmp.Or(node.AwakePort, futago.DefaultAwakePort)))
			}
		}
		for _, s := range l.serving[n] {
			switch {
			case s.here != nil:
				l.launch(s)
			case s.poll.Hold == 0 && s.poll.AwakePort != 0 && now.Sub(s.woken) > wakePause:
				s.woken = now
				others = append(others, l.door(s, n))
			}
		}
	}
	return others
}

// door is where the agent of a node hears datagrams: as the node says, which may stand for a
// port that a firewall forwards, else where its connection comes from. An agent's own word
// on its addresses does not count, for it could name anybody's.
func (l *List) door(s *session, node futago.FacilityID) netip.AddrPort {
	n, _ := l.o.Index.Node(node)
	at := s.from
	if len(n.Addresses) > 0 && !slices.Contains(n.Addresses, at) {
		at = n.Addresses[0]
	}
	return netip.AddrPortFrom(at, cmp.Or(n.AwakePort, s.poll.AwakePort))
}

// knock makes an agent poll now.
func knock(to netip.AddrPort) error {
	c, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(to))
	if err != nil {
		return err
	}
	defer c.Close()
	_, err = c.Write([]byte{1})
	return err
}
