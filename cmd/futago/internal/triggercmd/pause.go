package triggercmd

import (
	"fmt"
	"net/http"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/text/aligned"
)

type triggerPauseCmd struct {
	Units   []futago.JobID `arg:"" optional:"" help:"Job units whose triggers pause. Default: all."`
	Until   string         `xor:"end" required:"" help:"When they resume: a date and time (local, or RFC 3339)." placeholder:"TIME"`
	For     time.Duration  `xor:"end" required:"" help:"How long they pause."`
	Comment string         `short:"m" help:"Reason to show in the plan."`
}

// Help shows examples.
func (*triggerPauseCmd) Help() string {
	return "What they would have started is listed by futago job owed, and raises no alert.\n\n" +
		cli.Examples("futago trigger pause --until '2027-01-04 06:00' -m 'the plant is closed'", "futago trigger pause nightly import --for 4h")
}

// Run begins the pause, or changes its end.
func (c *triggerPauseCmd) Run(e *cli.Env) (err error) {
	req := batch.PauseRequest{Units: c.Units, Until: time.Now().Add(c.For).Truncate(time.Second), Comment: c.Comment}
	if c.Until != "" {
		if req.Until, err = cli.ParseMoment("--until", c.Until); err != nil {
			return err
		}
	}
	return cli.Call(e, func(cl *client.Client, out *batch.PauseRequest) error {
		*out = req
		return cl.Do(e.Ctx, http.MethodPost, batch.PausePath, cli.NewKey(), req, nil)
	}, func(t *aligned.Writer, _ batch.PauseRequest) {
		cli.Row(t, fmt.Sprintf("The triggers are paused until %s.", cli.Shortly(req.Until)))
	})
}

type triggerResumeCmd struct {
	Units []futago.JobID `arg:"" optional:"" help:"Job units whose triggers resume. Default: all."`
}

// Run ends the pause, and lists what was missed.
func (c *triggerResumeCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]work.UnfinishedWork) error {
		return cl.Do(e.Ctx, http.MethodPost, batch.ResumePath, cli.NewKey(), batch.ResumeRequest{Units: c.Units}, out)
	}, func(t *aligned.Writer, missed []work.UnfinishedWork) {
		if len(missed) == 0 {
			cli.Row(t, "The triggers run, and no start is owed for a pause.")
			return
		}
		cli.Row(t, "WORK", "UNIT", "TRIGGER", "DUE")
		for i := range missed {
			w := &missed[i]
			cli.Row(t, w.ID, w.Unit, w.Cause.By, cli.Shortly(w.Due))
		}
		cli.Row(t, "The triggers run. These starts were missed: use futago job retry WORK, or futago job waive WORK.")
	})
}
