package lb

import (
	"net/netip"
)

// MaxServers bounds the real servers in all pools, and in a director's report. Both travel
// with the lease of the groups, which must not fail because of their size.
const MaxServers = 2048

// Pools accompany the leader's orders to both hosts.
type Pools struct {
	Revision string          `json:"revision"`
	Services map[string]Pool `json:"services,omitempty"`
}

// Pool is what a director needs beyond the definition of a service.
type Pool struct {
	Revision string `json:"revision"`
	// Members are the real servers from the service's scope.
	Members []netip.AddrPort `json:"members,omitempty"`
	Drained []netip.AddrPort `json:"drained,omitempty"`
	// Exits has the time of the last process exit on a server. A new value triggers a check.
	Exits map[netip.AddrPort]int64 `json:"exits,omitempty"`
}

// Director accompanies a host's report.
type Director struct {
	// Seen is the revision of the pools that the host has received.
	Seen   string           `json:"seen"`
	Tables map[string]Table `json:"tables,omitempty"`
	// Sync explains why connection sync does not run.
	Sync string `json:"sync,omitempty"`
	// Setup explains why the host cannot be a real server itself.
	Setup string `json:"setup,omitempty"`
}

// Table is a running service.
type Table struct {
	// Revision is that of the pool that the kernel's table reflects.
	Revision string   `json:"revision"`
	Total    Traffic  `json:"total,omitzero"`
	Rate     Traffic  `json:"rate,omitzero"`
	Servers  []Server `json:"servers"`
	// Restored is a recent change by another program, which the director has undone.
	Restored string `json:"restored,omitempty"`
}

// Balancer is a virtual service as its host drives it.
type Balancer interface {
	// Attach supplies the service's pool, and a function that has its status reported.
	Attach(pool func() Pool, changed func())
	// Refresh applies the current pool in the background.
	Refresh()
	// Table reads the kernel's table.
	Table() (t Table, ok bool)
}
