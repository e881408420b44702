package monitoring

import (
	"net/netip"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node/relayid"
	"github.com/futago/futago/internal/text/lazy"
)

// A monitor with via: _agent is a network check that each node's own agent runs against its own host.
// The agent is then the relay of its own node.

// SignInFailure is why a check has not got a session with its service.
type SignInFailure string

// The failures.
const (
	// Unreached: the service is down, full or refuses the host.
	Unreached SignInFailure = "unreached"
	// Denied: the credential is missing or rejected.
	Denied SignInFailure = "denied"
)

// Relayable reports whether the node's own agent can run a check that would otherwise go over the network.
func (c *Check) Relayable() bool {
	t := c.Type()
	return !t.OnAgent && !t.OnLeader && !t.UsesWinRM
}

// ChecksLocalhost reports whether the monitor is a network check that the node's own agent runs.
func (m *Monitor) ChecksLocalhost() bool { return m.Via == relayid.Agent && m.Relayable() }

// ViaOfNode returns the monitor's via, or the one that a node has of its own.
func (m *Monitor) ViaOfNode(node futago.FacilityID) futago.FacilityID {
	via, own := m.UseOf(node).Values["via"]
	if own {
		return futago.FacilityID(via)
	}
	return m.Via
}

// NamesRelay reports whether via decides which other host receives the credentials of nodes.
func NamesRelay(via futago.FacilityID) bool { return via != "" && via != relayid.Agent }

// AtLocalhost returns the node as its own agent reaches it.
func AtLocalhost(n *futago.Node) *futago.Node {
	local := *n
	local.Addresses = []netip.Addr{netip.AddrFrom4([4]byte{127, 0, 0, 1})}
	return &local
}

// unitName is a unit's name or a pattern of names. It cannot be taken for an option.
var unitName = lazy.MustCompile(`^[A-Za-z0-9_@:.\\*?{][A-Za-z0-9_@:.\\*?{}-]*$`)

func validUnit(name string) bool { return len(name) <= 255 && unitName.MatchString(name) }

func (m *Monitor) validateUnit() error {
	if m.Unit == "" {
		return nil
	}
	if !validUnit(m.Unit) || strings.ContainsAny(m.Unit, "*?{") {
		return invalidf("unit: must name one unit")
	}
	return require(m.ChecksLocalhost() || m.Type().HasUnit, "unit: needs a network check with via: _agent, or a check of type containers")
}

// WithoutSecrets ends the revision of a plan whose network checks have masked secrets, because its agent refuses them.
const WithoutSecrets = "-masked"
