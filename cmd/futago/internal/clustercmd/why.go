package clustercmd

import (
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type WhyCmd struct {
	Limit   int    `short:"n" default:"10" help:"Maximum number of entries."`
	Term    uint64 `help:"Only the change of leader in this term." placeholder:"NUMBER"`
	Verbose bool   `short:"v" help:"Add the phases of each failover."`
}

// Help shows examples.
func (*WhyCmd) Help() string {
	return "Each entry shows the old and new leader, the cause and the duration. TERM numbers the elections, for --term. With -v, it shows the time from the fault to the start of the election (detect), until " +
		"it was won (elect), until writes were accepted (barrier), and until the floating address had moved (address).\n\n" +
		cli.Examples("futago why", "futago why -n 100 -o json", "futago why --term 7")
}

// Run lists who took over, the newest first.
func (c *WhyCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]futago.Switch) (err error) {
		if c.Term == 0 {
			if *out, err = cl.Switches(e.Ctx, 0, c.Limit); err == nil {
				cli.WarnIfLeaderless(e, cl)
			}
			return err
		}
		s, err := cl.Switch(e.Ctx, c.Term)
		*out = []futago.Switch{s}
		return err
	}, func(t *aligned.Writer, list []futago.Switch) {
		if len(list) == 0 {
			cli.Row(t, "No change of leader is recorded yet.")
			return
		}
		cli.Row(t, cli.Zoned("TIME"), "TERM", "WHAT HAPPENED")
		for _, s := range list {
			cli.Row(t, s.At.Local().Format(time.DateTime), s.Term, cli.DescribeSwitch(s, c.Verbose))
		}
	})
}
