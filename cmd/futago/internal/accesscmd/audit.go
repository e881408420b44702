package accesscmd

import (
	"cmp"
	"fmt"
	"net/url"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type auditCmd struct {
	List auditListCmd `cmd:"" default:"withargs" help:"List entries, newest first."`
	Show auditShowCmd `cmd:"" help:"Show one entry with a diff of its changes."`
}

type auditListCmd struct {
	Who     string `help:"A user, or \"token NAME\"."`
	Object  string `help:"Part of a path, such as nodes/web1."`
	Outcome string `help:"done, unknown, failed, refused, signed-in or omitted."`
	Before  uint64 `help:"Older than the entry with this ID." placeholder:"NUMBER"`
	Limit   int    `short:"n" default:"50" help:"Number of entries, up to 1000."`
}

func (c auditListCmd) fetch(e *cli.Env, cl *client.Client, out *access.Page) error {
	for out.Entries, out.Next = []access.Entry{}, c.Before; ; {
		var page access.Page
		err := cl.Get(e.Ctx, access.AuditPath, url.Values{
			"who": {c.Who}, "object": {c.Object}, "outcome": {c.Outcome}, "before": {fmt.Sprint(out.Next)}, "limit": {fmt.Sprint(c.Limit - len(out.Entries))},
		}, &page)
		out.Entries, out.Next = append(out.Entries, page.Entries...), page.Next
		if err != nil || out.Next == 0 || len(out.Entries) >= c.Limit {
			return err
		}
	}
}

// Run prints a table.
func (c *auditListCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *access.Page) error { return c.fetch(e, cl, out) }, func(t *aligned.Writer, p access.Page) {
		cli.Row(t, "ID", cli.Zoned("TIME"), "WHO", "FROM", "OUTCOME", "REQUEST")
		for _, v := range p.Entries {
			cli.Row(t, v.ID, v.At.Local().Format(time.DateTime), cli.Printable(cmp.Or(v.Who, "-")), v.From, v.Outcome, cli.Printable(cmp.Or(v.Request, v.Detail)))
		}
	})
}

type auditShowCmd struct {
	ID uint64 `arg:"" help:"ID of the entry."`
}

// Run prints the entry.
func (c *auditShowCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *access.Entry) error {
		var p access.Page
		if err := (auditListCmd{Before: c.ID + 1, Limit: 1}).fetch(e, cl, &p); err != nil {
			return err
		}
		if len(p.Entries) == 0 || p.Entries[0].ID != c.ID {
			return futago.Errorf(futago.CodeNotFound, "audit entry %d does not exist", c.ID)
		}
		*out = p.Entries[0]
		return nil
	}, func(t *aligned.Writer, v access.Entry) {
		cli.RowsOf(t, "Time", v.At.Local().Format(time.DateTime), "Who", v.Who, "From", v.From, "Manager", string(v.Member), "Request", v.Request, "Outcome", v.Outcome, "Arguments", v.Detail)
		for _, change := range v.Changes {
			cli.Row(t, "\n"+cli.Printable(change.Object))
			if change.Truncated {
				cli.Row(t, "too large to record")
			}
			cli.WriteDiff(t, change.Before, change.After)
		}
	})
}
