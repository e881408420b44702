package main

import (
	"strings"
	"text/tabwriter"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

type whyCmd struct {
	Limit   int    `short:"n" default:"10" help:"Maximum number of entries."`
	Term    uint64 `help:"Only the change of leader in this term." placeholder:"NUMBER"`
	Verbose bool   `short:"v" help:"Add the phases of each failover."`
}

// Help shows examples.
func (*whyCmd) Help() string {
	return "Each entry shows the old and new leader, the cause and the duration. TERM numbers the elections, for --term. With -v, it shows the time from the fault to the start of the election (detect), until " +
		"it was won (elect), until writes were accepted (barrier), and until the floating address had moved (address).\n\n" +
		examples("futago why", "futago why -n 100 -o json", "futago why --term 7")
}

// Run lists who took over, the newest first.
func (c *whyCmd) Run(e *env) error {
	return call(e, func(cl *client.Client, out *[]futago.Switch) (err error) {
		if c.Term == 0 {
			if *out, err = cl.Switches(e.ctx, 0, c.Limit); err == nil {
				warnIfLeaderless(e, cl)
			}
			return err
		}
		s, err := cl.Switch(e.ctx, c.Term)
		*out = []futago.Switch{s}
		return err
	}, func(t *tabwriter.Writer, list []futago.Switch) {
		if len(list) == 0 {
			row(t, "No change of leader is recorded yet.")
			return
		}
		row(t, zoned("TIME"), "TERM", "WHAT HAPPENED")
		for _, s := range list {
			row(t, s.At.Local().Format(time.DateTime), s.Term, describeSwitch(s, c.Verbose))
		}
	})
}

// describeSwitch explains a change of leader, with its phases only if verbose.
func describeSwitch(s futago.Switch, verbose bool) string {
	total := s.Total().D()
	if verbose || total == 0 {
		return printable(s.String())
	}
	s.Detail = briefDetail(s)
	s.Detect, s.Elect, s.Barrier, s.Address = 0, 0, 0, 0
	return printable(s.String()) + "; that took " + max(total.Round(time.Millisecond), time.Millisecond).String()
}

// briefDetail leaves out the mechanics of a drill.
func briefDetail(s futago.Switch) string {
	if s.Drill && s.Cause != futago.CauseSilent {
		return "drill"
	}
	return strings.Replace(s.Detail, "token "+drillToken, "a drill", 1)
}
