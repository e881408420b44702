// Package hostchecks performs the checks that an agent runs on its own host, except log files.
package hostchecks

import (
	"context"
	"errors"

	"github.com/futago/futago/internal/monitoring"
)

// measurement fails if it cannot measure, which says nothing about the host's health.
type measurement func(context.Context) (monitoring.Result, error)

// New returns the checker of a valid check whose node variables are filled in.
// charset is the character set that the node's programs print, if it is known.
func New(c *monitoring.Check, charset string) monitoring.Checker {
	var m measurement
	switch {
	case c.CPU != nil:
		m = processors()
	case c.Memory != nil:
		m = memory
	case c.Disk != nil:
		m = fileSystems(c.Disk)
	case c.DiskIO != nil:
		m = blockDevices()
	case c.Network != nil:
		m = interfaces()
	case c.Process != nil:
		m = processes(c.Process)
	case c.Systemd != nil:
		m = unit(c.Systemd.Unit)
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
