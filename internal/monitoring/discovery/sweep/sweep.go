// Package sweep is what discovery asks of the leader or a relay for a few addresses, and their reply.
package sweep

import (
	"net/netip"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// Limits of one sweep.
const (
	MaxAddresses = 128
	// HostLimit is the time for all probes of one address.
	HostLimit = 90 * time.Second
	// MaxListed bounds a host's neighbours and further addresses.
	MaxListed = 512
)

// Request lists what to probe.
type Request struct {
	Addresses []netip.Addr `json:"addresses"`
	Ports     []uint16     `json:"ports"`
	// Logins are tried in order.
	Logins []Login `json:"logins"`
	// Rate is in addresses a second.
	Rate  int  `json:"rate"`
	NoDNS bool `json:"no_dns,omitempty"`
}

// Limit is the longest that the request can take.
func (q *Request) Limit() time.Duration { return time.Duration(len(q.Addresses))*q.Gap() + HostLimit }

// Gap is the time between two addresses.
func (q *Request) Gap() time.Duration { return time.Second / time.Duration(max(q.Rate, 1)) }

// Login is an opened credential. Without a name, it is the default community.
type Login struct {
	Name string                    `json:"name,omitempty"`
	SNMP monitoring.SNMPCredential `json:"snmp"`
}

// Reply is about the first Done addresses of a request. The others did not fit.
type Reply struct {
	Done  int         `json:"done"`
	Hosts []FoundHost `json:"hosts,omitempty"`
	// Problems says which probes could not be sent or finished.
	Problems []string `json:"problems,omitempty"`
	// Prober is the name of the host that probed.
	Prober string `json:"prober,omitempty"`
}

// FoundHost is an address that answered.
type FoundHost struct {
	Address netip.Addr        `json:"address"`
	Via     futago.FacilityID `json:"via,omitempty"`
	Name    string            `json:"name,omitempty" doc:"sysName, or else the name in DNS."`
	// Description is sysDescr, or else the SSH server's greeting.
	Description string            `json:"description,omitempty"`
	Platform    futago.Platform   `json:"platform"`
	Traits      []string          `json:"traits,omitempty" doc:"What it answered, as templates name it."`
	Inventory   *futago.Inventory `json:"inventory,omitempty"`
	// OtherHostKeys are the fingerprints of its SSH server beside that in Inventory.
	OtherHostKeys []string     `json:"other_host_keys,omitempty"`
	Credential    string       `json:"credential,omitempty" doc:"The one that it accepted."`
	SNMPVersion   string       `json:"snmp_version,omitempty"`
	Addresses     []netip.Addr `json:"addresses,omitempty" doc:"All that it reports for itself."`
	Chassis       string       `json:"chassis,omitempty" doc:"Its ID in LLDP."`
	Neighbours    []Neighbour  `json:"neighbours,omitempty"`
}

// Neighbour is a device that LLDP shows on a port.
type Neighbour struct {
	Name    string `json:"name,omitempty"`
	Chassis string `json:"chassis,omitempty"`
}
