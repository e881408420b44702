package groupcmd

import (
	"net/netip"

	"github.com/futago/futago/cmd/futago/internal/cli"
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
func (c *groupsClientsCmd) Run(e *cli.Env) error {
	memlimit.Set(memlimit.Shim)
	tickle.Keep(e.Ctx, c.Address, c.File, e.Global.Logger())
	return nil
}
