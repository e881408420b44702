package triggercmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/mergepatch"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/aligned"
)

func triggerPath(name string) string { return client.TriggersPath + "/" + url.PathEscape(name) }

type TriggersCmd struct{}

// Run lists the triggers.
func (*TriggersCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(c *client.Client, out *[]futago.TriggerStatus) error {
		return c.Get(e.Ctx, client.TriggersPath, nil, out)
	}, func(t *aligned.Writer, list []futago.TriggerStatus) {
		cli.Row(t, "TRIGGER", "STARTS", "WHEN", "NEXT", "LAST SESSION", "PROBLEM")
		for i := range list {
			x := &list[i]
			next := "-"
			switch {
			case x.Disabled:
				next = "disabled"
			case !x.PausedUntil.IsZero():
				next = "paused"
			case !x.Next.IsZero():
				next = cli.Shortly(x.Next)
			}
			problem := x.Problem
			if l := x.LeftOut; l != nil && (problem == "" || strings.HasSuffix(problem, l.Why)) {
				problem = fmt.Sprintf("%d skipped: %s", l.Count, l.Why)
			}
			if x.Waiting > 0 {
				problem = strings.TrimSuffix(fmt.Sprintf("files waiting: %d; %s", x.Waiting, problem), "; ")
			}
			cli.Row(t, x.Name, what(x.Start.Unit, x.Start.Job), cli.Printable(when(&x.Trigger)), next, cmp.Or(x.Session, "-"), cli.Printable(cmp.Or(problem, strings.Join(x.Warnings, "; "))))
		}
	})
}

// what names a unit, or a job in it.
func what(unit, job futago.JobID) string {
	if job == "" {
		return string(unit)
	}
	return string(unit) + " " + string(job)
}

// when says in short what starts a trigger's sessions.
func when(t *futago.Trigger) string {
	switch {
	case t.Schedule != nil && !t.Schedule.At.IsZero():
		return "once at " + cli.Shortly(t.Schedule.At)
	case t.Schedule != nil:
		text := t.Schedule.Cron
		if text == "" {
			text = "every " + t.Schedule.Every.D().String()
		}
		if t.Schedule.Calendar != "" {
			text += ", " + t.Schedule.Calendar
		}
		return text
	case t.Event != nil:
		return "event " + t.Event.Pattern
	case t.File != nil:
		return fmt.Sprintf("file %s on %s", t.File.Path, t.File.On)
	default:
		return ""
	}
}

type TriggerCmd struct {
	Show    triggerShowCmd    `cmd:"" help:"Print a trigger in the format that set accepts."`
	Set     triggerSetCmd     `cmd:"" help:"Create triggers, or replace them, from files in YAML or JSON."`
	Edit    cli.EditTrigger   `cmd:"" help:"Change a trigger in your editor."`
	Remove  triggerRemoveCmd  `cmd:"" help:"Remove a trigger. Sessions that it started continue."`
	Enable  triggerEnableCmd  `cmd:"" help:"Enable a trigger."`
	Disable triggerDisableCmd `cmd:"" help:"Disable a trigger until it is enabled, also through set and apply."`
	Pause   triggerPauseCmd   `cmd:"" help:"Pause all triggers, or those of some units, until a time."`
	Resume  triggerResumeCmd  `cmd:"" help:"End that pause, and list the starts that were missed."`
	Plan    triggerPlanCmd    `cmd:"" help:"List the upcoming scheduled starts."`

	Hold    plannedJobCmd  `cmd:"" help:"Hold one planned run, or one of its jobs, until it is released."`
	Skip    plannedJobCmd  `cmd:"" help:"Skip a job in one planned run."`
	Release plannedJobCmd  `cmd:"" help:"Remove a hold or skip from a planned run."`
	Cancel  plannedRunCmd  `cmd:"" help:"Cancel one planned run."`
	Move    plannedMoveCmd `cmd:"" help:"Move one planned run to another time. It keeps its business day."`
	Restore plannedRunCmd  `cmd:"" help:"Undo all changes to a planned run."`
}

// triggerArg names one.
type triggerArg struct {
	Name string `arg:"" help:"Name of the trigger."`
}

type triggerShowCmd struct{ triggerArg }

// Run prints the trigger as YAML, or as JSON.
func (c *triggerShowCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *futago.Trigger) (err error) {
		*out, err = cl.Trigger(e.Ctx, c.Name)
		return err
	}, func(t *aligned.Writer, shown futago.Trigger) {
		_ = yamljson.Write(t, []futago.Trigger{shown}) // which reports its errors when it is flushed
	})
}

type triggerSetCmd struct {
	cli.DryRunFlag
	Files []string `arg:"" help:"Files, or - for standard input. Several triggers in one are separated by ---."`
}

// Help shows an example.
func (*triggerSetCmd) Help() string {
	return cli.Examples(
		"futago trigger set - <<end",
		"name: evening",
		"start: {unit: nightly, variables: {DAY: '{{trigger.date}}'}}",
		"schedule: {cron: 0 23 * * *, time_zone: Asia/Tokyo}",
		"end",
		"futago trigger plan --for 48h",
	) + "\n\nSee futago help --manual triggers, and futago explain trigger for all settings."
}

// Run sets the triggers once all files are read.
func (c *triggerSetCmd) Run(e *cli.Env) error {
	all, err := cli.ReadObjectFiles[futago.Trigger](e, c.Files, nil)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return futago.Errorf(futago.CodeInvalid, "no trigger is defined in these files").WithAction("see futago trigger set --help")
	}
	return cli.Call(e, func(cl *client.Client, out *json.RawMessage) error {
		_, err := cli.Define(e, cl, c.DryRunFlag, client.TriggersPath, all[0].Name, all, false)
		if err == nil {
			*out = cli.Defined(e, cl, c.DryRunFlag, client.TriggersPath, all[0].Name, len(all))
		}
		return err
	}, func(t *aligned.Writer, _ json.RawMessage) {
		for _, x := range all {
			cli.Row(t, fmt.Sprintf("Trigger %s %s.%s", x.Name, c.Outcome("is set"), cli.EffectWord(e.EffectOn(kinds.Triggers.Info, x.Name, len(all)))))
		}
	})
}

type triggerRemoveCmd struct {
	triggerArg
	cli.RemoveFlags
}

// Run removes the trigger.
func (c *triggerRemoveCmd) Run(e *cli.Env) error {
	return c.Remove(e, triggerPath(c.Name), "Trigger "+c.Name, "is removed")
}

type triggerEnableCmd struct{ triggerArg }

// Help says what becomes of the time before.
func (*triggerEnableCmd) Help() string {
	return "Schedules and events from the time when it was disabled start nothing. Its files are owed: see futago job owed."
}

// Run enables the trigger.
func (c *triggerEnableCmd) Run(e *cli.Env) error { return c.turn(e, false, "enabled") }

type triggerDisableCmd struct{ triggerArg }

// Run disables the trigger.
func (c *triggerDisableCmd) Run(e *cli.Env) error { return c.turn(e, true, "disabled") }

// turn enables or disables the trigger.
func (c *triggerArg) turn(e *cli.Env, disabled bool, done string) error {
	return cli.Call(e, func(cl *client.Client, _ *struct{}) error {
		return cli.Patch{Path: triggerPath(c.Name), Fields: mergepatch.Object{"disabled": disabled}}.Send(e, cl, nil)
	}, func(t *aligned.Writer, _ struct{}) {
		cli.Row(t, fmt.Sprintf("Trigger %s is %s.%s", c.Name, done, e.Did()))
	})
}
