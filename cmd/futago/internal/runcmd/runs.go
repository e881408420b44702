package runcmd

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type RunsCmd struct {
	List runsListCmd `cmd:"" default:"withargs" help:"List commands on nodes, the newest first."`
	Show runsShowCmd `cmd:"" help:"Show a run with its output."`
	Stop runsStopCmd `cmd:"" help:"Stop a run, or all runs of a batch."`
}

type runsListCmd struct {
	Batch  string `help:"Only runs of this batch."`
	Node   string `aliases:"on" help:"On this node. Also --on."`
	State  string `help:"ordered, granted, ended, expired, refused, stopped or indeterminate." enum:"ordered,granted,ended,expired,refused,stopped,indeterminate," default:"" placeholder:"STATE"`
	Limit  int    `short:"n" default:"50" help:"Maximum number of runs."`
	Before uint64 `help:"Only runs older than this number, for the next page." placeholder:"NUMBER"`
}

// Help shows examples.
func (*runsListCmd) Help() string {
	return cli.Examples("futago runs --node web1", "futago runs --state indeterminate", "futago runs show k3f9x2m7:web1", "futago runs stop k3f9x2m7")
}

// Run lists one page.
func (c *runsListCmd) Run(e *cli.Env) error {
	q := futago.RunQuery{Batch: c.Batch, Facility: futago.FacilityID(c.Node), State: futago.RunState(c.State), Before: c.Before, Limit: c.Limit}
	return cli.Call(e, func(cl *client.Client, out *futago.RunPage) (err error) {
		*out, err = cl.Runs(e.Ctx, q)
		if err == nil && len(out.Runs) == 0 && q.Facility != "" {
			return cli.KnownNode(e, cl, q.Facility)
		}
		return err
	}, func(t *aligned.Writer, p futago.RunPage) {
		if len(p.Runs) == 0 {
			cli.Row(t, "There is no such run. Start one with futago run.")
			return
		}
		cli.Row(t, "RUN", cli.Zoned("ORDERED"), "BY", "COMMAND", "OUTCOME")
		for _, r := range p.Runs {
			cli.Row(t, r.Name, r.Batch.OrderedAt.Local().Format(time.DateTime), cli.Printable(r.Batch.OrderedBy), title(r.Batch.Order), RunOutcome(r))
		}
		if p.Next > 0 {
			fmt.Fprintf(t, "\nMore: --before %d\n", p.Next)
		}
	})
}

// titleRunes is how much of a command a list shows.
const titleRunes = 40

// title is what a list shows of an order: the job, or the beginning of the command.
func title(o futago.RunOrder) string {
	text := o.Command
	switch {
	case o.Job != "":
		text = strings.TrimPrefix(o.Session+" "+o.Job, " ")
	case text == "":
		text = "(a script)"
	}
	line, _, more := strings.Cut(text, "\n")
	if r := []rune(line); len(r) > titleRunes {
		line, more = string(r[:titleRunes]), true
	}
	if more {
		line += "…"
	}
	return cli.Printable(line)
}

// RunOutcome tells how far a run has come.
func RunOutcome(r futago.Run) string {
	detail := ""
	if r.Result != nil && r.Result.Detail != "" {
		detail = ": " + r.Result.Detail
	}
	by := ""
	if r.Stop != nil {
		by = " by " + r.Stop.By
	}
	text := string(r.State)
	switch r.State {
	case futago.RunStateOrdered:
		text = "waits for the agent, until " + r.Batch.StartBefore.Local().Format(time.DateTime)
	case futago.RunStateGranted:
		text = "running since " + r.GrantedAt.Local().Format(time.DateTime)
		if by != "" {
			text += ", stop requested" + by
		}
	case futago.RunStateExpired:
		text = "did not run: no agent fetched it in time"
	case futago.RunStateRefused:
		text = "did not run" + detail
	case futago.RunStateStopped:
		text = "did not run: stopped" + by
	case futago.RunStateIndeterminate:
		text = "may or may not have run" + detail
		if r.Result == nil {
			text += ": abandoned" + by
		}
	case futago.RunStateEnded:
		text = fmt.Sprintf("exit %d", r.Result.ExitCode)
		if r.Result.End == futago.RunSignalled {
			text = "killed by signal " + r.Result.Signal
		}
		text += " after " + r.Result.Elapsed.D().Round(time.Millisecond).String()
		if by != "" {
			text += ", stopped" + by
		}
		text += detail
	}
	return cli.Printable(text)
}

type runsShowCmd struct {
	Name   string `arg:"" help:"Name of the run, or of its batch, from futago runs."`
	Follow bool   `short:"f" xor:"log" help:"Follow its output until it ends."`
	Log    bool   `xor:"log" help:"Write only its whole log to standard output, unchanged."`
}

// Run shows all that is known of one run, or what runs there are in a batch.
func (c *runsShowCmd) Run(e *cli.Env) error {
	batch, node := futago.CutRunName(c.Name)
	switch {
	case c.Follow:
		return c.follow(e, batch, node)
	case c.Log:
		cl, err := e.Client()
		if err != nil {
			return err
		}
		defer cl.Close()
		return CopyLog(e, cl, c.Name)
	case node == "":
		return (&runsListCmd{Batch: batch, Limit: futago.MaxPage}).Run(e)
	}
	return cli.Call(e, func(cl *client.Client, out *futago.Run) (err error) {
		*out, err = cl.Run(e.Ctx, c.Name)
		return err
	}, func(t *aligned.Writer, r futago.Run) {
		o := r.Batch.Order
		cli.Row(t, "Run", r.Name)
		cli.Row(t, "Node", r.Facility)
		cli.Row(t, "Outcome", RunOutcome(r))
		cli.Row(t, "Ordered", fmt.Sprintf("%s by %s", r.Batch.OrderedAt.Local().Format(time.DateTime), cli.Printable(r.Batch.OrderedBy)))
		for _, x := range [][2]string{
			{"Session", o.Session},
			{"Job", o.Job},
			{"Command", o.Command},
			{"Script", o.Script},
			{"Task", string(o.Task)},
			{"User", o.User},
			{"Directory", o.Directory},
			{"Output file", o.OutputFile},
		} {
			for i, line := range strings.Split(strings.TrimSuffix(x[1], "\n"), "\n") {
				if x[1] != "" {
					cli.Row(t, []string{x[0], ""}[min(i, 1)], cli.Printable(line))
				}
			}
		}
		if !r.GrantedAt.IsZero() {
			cli.Row(t, "Granted", fmt.Sprintf("%s to agent instance %s", r.GrantedAt.Local().Format(time.DateTime), cli.Printable(r.Instance)))
		}
		if !r.EndedAt.IsZero() {
			cli.Row(t, "Over", r.EndedAt.Local().Format(time.DateTime))
		}
		if x := r.Evidence; x != nil {
			cli.Row(t, "Also reported", cli.Printable(fmt.Sprintf("%s, exit %d, at %s %s", x.End, x.ExitCode, x.EndedAt.Local().Format(time.DateTime), x.Detail)))
		}
		if r.Result != nil {
			_ = t.Flush() // an error shows at the next one
			for _, o := range r.Result.Kept() {
				p := RunPen(e, &paper{out: e.Out, err: e.Out}, r.Name, o.Stream+": ")
				p.write(o)
				p.end()
			}
		}
	})
}

// follow takes the place of the futago run that ordered it.
func (c *runsShowCmd) follow(e *cli.Env, batch string, node futago.FacilityID) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	w := newWaiter(e, cl, batch, node)
	for q := w.query(); ; {
		p, err := cl.Runs(e.Ctx, q)
		if err != nil {
			return err
		}
		w.count += len(p.Runs)
		if q.Before = p.Next; p.Next == 0 {
			break
		}
	}
	if w.count == 0 {
		return futago.Errorf(futago.CodeNotFound, "run %q does not exist", c.Name).WithAction("see futago runs")
	}
	return w.report()
}

type runsStopCmd struct {
	Name  string `arg:"" help:"Name of a run, or of a batch."`
	Force bool   `help:"Do not wait for agents to confirm, for example on a lost host. Such runs become indeterminate."`
}

// Run orders the stop.
func (c *runsStopCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, _ *struct{}) error { return stopRuns(e.Ctx, cl, c.Name, c.Force) },
		func(t *aligned.Writer, _ struct{}) {
			cli.Row(t, "A stop of "+cli.Printable(c.Name)+" was requested.")
		})
}

func stopRuns(ctx context.Context, c *client.Client, name string, force bool) error {
	return c.Do(ctx, http.MethodPost, client.RunsPath+"/"+url.PathEscape(name)+"/stop", cli.NewKey(), httpapi.StopRuns{Force: force}, nil)
}
