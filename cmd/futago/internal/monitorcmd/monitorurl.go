package monitorcmd

import (
	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/site/display"
)

type monitorURLCmd struct {
	Name  string            `arg:"" help:"Name of the monitor."`
	On    futago.FacilityID `help:"The node, if the monitor has several."`
	Renew bool              `help:"Revoke the existing URL."`
}

// Run prints the URL at each manager.
func (c *monitorURLCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *display.Link) error {
		return cli.Order(e.Ctx, cl, cli.ObjectPath(monitoring.Monitors.Info, c.Name)+"/url", monitoring.CallURLRequest{Node: c.On, Renew: c.Renew}, out)
	}, cli.PrintLink)
}
