package jobcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/textfile"
)

// businessDay returns a date in the API's form.
func businessDay(text string) (string, error) {
	_, err := cli.ParseDay(text)
	return textfile.Dates(text), err
}

// runDays starts a session for each day of --day.
func (c *jobsRunCmd) runDays(e *cli.Env, cl *client.Client) (err error) {
	req := batch.BusinessDays{Unit: c.Unit, Job: c.Job, Variables: c.Set, Time: c.Time, Trigger: c.Trigger, Skip: c.Skip, Again: c.Again, Missing: c.Missing, On: c.On}
	first, last, several := strings.Cut(*c.Day, "..")
	if req.Day, err = businessDay(first); err == nil && several {
		req.LastDay, err = businessDay(last)
	}
	if err != nil {
		return err
	}
	var started batch.StartedDays
	if err := cli.Order(context.WithoutCancel(e.Ctx), cl, batch.DaysPath, req, &started); err != nil {
		return err
	}
	var ids []string
	for _, d := range started.Days {
		if d.Session != "" {
			ids, d.Note = append(ids, d.Session), strings.TrimSuffix("session "+d.Session+", "+d.Note, ", ")
		}
		fmt.Fprintf(e.Err, "%s: %s\n", d.Day, cli.Printable(d.Note))
	}
	if err := e.Print(started, func(t *aligned.Writer) { fmt.Fprintln(t, strings.Join(ids, "\n")) }); err != nil || !c.Wait {
		return err
	}
	return awaitDays(e, cl, ids)
}

// awaitDays follows the sessions until all have ended, or one keeps the rest waiting.
func awaitDays(e *cli.Env, cl *client.Client, ids []string) (worst error) {
	for i, id := range ids {
		err := await(e, cl, id)
		if err == nil {
			continue
		}
		s, errRead := cl.Session(e.Ctx, id)
		if errRead != nil || i == len(ids)-1 {
			return err
		}
		if s.Whole.Status == futago.JobAbnormal && s.Whole.Reason != futago.JobSkipped {
			return fmt.Errorf("%w; the later days wait: use futago job retry %s, or cancel them with futago session stop %s", err, id, ids[i+1])
		}
		worst = err
	}
	return worst
}
