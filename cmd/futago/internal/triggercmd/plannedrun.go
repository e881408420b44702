package triggercmd

import (
	"cmp"
	"fmt"
	"net/http"
	"time"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/runfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/textfile"
)

// plannedRunCmd changes one planned run. The command's name is the operation.
type plannedRunCmd struct {
	triggerArg
	When    string `arg:"" help:"The run: next, its date, or its date and time as futago trigger plan shows them."`
	Comment string `short:"m" help:"Reason to show in the plan."`
}

// Help shows examples.
func (*plannedRunCmd) Help() string {
	return cli.Examples("futago trigger hold evening next", "futago trigger skip evening 2027-01-29 copy", "futago trigger cancel evening 2027-01-29 -m stocktaking",
		"futago trigger move evening 2027-01-29 --to '2027-01-30 02:00'", "futago trigger restore evening 2027-01-29")
}

// Run changes the run.
func (c *plannedRunCmd) Run(e *cli.Env, k *kong.Context) error {
	return c.operate(e, k, batch.PlanOperation{})
}

func (c *plannedRunCmd) operate(e *cli.Env, k *kong.Context, op batch.PlanOperation) error {
	op.Verb, op.Comment = k.Selected().Name, c.Comment
	if day, err := cli.ParseDay(c.When); err == nil {
		op.At, op.Until = day, day.AddDate(0, 0, 1)
	} else if at, ok := textfile.Time(c.When, time.Local); ok {
		op.At = at
		if at.Second() == 0 {
			op.Until = at.Add(time.Minute) // the plan shows no seconds
		}
	} else if c.When != "next" {
		return futago.Errorf(futago.CodeInvalid, "%q does not name a planned run", c.When).WithAction("write next, 2027-01-31 or '2027-01-31 23:00'")
	}
	return cli.Call(e, func(cl *client.Client, out *futago.PlannedStart) error {
		return cl.Do(e.Ctx, http.MethodPost, triggerPath(c.Name)+"/operate", cli.NewKey(), op, out)
	}, func(t *aligned.Writer, p futago.PlannedStart) {
		cli.Row(t, fmt.Sprintf("Run of %s at %s: %s.", what(p.Unit, p.Job), cli.Shortly(p.At), cli.Printable(cmp.Or(changeIn(p, time.Local), "as scheduled"))))
	})
}

type plannedJobCmd struct {
	plannedRunCmd
	Job futago.JobID `arg:"" optional:"" help:"One of its jobs or nets. For hold and release, the default is the whole run."`
}

// Run changes a job of the run.
func (c *plannedJobCmd) Run(e *cli.Env, k *kong.Context) error {
	return c.operate(e, k, batch.PlanOperation{Job: c.Job})
}

type plannedMoveCmd struct {
	plannedRunCmd
	To string `required:"" help:"The new date and time (local, or RFC 3339)." placeholder:"TIME"`
}

// Run moves the run.
func (c *plannedMoveCmd) Run(e *cli.Env, k *kong.Context) error {
	to, err := cli.ParseMoment("--to", c.To)
	if err != nil {
		return err
	}
	return c.operate(e, k, batch.PlanOperation{To: to})
}

// changeIn says what was changed about a planned run, with the times of a move in the reader's zone.
func changeIn(p futago.PlannedStart, reader *time.Location) string {
	return fact.Text(runfact.ChangeIn(p, reader, "2006-01-02 15:04 MST"))
}
