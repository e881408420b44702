package sitecmd

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/site/timeline"
	"github.com/futago/futago/internal/text/aligned"
)

type TimelineCmd struct {
	On       string   `help:"A node or scope; the default is the whole site."`
	From     string   `help:"A time, a duration like 8h ago, or shift for the end of your last shift; the default is 24h."`
	To       string   `help:"A time, or a duration like 1h ago."`
	Alert    uint64   `help:"Instead: this alert's history, and the hour around its start." placeholder:"ID"`
	Kind     []string `help:"alert, note, silence, change, job, failover, log."`
	Severity string   `help:"Only log lines at least this severe; the default is all of a node, otherwise err."`
	Limit    int      `short:"n" default:"200" help:"Number of entries, up to 1000."`
}

// Help shows examples.
func (*TimelineCmd) Help() string {
	return cli.Examples("futago timeline --from shift", "futago timeline --alert 42", `futago timeline --on web1 --from "2027-01-31 02:00" --to "2027-01-31 03:00"`)
}

func (c *TimelineCmd) query(now time.Time) (url.Values, error) {
	first := c.From
	if first == timeline.LastShift {
		first = ""
	}
	from, to, err := cli.ParsePeriod(first, c.To, now)
	q := url.Values{"on": {c.On}, "from": {c.From}, "severity": {c.Severity}, "kinds": {strings.Join(c.Kind, ",")}, "alert": {fmt.Sprint(c.Alert)}, "limit": {fmt.Sprint(c.Limit)}}
	for name, t := range map[string]time.Time{"from": from, "to": to} {
		if !t.IsZero() {
			q.Set(name, t.Format(time.RFC3339Nano))
		}
	}
	return q, err
}

// Run prints the entries, oldest first.
func (c *TimelineCmd) Run(e *cli.Env) error {
	q, err := c.query(time.Now())
	if err != nil {
		return err
	}
	return cli.Call(e, func(cl *client.Client, out *timeline.Page) error { return cl.Get(e.Ctx, timeline.Path, q, out) }, printTimeline)
}

func printTimeline(t *aligned.Writer, p timeline.Page) {
	if p.Gap != nil {
		cli.Row(t, "Warning: "+fact.Text(p.Gap))
	}
	if len(p.Entries) == 0 && p.Gap == nil {
		cli.Row(t, "Nothing happened from "+p.From.Local().Format(time.DateTime)+" to "+p.To.Local().Format(time.DateTime)+".")
	} else if len(p.Entries) > 0 {
		cli.Row(t, cli.Zoned("TIME"), "KIND", "STATE", "NODE", "WHO", "WHAT")
	}
	for i := len(p.Entries) - 1; i >= 0; i-- {
		v := &p.Entries[i]
		what := strings.Trim(v.Subject+": "+v.Text, ": ")
		cli.Row(t, v.At.Local().Format(time.DateTime), v.Kind, cmp.Or(v.State, "-"), cli.Printable(cmp.Or(v.Node, "-")), cli.Printable(cmp.Or(v.Who, "-")), cli.Printable(what))
		for _, line := range v.Diff {
			if v.State == "changed" && strings.IndexAny(line, "+-") == 0 {
				cli.Row(t, "", "", "", "", "", "  "+cli.Printable(line))
			}
		}
	}
	if !p.Older.IsZero() {
		cli.Row(t, "Older entries are not shown; use --to "+p.Older.Format(time.RFC3339Nano)+", or a larger --limit.")
	}
	if p.Incomplete != nil {
		cli.Row(t, fmt.Sprintf("Entries of the kinds %s may be missing; choose a shorter period, or see futago events.", p.Incomplete))
	}
}
