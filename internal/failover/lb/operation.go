package lb

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/netip"

	"github.com/futago/futago/internal/futago"
)

// Verb is what an operation does.
type Verb string

// The verbs.
const (
	VerbDrain  Verb = "drain"
	VerbEnable Verb = "enable"
)

// Operation drains or enables a real server.
type Operation struct {
	Verb    Verb   `json:"verb" enum:"drain,enable"`
	Service string `json:"service" minLength:"1" maxLength:"129" doc:"GROUP or GROUP/RESOURCE."`
	Server  string `json:"server" minLength:"1" maxLength:"64" doc:"A node, an address, or an address with its port."`
}

// Matches reports whether the operation names a server.
func (op Operation) Matches(address netip.AddrPort, node futago.FacilityID) bool {
	if a, err := netip.ParseAddrPort(op.Server); err == nil {
		return a == address
	}
	a, _ := netip.ParseAddr(op.Server) // the zero address matches nothing
	return a == address.Addr() || node != "" && op.Server == string(node)
}

// Pending explains why the operation has not taken full effect, or returns "".
func (op Operation) Pending(services []Service) string {
	for _, v := range services {
		if !Selects(op.Service, v.Name) || v.Stopped {
			continue
		}
		for _, s := range v.Servers {
			switch {
			case !op.Matches(s.Address, s.Node), s.State == Leaving:
			case !v.Current:
				return "no director has confirmed the change to " + v.Name
			case op.Verb == VerbDrain && s.State != Drained:
				return fmt.Sprintf("%s of %s is %s, with %d active connections", s.Address, v.Name, s.State, s.Active)
			case op.Verb == VerbEnable && (s.Drain != nil || s.State == Checking || s.State == Unhealthy):
				return fmt.Sprintf("%s of %s is %s: %s", s.Address, v.Name, s.State, cmp.Or(s.Detail, "no check has passed yet"))
			}
		}
	}
	return ""
}

// Step is the task of an lb job. The leader performs it, not the node's agent.
type Step struct {
	Verb    Verb            `json:"verb"`
	Service string          `json:"service"`
	Timeout futago.Duration `json:"timeout"`
}

type jobTask struct {
	Step Step `json:"lb"`
}

// TaskOf returns the task of an lb job's runs.
func TaskOf(j *futago.Job) (json.RawMessage, error) {
	s := Step{VerbDrain, j.Balancer.Drain, cmp.Or(j.Balancer.Timeout, cmp.Or(j.StartWithin, futago.DefaultJobStart)/2)}
	if s.Service == "" {
		s.Verb, s.Service = VerbEnable, j.Balancer.Enable
	}
	return json.Marshal(jobTask{s})
}

// StepOf returns the step that an order runs, or nil for any other order.
func StepOf(o *futago.RunOrder) *Step {
	var t jobTask
	if o == nil || !bytes.HasPrefix(o.Task, []byte(`{"lb":`)) || json.Unmarshal(o.Task, &t) != nil {
		return nil
	}
	return &t.Step
}
