package lb

import (
	"net/netip"

	"github.com/futago/futago/internal/futago"
)

// Paths of the agents' API, and the size limit of a report.
const (
	PlanPath       = "/agent/v1/real-server/plan"
	ReportPath     = "/agent/v1/real-server/report"
	MaxReportBytes = 1 << 20
)

// Plan lists the services for which an agent's host is a real server.
type Plan struct {
	Revision string `json:"revision"`
	Roles    []Role `json:"roles,omitempty"`
}

// PlanTopic announces a revision in the answer to a poll.
func PlanTopic(revision string) futago.Topic {
	return futago.Topic{Number: "real server " + revision, RealServer: true}
}

// Target is one real server of one service.
type Target struct {
	Service string         `json:"service"`
	Server  netip.AddrPort `json:"server"`
}

// Role is what a host does as one real server.
type Role struct {
	Target
	// Address is the service's. It is unspecified if a firewall mark stands for several.
	Address    netip.Addr               `json:"address"`
	Protocol   futago.VirtualProtocol   `json:"protocol"`
	Forwarding futago.VirtualForwarding `json:"forwarding"`
	// Gateways are the floating addresses of the service's group.
	Gateways []netip.Addr `json:"gateways,omitempty"`
	// Setup lets the agent change the host. Otherwise it only inspects.
	Setup   bool   `json:"setup,omitempty"`
	Process string `json:"process,omitempty"`
	// Request is the time of the last diagnosis, which wants a new inspection.
	Request int64 `json:"request,omitempty"`
}

// Report is an agent's message to the leader.
type Report struct {
	// Exited are the roles whose process has just exited.
	Exited      []Target     `json:"exited,omitempty"`
	Inspections []Inspection `json:"inspections,omitempty"`
}

// Inspection is the state of a host for one role.
type Inspection struct {
	Target
	Request int64 `json:"request,omitempty"`
	// SetupError says why the agent could not configure the host.
	SetupError string    `json:"setup_error,omitempty"`
	Findings   []Finding `json:"findings,omitempty"`
}
