// Package origin decides whose events may start a job or end an alert. Anyone can write a node's
// name into a syslog line, so that takes a sender whom an operator has accepted.
package origin

import (
	"net/netip"
	"slices"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// Migration names the step that accepts the relays of an upgraded site. Until it is done, no origin is judged.
const Migration = "accepted senders"

// Gate judges the origins of events.
type Gate struct {
	Nodes    *node.Index
	Settings *futago.IntakeSettings
}

// Accepts reports whether an event is from Futago itself, an agent or a guest's probe, is authenticated,
// or has come from an accepted address.
func (g *Gate) Accepts(t *futago.Trap) bool {
	from := Sender(t)
	if !from.IsValid() { // it has not come through a receiver
		return true
	}
	isSigned := t.SNMP != nil && !t.Refused && (t.SNMP.SecurityLevel == "authNoPriv" || t.SNMP.SecurityLevel == "authPriv")
	hasToken := t.Kind == futago.KindCustomTrap && len(g.Settings.CustomTrapTokens) > 0
	return isSigned || hasToken || g.AcceptsAddress(from)
}

// AcceptsAddress reports whether an address is that of a node, or is among the accepted senders.
func (g *Gate) AcceptsAddress(a netip.Addr) bool {
	isListed := func(p netip.Prefix) bool { return p.Contains(a) }
	return IsOfNode(g.Nodes.Origin(futago.Origin{Address: a})) || slices.ContainsFunc(g.Settings.AcceptedSenders, isListed)
}

// Sender returns the address that an event has come from, whatever the event says.
func Sender(t *futago.Trap) netip.Addr { return t.Source.Addr().Unmap().WithZone("") }

// IsOfNode reports whether a result of [node.Index.Origin] names a node.
func IsOfNode(nodes []futago.FacilityID) bool {
	return len(nodes) > 0 && nodes[0] != futago.ScopeUnregistered
}

// MaxIgnored is how many ignored senders are named.
const MaxIgnored = 20

// Ignored collects the senders whose events were ignored. It is safe for concurrent use, and a nil one keeps nothing.
type Ignored struct {
	mu      sync.Mutex
	senders []netip.Addr
	news    chan struct{}
}

// NewIgnored returns an empty collection.
func NewIgnored() *Ignored { return &Ignored{news: make(chan struct{}, 1)} }

// Note adds a sender.
func (i *Ignored) Note(sender netip.Addr) {
	if i == nil {
		return
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if len(i.senders) < MaxIgnored && !slices.Contains(i.senders, sender) {
		i.senders = append(i.senders, sender)
	}
	select {
	case i.news <- struct{}{}:
	default:
	}
}

// News has a value once a sender has been noted.
func (i *Ignored) News() <-chan struct{} { return i.news }

// Take returns the senders since its last call.
func (i *Ignored) Take() []netip.Addr {
	i.mu.Lock()
	defer i.mu.Unlock()
	senders := i.senders
	i.senders = nil
	return senders
}
