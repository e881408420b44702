// Package lb has the types that the parts of the load balancer exchange.
//
// The leader resolves scopes and drains into a [Pool] for each virtual service. The
// director, which is the host that runs the service, checks the real servers, programs the
// kernel and reports a [Table]. The agents of real servers follow a [Plan].
package lb

import (
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/shorten"
)

// Paths of the REST API.
const (
	StatusPath    = "/api/v1/virtual-services"
	CheckPath     = StatusPath + "/diagnosis"
	OperationPath = StatusPath + "/operations"
)

// State is the state of a real server.
type State string

// The states. Only healthy and unchecked servers, and an active fallback, get new connections.
const (
	Healthy   State = "healthy"
	Unchecked State = "unchecked" // the service has no health check
	Checking  State = "checking"  // its first result is pending
	Unhealthy State = "unhealthy"
	Draining  State = "draining"
	Drained   State = "drained"
	Leaving   State = "leaving" // it was removed from the service and still has connections
	Fallback  State = "fallback"
	Standby   State = "standby" // a fallback server that is not needed
	Unknown   State = "unknown" // no director reports it
)

// Traffic counts connections, packets and bytes, or is their rate per second.
type Traffic struct {
	Connections uint64 `json:"connections"`
	PacketsIn   uint64 `json:"packets_in"`
	PacketsOut  uint64 `json:"packets_out"`
	BytesIn     uint64 `json:"bytes_in"`
	BytesOut    uint64 `json:"bytes_out"`
}

// Server is a real server as its director sees it.
type Server struct {
	Address netip.AddrPort    `json:"address"`
	Node    futago.FacilityID `json:"node,omitempty"`
	State   State             `json:"state" enum:"healthy,unchecked,checking,unhealthy,draining,drained,leaving,fallback,standby,unknown"`
	Detail  string            `json:"detail,omitempty" doc:"Why its health check fails."`
	// Drain is set from the request on, also while no director runs.
	Drain    *Drain  `json:"drain,omitempty"`
	InTable  bool    `json:"in_table"`
	Weight   int     `json:"weight"`
	Active   int     `json:"active_connections"`
	Inactive int     `json:"inactive_connections"`
	Total    Traffic `json:"total,omitzero"`
	Rate     Traffic `json:"rate,omitzero" doc:"Per second, as the kernel estimates it."`
}

// Drain records who drained a real server.
type Drain struct {
	By string    `json:"by"`
	At time.Time `json:"at"`
}

// Service is the status of a virtual service.
type Service struct {
	Name               string                   `json:"name" doc:"GROUP/RESOURCE."`
	Selector           string                   `json:"selector" doc:"Such as tcp 192.0.2.20:80 or fwmark 7."`
	Scheduler          futago.VirtualScheduler  `json:"scheduler"`
	Forwarding         futago.VirtualForwarding `json:"forwarding"`
	PersistenceTimeout futago.Duration          `json:"persistence_timeout,omitempty"`
	Director           futago.MemberID          `json:"director,omitempty" doc:"The host that reports the service."`
	Stopped            bool                     `json:"stopped,omitempty" doc:"Its group is stopped."`
	Current            bool                     `json:"current" doc:"The director has applied all drains and scope changes."`
	Warnings           []string                 `json:"warnings,omitempty"`
	Total              Traffic                  `json:"total,omitzero"`
	Rate               Traffic                  `json:"rate,omitzero"`
	Servers            []Server                 `json:"servers"`
}

// Name joins the names of a group and its resource. Neither can contain a slash.
func Name(group, resource string) string { return group + "/" + resource }

// Selects reports whether GROUP or GROUP/RESOURCE includes a service. "" includes all.
func Selects(pattern, name string) bool {
	return pattern == "" || pattern == name || strings.HasPrefix(name, pattern+"/")
}

// Selector describes the packets that a service with its defaults matches.
func Selector(v *futago.GroupVirtualService) string {
	switch {
	case v.FirewallMark == 0:
		return fmt.Sprintf("%s %s", v.Protocol, netip.AddrPortFrom(v.Address, uint16(v.Port)))
	case v.Address.Is6():
		return fmt.Sprintf("fwmark %d IPv6", v.FirewallMark)
	}
	return fmt.Sprintf("fwmark %d", v.FirewallMark)
}

// AddressOf returns the address and port of a real server with its defaults.
func AddressOf(s futago.RealServer) netip.AddrPort {
	return netip.AddrPortFrom(s.Address, uint16(s.Port))
}

// Forward names the forwarding method as ipvsadm does.
func (s *Service) Forward() string {
	return map[futago.VirtualForwarding]string{futago.ForwardDR: "Route", futago.ForwardNAT: "Masq", futago.ForwardTun: "Tunnel"}[s.Forwarding]
}

// Finding is the result of one step of a diagnosis.
type Finding struct {
	Service string `json:"service,omitempty"`
	Subject string `json:"subject,omitempty" doc:"The director or a real server."`
	Level   Level  `json:"level" enum:"ok,warning,failed"`
	Message string `json:"message"`
}

// Level grades a finding.
type Level string

// The levels.
const (
	OK      Level = "ok"
	Warning Level = "warning"
	Failed  Level = "failed"
)

// Findf returns a finding.
func Findf(l Level, format string, args ...any) Finding {
	return Finding{Level: l, Message: fmt.Sprintf(format, args...)}
}

// maxText bounds text from checks and agents, in bytes.
const maxText = 300

// Clip shortens a message to fit a report.
func Clip(s string) string { return shorten.To(s, maxText) }
