package recoverycmd

import (
	"fmt"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/text/aligned"
)

type destinationCmd struct {
	cli.KindCmd[destination.Destination]
	Status destinationStatusCmd `cmd:"" help:"Show the backlog of each destination, and the age of its oldest item."`
}

type destinationStatusCmd struct{}

// Run prints a table.
func (*destinationStatusCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(c *client.Client, out *[]destination.Status) error {
		return c.Get(e.Ctx, destination.StatusPath, nil, out)
	}, func(t *aligned.Writer, list []destination.Status) {
		if len(list) == 0 {
			cli.Row(t, "There are no destinations. Create one with futago destination set.")
			return
		}
		cli.Row(t, "DESTINATION\tSTATE\tBACKLOG\tOLDEST\tPROBLEM")
		for _, s := range list {
			age := "-"
			if s.Backlog > 0 {
				age = max(0, time.Since(s.Oldest)).Round(time.Second).String()
			}
			cli.Row(t, fmt.Sprintf("%s\t%s\t%d %s\t%s\t%s", s.Name, s.State, s.Backlog, s.Unit, age, cli.Printable(s.Problem)))
		}
	})
}
