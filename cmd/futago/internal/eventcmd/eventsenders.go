package eventcmd

import (
	"cmp"
	"fmt"
	"net/url"
	"strconv"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/event/volume"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type EventSendersCmd struct {
	Limit int `short:"n" default:"10" help:"Maximum number of senders for each period."`
}

// Run lists the largest senders.
func (c *EventSendersCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *volume.LargestSenders) error {
		return cl.Get(e.Ctx, volume.Path, url.Values{"limit": {strconv.Itoa(c.Limit)}}, out)
	}, func(t *aligned.Writer, largest volume.LargestSenders) {
		cli.Row(t, "PERIOD", "EVENTS", "SHARE", "ADDRESS", "HOST", "NODE")
		senderRows(t, "hour", largest.Hour)
		senderRows(t, "day", largest.Day)
		if !largest.Hour.Complete || !largest.Day.Complete {
			cli.Row(t, "Not all events were counted, so some numbers are too low.")
		}
	})
}

func senderRows(t *aligned.Writer, period string, p volume.SenderPeriod) {
	for _, s := range p.Senders {
		cli.Row(t, period, s.Events, fmt.Sprint(p.Percent(s), "%"), cmp.Or(s.Address, "-"), cmp.Or(cli.Printable(s.Host), "-"), nodesOf(futago.Event{Facilities: s.Nodes}))
	}
}
