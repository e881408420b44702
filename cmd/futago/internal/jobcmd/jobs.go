package jobcmd

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/aligned"
)

type JobsCmd struct {
	List   jobsListCmd     `cmd:"" default:"1" help:"List the job units, with the next start and the last result."`
	Add    jobsAddCmd      `cmd:"" help:"Run one command on a schedule: create its unit and its trigger."`
	Show   jobsShowCmd     `cmd:"" help:"Print a job unit in the format that set accepts."`
	Set    jobsSetCmd      `cmd:"" help:"Create units, or replace them, from files in YAML or JSON."`
	Edit   cli.EditJobUnit `cmd:"" help:"Change a unit in your editor."`
	Remove jobsRemoveCmd   `cmd:"" help:"Remove a unit. Its sessions continue."`
	Plan   jobsPlanCmd     `cmd:"" help:"Show what a session would do."`
	Run    jobsRunCmd      `cmd:"" help:"Start a session: of a unit, or of a part of it."`
	Owed   jobsOwedCmd     `cmd:"" help:"List unfinished work: failed, missed, stuck, waiting or of unknown outcome."`
	Retry  jobsRetryCmd    `cmd:"" help:"Run what has failed and what follows it, with the unit as it is now."`
	Accept jobsAcceptCmd   `cmd:"" help:"Count a job as done, and go on."`
	Waive  jobsWaiveCmd    `cmd:"" help:"Give up the rest of a piece of work, and close its alerts."`
	Log    sessionLogCmd   `cmd:"" help:"Print or follow the output of a session's jobs."`
	Queue  jobsQueueCmd    `cmd:"" help:"List queues, or set a queue's number of slots."`
}

type jobsShowCmd struct {
	Unit futago.JobID `arg:"" help:"Id of the unit."`
}

// Run prints the unit as YAML, or as JSON.
func (c *jobsShowCmd) Run(e *cli.Env) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	u, err := cl.JobUnit(e.Ctx, c.Unit)
	switch {
	case err != nil:
		return err
	case e.Global.Output == "json":
		return e.Print(u, nil)
	default:
		defer fmt.Fprintln(e.Err, countingNote(&u))
		return yamljson.Write(e.Out, []futago.JobUnit{u})
	}
}

type jobsSetCmd struct {
	cli.DryRunFlag
	Force bool     `help:"Also if a unit loses a job that is still owed."`
	Files []string `arg:"" help:"Files, or - for standard input. Several units in one are separated by ---."`
}

// Help shows examples.
func (*jobsSetCmd) Help() string {
	return "If the file has a revision, as futago jobs show prints, the change is rejected\nwhen the unit has changed since.\n\n" +
		cli.Examples(
			"futago job set - <<end",
			"id: nightly",
			"jobs:",
			"  - {id: dump, on: db2, timeout: 1h, run: {command: shop-dump}}",
			"  - {id: copy, on: db2, when: {job: dump}, run: {command: shop-copy}}",
			"end",
			"futago job show nightly > nightly.yaml",
		) + "\n\nSee futago help --manual jobs, and futago explain job for all settings."
}

// Run sets the units once all of them are known to be right.
func (c *jobsSetCmd) Run(e *cli.Env) error {
	units, err := cli.ReadObjectFiles(e, c.Files, (*futago.JobUnit).Validate)
	if err != nil {
		return err
	}
	if len(units) == 0 {
		return futago.Errorf(futago.CodeInvalid, "no job unit is defined in %s", strings.Join(c.Files, ", "))
	}
	var warnings []string
	err = cli.Call(e, func(cl *client.Client, out *json.RawMessage) (err error) {
		for i := range units {
			asCopy(e, cl, &units[i])
		}
		warnings, err = cli.Define(e, cl, c.DryRunFlag, client.JobsPath, string(units[0].ID), units, c.Force)
		if err == nil {
			*out = cli.Defined(e, cl, c.DryRunFlag, client.JobsPath, string(units[0].ID), len(units))
		}
		return err
	}, func(t *aligned.Writer, _ json.RawMessage) {
		for _, u := range units {
			did := e.EffectOn(kinds.JobUnits.Info, string(u.ID), len(units))
			cli.Row(t, fmt.Sprintf("Unit %s %s.%s", u.ID, c.Outcome("set"), cli.EffectWord(did)))
		}
	})
	if err != nil {
		return err
	}
	for _, w := range warnings {
		fmt.Fprintf(e.Err, "Warning: %s\n", cli.Printable(w))
	}
	return nil
}

// asCopy drops the revision of a unit that does not exist, because it is that of the unit from which it was copied.
func asCopy(e *cli.Env, cl *client.Client, u *futago.JobUnit) {
	if u.Revision == 0 {
		return
	}
	if _, err := cl.WithStrongReads().JobUnit(e.Ctx, u.ID); futago.CodeOf(err) == futago.CodeNotFound {
		fmt.Fprintf(e.Err, "Note: unit %s does not exist, so its revision is ignored.\n", u.ID)
		u.Revision = 0
	}
}

type jobsRemoveCmd struct {
	cli.RemoveFlags
	Unit futago.JobID `arg:"" help:"Id of the unit."`
}

// Run removes the unit.
func (c *jobsRemoveCmd) Run(e *cli.Env) error {
	return c.Remove(e, client.JobsPath+"/"+url.PathEscape(string(c.Unit)), "Unit "+string(c.Unit), "removed")
}

// startArgs say what a session is of.
type startArgs struct {
	Unit        futago.JobID `arg:"" help:"Id of the unit."`
	Job         futago.JobID `arg:"" optional:"" help:"Only this job or net, ignoring its wait conditions."`
	Assignments []string     `name:"set" sep:"none" help:"A value for an input variable; a terminal prompts for missing ones. Repeat it for more." placeholder:"NAME=VALUE"`
	// Set is filled from Assignments.
	Set map[string]string `kong:"-"`
}

type jobsPlanCmd struct {
	startArgs
	At string `help:"Start time to assume; the default is now." placeholder:"TIME"`
}

// Run shows the steps.
func (c *jobsPlanCmd) Run(e *cli.Env) error {
	q := url.Values{}
	if at, err := cli.ParseTime(c.At, time.Now()); err != nil {
		return err
	} else if !at.IsZero() {
		q.Set("at", at.Format(time.RFC3339))
	}
	if c.Job != "" {
		q.Set("job", string(c.Job))
	}
	return cli.Call(e, func(cl *client.Client, out *[]futago.JobStep) error {
		if err := c.complete(e, cl); err != nil {
			return err
		}
		for name, value := range c.Set {
			q.Add("set", name+"="+value)
		}
		return cl.Get(e.Ctx, client.JobsPath+"/"+url.PathEscape(string(c.Unit))+"/plan", q, out)
	}, func(t *aligned.Writer, steps []futago.JobStep) {
		cli.Row(t, "TIME", "JOB", "NODES", "WHAT")
		for _, s := range steps {
			what := slices.DeleteFunc([]string{string(s.Reason), s.Text, s.Detail}, func(s string) bool { return s == "" })
			cli.Row(t, s.At.Local().Format(time.DateTime), s.Job, cli.Printable(cli.SomeNodes(s.Nodes)), cli.Printable(strings.Join(what, "; ")))
		}
	})
}

type jobsRunCmd struct {
	startArgs
	Wait    bool    `short:"w" help:"Wait for completion and show progress."`
	Follow  bool    `short:"f" xor:"follow" help:"Wait for completion and show the output."`
	Day     *string `xor:"follow" help:"Run for this business day, with its variables and calendars. FIRST..LAST runs several in order." placeholder:"YYYY-MM-DD"`
	Time    string  `help:"With --day: the due time. The default is the schedule's first of that day, or 12:00." placeholder:"HH:MM"`
	Trigger string  `help:"With --day: the schedule whose run is made up, if the unit has several." placeholder:"NAME"`

	At string              `help:"Start it once at this date and time (local, or RFC 3339), instead of now." placeholder:"TIME"`
	On []futago.FacilityID `help:"Run its jobs on scopes only on these nodes." placeholder:"NODE"`

	Skip    []futago.JobID `help:"With --day: jobs to leave out of this session." placeholder:"JOB"`
	Again   bool           `xor:"repeat" help:"Run every job, also if the work is done or unfinished."`
	Missing bool           `xor:"repeat" help:"With --day: leave out the days and jobs that are done or waived."`
}

// Help shows examples.
func (*jobsRunCmd) Help() string {
	return cli.Examples("futago jobs run backup --follow", "futago jobs run nightly dump --set DAY=2027-01-31 --wait",
		"futago jobs run patch --on web1,web2 --at '2027-01-09 03:00'",
		"futago jobs run nightly --day 2027-01-05..2027-01-08", "futago jobs run import --set trigger.path=/srv/in/a.csv") +
		"\n\nExit codes with --wait or --follow: 0 if the session ended as normal, otherwise 1."
}

// checkLimits refuses an empty --on or --at, as from an unset variable. It would mean everywhere, or now.
func (c *jobsRunCmd) checkLimits(k *kong.Context) error {
	isEmpty := map[string]bool{"on": len(c.On) == 0, "at": c.At == ""}
	for _, given := range k.Path {
		if given.Flag != nil && isEmpty[given.Flag.Name] {
			return futago.Errorf(futago.CodeInvalid, "--%s: is empty", given.Flag.Name)
		}
	}
	return nil
}

// Run starts the session and prints its id.
func (c *jobsRunCmd) Run(e *cli.Env, k *kong.Context) error {
	if err := c.checkLimits(k); err != nil {
		return err
	}
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	c.Wait = c.Wait || c.Follow
	if c.At != "" && c.Day != nil {
		return futago.Errorf(futago.CodeInvalid, "--at excludes --day")
	}
	if c.Day != nil {
		if err := c.parse(); err != nil {
			return err
		}
		return c.runDays(e, cl)
	} else if c.Time != "" || c.Trigger != "" {
		return futago.Errorf(futago.CodeInvalid, "--time and --trigger need --day")
	} else if len(c.Skip) > 0 {
		return futago.Errorf(futago.CodeInvalid, "--skip needs --day")
	} else if c.Missing {
		return futago.Errorf(futago.CodeInvalid, "--missing needs --day")
	}
	if err := c.complete(e, cl); err != nil {
		return err
	}
	req := httpapi.NewSession{Unit: c.Unit, Job: c.Job, Variables: c.Set, On: c.On}
	if c.At != "" {
		return c.runLater(e, cl, req)
	}
	if len(c.On) == 0 { // a narrowed start is other work
		continued, err := c.offerUnfinished(e, cl)
		if continued || err != nil {
			return err
		}
	}
	var started httpapi.StartedSession
	// An interruption waits for the answer: nobody would know the session's name.
	if err := cli.Order(context.WithoutCancel(e.Ctx), cl, client.SessionsPath, req, &started); err != nil {
		return err
	}
	if err := e.Print(started, func(t *aligned.Writer) { cli.Row(t, started.ID) }); err != nil || !c.Wait {
		return err
	}
	return c.awaitSession(e, cl, started.ID)
}

func (c *jobsRunCmd) awaitSession(e *cli.Env, cl *client.Client, id string) error {
	if c.Follow {
		return followSession(e, cl, id)
	}
	return await(e, cl, id)
}

// runLater plans the start, and prints its trigger.
func (c *jobsRunCmd) runLater(e *cli.Env, cl *client.Client, req httpapi.NewSession) (err error) {
	if req.At, err = cli.ParseMoment("--at", c.At); err != nil {
		return err
	}
	var planned httpapi.StartedSession
	if err := cli.Order(context.WithoutCancel(e.Ctx), cl, client.SessionsPath, req, &planned); err != nil {
		return err
	}
	fmt.Fprintf(e.Err, "It starts at %s. To cancel that, run futago trigger cancel %s next\n", cli.Shortly(req.At), planned.Trigger)
	if err := e.Print(planned, func(t *aligned.Writer) { cli.Row(t, planned.Trigger) }); err != nil || !c.Wait {
		return err
	}
	id, err := awaitStart(e.Ctx, cl, c.Unit, planned.Trigger)
	if err != nil {
		return err
	}
	return c.awaitSession(e, cl, id)
}

type jobsQueueCmd struct {
	Name   string `arg:"" optional:"" help:"Name of the queue."`
	Places *int   `arg:"" optional:"" help:"Number of concurrent jobs; 0 is unlimited."`
	Remove bool   `help:"Remove it."`
	Force  bool   `help:"Remove it although it is in use."`
	cli.DryRunFlag
}

// Help shows examples.
func (*jobsQueueCmd) Help() string {
	return cli.Examples("futago jobs queue", "futago jobs queue tapes 2", "futago jobs queue tapes --remove")
}

// Run lists, sets or removes.
func (c *jobsQueueCmd) Run(e *cli.Env) error {
	path := client.JobQueuesPath + "/" + url.PathEscape(c.Name)
	switch {
	case c.Name == "":
		return cli.Call(e, func(cl *client.Client, out *[]futago.JobQueue) error {
			return cl.Get(e.Ctx, client.JobQueuesPath, nil, out)
		}, func(t *aligned.Writer, list []futago.JobQueue) {
			if len(list) == 0 {
				cli.Row(t, "There are no queues. Create one with futago jobs queue NAME SLOTS.")
				return
			}
			cli.Row(t, "QUEUE", "SLOTS")
			for _, q := range list {
				cli.Row(t, q.Name, q.Places)
			}
		})
	case c.Remove == (c.Places != nil):
		return futago.Errorf(futago.CodeInvalid, "no change was given for queue %q", c.Name).WithAction("give its number of slots, or --remove")
	case c.Remove:
		return cli.RemoveFlags{c.DryRun, c.Force}.Remove(e, path, "Queue "+c.Name, "removed")
	default:
		return cli.Call(e, func(cl *client.Client, out *struct{}) error {
			return cl.Do(e.Ctx, http.MethodPut, path+c.Request(e), cli.NewKey(), httpapi.QueuePlaces{Places: *c.Places}, out)
		}, func(t *aligned.Writer, _ struct{}) {
			has := "has"
			if c.DryRun {
				has = "would have"
			}
			slots := "slots"
			if *c.Places == 1 {
				slots = "slot"
			}
			cli.Row(t, fmt.Sprintf("Queue %s %s %d %s.%s", c.Name, has, *c.Places, slots, e.Did()))
		})
	}
}
