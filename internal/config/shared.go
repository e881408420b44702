package config

import "net/netip"

// Shared are the settings that both managers' hosts have in common. A backup carries a copy.
type Shared struct {
	Timing Timing `json:"timing"`

	Addresses []netip.Prefix `json:"floating_addresses,omitempty"`
	Interface string         `json:"floating_interface,omitempty"`
	Hooks     Hooks          `json:"floating_hooks,omitzero"`

	Targets []string `json:"health_targets,omitempty"`
	Quorum  int      `json:"health_quorum,omitempty"`
}

// Hooks are the programs that move floating addresses.
type Hooks struct {
	Take    string `json:"take,omitempty"`
	Release string `json:"release,omitempty"`
	Check   string `json:"check,omitempty"`
}

// Shared returns the settings that the other manager's host has too.
func (c Config) Shared() Shared {
	f := c.Floating
	return Shared{
		Timing:    c.Timing,
		Addresses: f.Addresses, Interface: f.Interface, Hooks: Hooks{f.Take, f.Release, f.Check},
		Targets: c.Health.Targets, Quorum: c.Health.Quorum,
	}
}
