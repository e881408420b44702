package setupcmd

import (
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/demo"
)

type DemoCmd struct {
	Data    string        `help:"Data directory; the default is a temporary one, removed on exit." type:"path"`
	Rate    float64       `help:"Sample traps a second; 0 sends none, and simulates no devices or hosts." default:"2"`
	Small   bool          `help:"Leave out the simulated hosts and their sample history."`
	Restart time.Duration `help:"Delay before a killed process restarts." default:"20s"`
	Net     string        `help:"First three bytes of the loopback addresses; change them to run a second demo at the same time." default:"127.0.0"`

	ServePage  string `hidden:"" help:"Only serve the page of the failover group at this address; started by the demo."`
	WhileAlive string `hidden:"" help:"With --serve-page: exit when the process in this PID file has ended."`
}

// Help shows examples.
func (*DemoCmd) Help() string {
	return cli.Examples("futago demo", "futago demo --data ~/futago-demo    keeps its data for the next run")
}

// Run shows a whole cluster on loopback.
func (c *DemoCmd) Run(e *cli.Env) error {
	if c.ServePage != "" {
		return serveDemoPage(e.Ctx, c.ServePage, c.WhileAlive)
	}
	return demo.Run(e.Ctx, demo.Options{Dir: c.Data, Out: e.Out, Rate: c.Rate, Restart: c.Restart, Net: c.Net, Small: c.Small})
}
