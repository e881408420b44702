package monitoring

import (
	"slices"
	"strings"
)

// Limits of what an agent has found.
const (
	maxFound        = 200
	maxFoundPorts   = 32
	maxFoundSockets = 8
)

// Found is what an agent finds on its host when it is asked. It has no command lines and no environments.
type Found struct {
	Services []FoundService `json:"services"`
	// DeniesRelay says that agent.toml forbids the checks of these services, except those of containers.
	DeniesRelay bool `json:"denies_relay,omitempty"`
	// Dismissed are the templates that the node is no longer offered. The manager adds them.
	Dismissed []string `json:"dismissed,omitempty"`
}

// FoundService is a program that listens, or a container runtime.
type FoundService struct {
	Program   string   `json:"program" doc:"The name of the process. It is empty if the agent may not read it."`
	Unit      string   `json:"unit,omitempty" doc:"Its systemd service."`
	Ports     []uint16 `json:"ports,omitempty" doc:"The TCP ports on which it listens."`
	LocalOnly []uint16 `json:"local_only,omitempty" doc:"Those of the ports that only the host itself can reach."`
	Sockets   []string `json:"sockets,omitempty" doc:"The Unix sockets on which it listens."`
	Runtime   bool     `json:"runtime,omitempty" doc:"It is Docker or Podman. Without a socket, its API is not enabled."`
}

// OnlyLocal reports whether no other host can reach the service.
func (s *FoundService) OnlyLocal() bool { return len(s.LocalOnly) == len(s.Ports) }

// Bounded enforces the limits, and drops what cannot be a value in a monitor.
func (f Found) Bounded() Found {
	unusable := func(path string) bool {
		return !strings.HasPrefix(path, "/") || strings.Contains(path, "{{") || path != OneLine(path, maxName)
	}
	f.Services = f.Services[:min(len(f.Services), maxFound)]
	for i := range f.Services {
		s := &f.Services[i]
		s.Program = OneLine(s.Program, maxHostText)
		if !validUnit(s.Unit) {
			s.Unit = ""
		}
		s.Ports = s.Ports[:min(len(s.Ports), maxFoundPorts)]
		s.LocalOnly = slices.DeleteFunc(s.LocalOnly[:min(len(s.LocalOnly), maxFoundPorts)], func(port uint16) bool { return !slices.Contains(s.Ports, port) })
		s.Sockets = slices.DeleteFunc(s.Sockets[:min(len(s.Sockets), maxFoundSockets)], unusable)
	}
	return f
}
