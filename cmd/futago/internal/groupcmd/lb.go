package groupcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/failover/lb/convert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/aligned"
)

type LBCmd struct {
	Status lbStatusCmd `cmd:"" default:"withargs" help:"Show virtual services and their real servers."`
	Drain  lbDrainCmd  `cmd:"" help:"Send no new connections to a real server, and wait until its active ones have closed."`
	Enable lbEnableCmd `cmd:"" help:"End a drain, and wait until the server is healthy."`
	Check  lbCheckCmd  `cmd:"" help:"Explain why traffic does not flow. Exits with 1 if a step failed."`
	Import lbImportCmd `cmd:"" help:"Print a group converted from ipvsadm-save -n or keepalived.conf, and list what was not converted."`
}

// Help says where services are defined.
func (*LBCmd) Help() string {
	return "A virtual service is a resource of a failover group.\n\n" + cli.Examples(
		"futago lb import /etc/keepalived/keepalived.conf --name web >web.yaml", "futago group set web.yaml",
		"futago lb status --rate", "futago lb drain web web1", "futago lb enable web web1")
}

type lbStatusCmd struct {
	Service string `arg:"" optional:"" help:"GROUP or GROUP/RESOURCE."`
	Rate    bool   `xor:"columns" help:"Show connections, packets and bytes per second."`
	Stats   bool   `xor:"columns" help:"Show their totals."`
}

func virtualServices(ctx context.Context, cl *client.Client, pattern string, out *[]lb.Service) error {
	return cl.Get(ctx, lb.StatusPath, url.Values{"service": {pattern}}, out)
}

// Run prints the table.
func (c *lbStatusCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]lb.Service) error { return virtualServices(e.Ctx, cl, c.Service, out) }, c.print)
}

func (c *lbStatusCmd) print(t *aligned.Writer, list []lb.Service) {
	if len(list) == 0 {
		cli.Row(t, "There are no virtual services. See futago help load-balancer.")
	}
	for i := range list {
		v := &list[i]
		if i > 0 {
			cli.Row(t)
		}
		cli.Row(t, serviceTitle(v))
		switch {
		case c.Rate:
			cli.Row(t, "  SERVER", "NODE", "CPS", "INPPS", "OUTPPS", "INBPS", "OUTBPS", "STATE")
		case c.Stats:
			cli.Row(t, "  SERVER", "NODE", "CONNS", "INPKTS", "OUTPKTS", "INBYTES", "OUTBYTES", "STATE")
		default:
			cli.Row(t, "  SERVER", "NODE", "FORWARD", "WEIGHT", "ACTIVECONN", "INACTCONN", "STATE")
		}
		for _, s := range v.Servers {
			c.printServer(t, v, s)
		}
		for _, w := range v.Warnings {
			cli.Row(t, "  Warning: "+cli.Printable(w))
		}
	}
}

func serviceTitle(v *lb.Service) string {
	title := fmt.Sprintf("%s: %s %s", v.Name, v.Selector, v.Scheduler)
	if v.PersistenceTimeout != 0 {
		title += fmt.Sprintf(" persistent %d", v.PersistenceTimeout.D()/time.Second)
	}
	switch {
	case v.Director != "":
		return title + ", on host " + string(v.Director)
	case v.Stopped:
		return title + ", stopped"
	}
	return title + ", not running"
}

func (c *lbStatusCmd) printServer(t *aligned.Writer, v *lb.Service, s lb.Server) {
	state, weight, traffic := string(s.State), "-", s.Total
	if s.Drain != nil {
		state += " (" + s.Drain.By + ")"
	}
	if s.Detail != "" {
		state += ": " + s.Detail
	}
	if s.InTable {
		weight = fmt.Sprint(s.Weight)
	}
	if c.Rate {
		traffic = s.Rate
	}
	if address, node := "  "+s.Address.String(), cmp.Or(s.Node, "-"); c.Rate || c.Stats {
		cli.Row(t, address, node, traffic.Connections, traffic.PacketsIn, traffic.PacketsOut, traffic.BytesIn, traffic.BytesOut, cli.Printable(state))
	} else {
		cli.Row(t, address, node, v.Forward(), weight, s.Active, s.Inactive, cli.Printable(state))
	}
}

type lbOperation struct {
	Service string        `arg:"" help:"GROUP or GROUP/RESOURCE."`
	Server  string        `arg:"" help:"A node, an address, or ADDRESS:PORT."`
	Timeout time.Duration `default:"5m" help:"Exit with 1 after this long. The change stays in effect. 0 does not wait."`
}

type (
	lbDrainCmd  struct{ lbOperation }
	lbEnableCmd struct{ lbOperation }
)

// Run drains the server.
func (c *lbDrainCmd) Run(e *cli.Env) error { return c.run(e, lb.VerbDrain) }

// Run enables the server.
func (c *lbEnableCmd) Run(e *cli.Env) error { return c.run(e, lb.VerbEnable) }

func (c *lbOperation) run(e *cli.Env, verb lb.Verb) error {
	if c.Timeout < 0 {
		return futago.Errorf(futago.CodeInvalid, "--timeout: %s is negative", c.Timeout)
	}
	op := lb.Operation{Verb: verb, Service: c.Service, Server: c.Server}
	return cli.Call(e, func(cl *client.Client, out *[]lb.Service) error {
		if err := cl.Do(e.Ctx, http.MethodPost, lb.OperationPath, cli.NewKey(), op, nil); err != nil {
			return err
		}
		for end := time.Now().Add(c.Timeout); ; {
			*out = nil // decoding would keep fields of the previous response
			if err := virtualServices(e.Ctx, cl, c.Service, out); err != nil {
				return err
			}
			pending := op.Pending(*out)
			if pending == "" || c.Timeout == 0 {
				return nil
			}
			if time.Now().After(end) {
				return futago.Errorf(futago.CodeConflict, "timed out after %s: %s", c.Timeout, cli.Printable(pending)).WithAction("the change stays in effect; see futago lb status")
			}
			select {
			case <-time.After(200 * time.Millisecond):
			case <-e.Ctx.Done():
				return e.Ctx.Err()
			}
		}
	}, new(lbStatusCmd).print)
}

type lbCheckCmd struct {
	Service string `arg:"" optional:"" help:"GROUP or GROUP/RESOURCE."`
}

// Run prints the findings.
func (c *lbCheckCmd) Run(e *cli.Env) error {
	failed := false
	err := cli.Call(e, func(cl *client.Client, out *[]lb.Finding) error {
		err := cl.Get(e.Ctx, lb.CheckPath, url.Values{"service": {c.Service}}, out)
		failed = slices.ContainsFunc(*out, func(f lb.Finding) bool { return f.Level == lb.Failed })
		return err
	}, func(t *aligned.Writer, list []lb.Finding) {
		if len(list) == 0 {
			cli.Row(t, "There are no virtual services. See futago help load-balancer.")
			return
		}
		cli.Row(t, "SERVICE", "SUBJECT", "RESULT", "FINDING")
		for _, f := range list {
			cli.Row(t, f.Service, f.Subject, f.Level, cli.Printable(f.Message))
		}
	})
	if err == nil && failed {
		return futago.Errorf(futago.CodeConflict, "at least one step failed")
	}
	return err
}

type lbImportCmd struct {
	File   string `arg:"" help:"- is standard input."`
	Name   string `default:"lb" help:"The name of the group."`
	Strict bool   `help:"Fail, and print no group, if it would behave differently."`
}

const changesTitle = "The group behaves differently:"

// Run prints the group, and the notes on standard error. It needs no manager and stores nothing.
func (c *lbImportCmd) Run(e *cli.Env) error {
	file, err := cli.ReadFile(c.File)
	if err != nil {
		return err
	}
	result, err := convert.Convert(file, c.Name)
	changes, harmless := result.Split()
	if err == nil && c.Strict && len(changes) > 0 {
		err = futago.Errorf(futago.CodeInvalid, "the group would behave differently").WithAction("import it without --strict, and correct the group by hand")
	}
	if err != nil || e.Global.Output != "json" {
		listNotes(e.Err, "", "Harmless:", harmless)
		listNotes(e.Err, "", changesTitle, changes)
	}
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", c.File, err)
	case e.Global.Output == "json":
		return e.Print(result, nil)
	}
	listNotes(e.Out, "# ", changesTitle, changes)
	return yamljson.Write(e.Out, []futago.Group{result.Group})
}

func listNotes(w io.Writer, prefix, title string, notes []convert.Note) {
	if len(notes) > 0 {
		fmt.Fprintln(w, prefix+title)
	}
	for _, n := range notes {
		fmt.Fprintln(w, prefix+cli.Printable(n.String()))
	}
}
