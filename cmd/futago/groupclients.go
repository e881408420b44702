package main

import (
	"net/netip"

	"github.com/futago/futago/internal/controller/tickle"
	"github.com/futago/futago/internal/host/memlimit"
)

// groupsClientsCmd is for resources of groups.
type groupsClientsCmd struct {
	Address netip.Addr `required:"" help:"Floating address of the group, which this host has." placeholder:"ADDRESS"`
	File    string     `required:"" help:"Client list, on the disk that moves with the address." placeholder:"FILE"`
}

// Help tells what for.
func (*groupsClientsCmd) Help() string {
	return "Resets clients' stale connections after a failover, so that they reconnect immediately, and records the clients for the next host. " +
		"It runs until it is stopped."
}

// Run tells the clients, and keeps the list.
func (c *groupsClientsCmd) Run(e *env) error {
	memlimit.Set(memlimit.Shim)
	tickle.Keep(e.ctx, c.Address, c.File, e.global.logger())
	return nil
}
