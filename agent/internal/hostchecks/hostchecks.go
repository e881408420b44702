// Package hostchecks performs the checks that an agent runs on its own host, except log files.
package hostchecks

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago/agent/internal/units"
	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/monitoring"
)

// measurement fails if it cannot measure, which says nothing about the host's health.
type measurement func(context.Context) (monitoring.Result, error)

// New returns the checker of a valid check whose node variables are filled in.
// charset is the character set that the node's programs print, if it is known.
// From its limits on, a check of CPUs or memory names the busiest programs.
func New(c *monitoring.Check, charset string, limits monitoring.Thresholds) monitoring.Checker {
	var m measurement
	switch {
	case c.CPU != nil:
		m = explained(processors(), limits, busiestOnCPU)
	case c.Memory != nil:
		m = explained(memory, limits, largestInMemory)
	case c.Disk != nil:
		m = fileSystems(c.Disk)
	case c.DiskIO != nil:
		m = blockDevices()
	case c.Network != nil:
		m = interfaces()
	case c.Process != nil:
		m = processes(c.Process)
	case c.Systemd != nil:
		m = units.NewNamed(units.System{}, c.Systemd.Unit).Check
	case c.SystemdUnits != nil && !unitgraph.Booted():
		return func(context.Context) monitoring.Result { return monitoring.NothingToCheck() }
	case c.SystemdUnits != nil:
		m = units.NewAll(units.System{}).Check
	case c.System != nil:
		m = describeHost
	case c.RAID != nil:
		m = redundancy(hostFiles)
	case c.Bonds != nil:
		m = bonds(hostFiles)
	case c.NetworkMounts != nil:
		m = hostMounts.check
	case c.Command != nil:
		m = command(c.Command, charset)
	case c.WindowsService != nil:
		m = services(c.WindowsService)
	case c.WindowsCounter != nil:
		m = counter(c.WindowsCounter.Path)
	case c.WindowsResource != nil:
		m = windowsResource(c)
	default:
		return monitoring.Constant(errors.New("the agent does not know this check; upgrade it"))
	}
	return func(ctx context.Context) monitoring.Result {
		r, err := m(ctx)
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		return r
	}
}

// withShare returns a context that ends after a share of the time that ctx has left.
func withShare(ctx context.Context, share float64) (context.Context, context.CancelFunc) {
	deadline, limited := ctx.Deadline()
	if !limited {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, time.Duration(share*float64(time.Until(deadline))))
}
