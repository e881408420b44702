package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/mergepatch"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
)

func triggerPath(name string) string { return client.TriggersPath + "/" + url.PathEscape(name) }

type triggersCmd struct{}

// Run lists the triggers.
func (*triggersCmd) Run(e *env) error {
	return call(e, func(c *client.Client, out *[]futago.TriggerStatus) error {
		return c.Get(e.ctx, client.TriggersPath, nil, out)
	}, func(t *tabwriter.Writer, list []futago.TriggerStatus) {
		row(t, "TRIGGER", "STARTS", "WHEN", "NEXT", "LAST SESSION", "PROBLEM")
		for i := range list {
			x := &list[i]
			next := "-"
			switch {
			case x.Disabled:
				next = "disabled"
			case !x.Next.IsZero():
				next = shortly(x.Next)
			}
			problem := x.Problem
			if l := x.LeftOut; l != nil && (problem == "" || strings.HasSuffix(problem, l.Why)) {
				problem = fmt.Sprintf("%d skipped: %s", l.Count, l.Why)
			}
			if x.Waiting > 0 {
				problem = strings.TrimSuffix(fmt.Sprintf("files waiting: %d; %s", x.Waiting, problem), "; ")
			}
			row(t, x.Name, what(x.Start.Unit, x.Start.Job), printable(when(&x.Trigger)), next, cmp.Or(x.Session, "-"), printable(cmp.Or(problem, strings.Join(x.Warnings, "; "))))
		}
	})
}

// shortly writes a time by this host's clock.
func shortly(t time.Time) string { return t.Local().Format("Mon 2006-01-02 15:04 MST") }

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

type triggerCmd struct {
	Show    triggerShowCmd    `cmd:"" help:"Print a trigger in the format that set accepts."`
	Set     triggerSetCmd     `cmd:"" help:"Create triggers, or replace them, from files in YAML or JSON."`
	Edit    editTrigger       `cmd:"" help:"Change a trigger in your editor."`
	Remove  triggerRemoveCmd  `cmd:"" help:"Remove a trigger. Sessions that it started continue."`
	Enable  triggerEnableCmd  `cmd:"" help:"Enable a trigger."`
	Disable triggerDisableCmd `cmd:"" help:"Disable a trigger."`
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
func (c *triggerShowCmd) Run(e *env) error {
	return call(e, func(cl *client.Client, out *futago.Trigger) (err error) {
		*out, err = cl.Trigger(e.ctx, c.Name)
		return err
	}, func(t *tabwriter.Writer, shown futago.Trigger) {
		_ = yamljson.Write(t, []futago.Trigger{shown}) // which reports its errors when it is flushed
	})
}

type triggerSetCmd struct {
	dryRunFlag
	Files []string `arg:"" help:"Files, or - for standard input. Several triggers in one are separated by ---."`
}

// Help shows an example.
func (*triggerSetCmd) Help() string {
	return examples(
		"futago trigger set - <<end",
		"name: evening",
		"start: {unit: nightly, variables: {DAY: '{{trigger.date}}'}}",
		"schedule: {cron: 0 23 * * *, time_zone: Asia/Tokyo}",
		"end",
		"futago trigger plan --for 48h",
	) + "\n\nSee futago help --manual triggers, and futago explain trigger for all settings."
}

// Run sets the triggers once all files are read.
func (c *triggerSetCmd) Run(e *env) error {
	all, err := readObjectFiles[futago.Trigger](e, c.Files, nil)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return futago.Errorf(futago.CodeInvalid, "no trigger is defined in these files").WithAction("see futago trigger set --help")
	}
	return call(e, func(cl *client.Client, out *json.RawMessage) error {
		_, err := define(e, cl, c.dryRunFlag, client.TriggersPath, all[0].Name, all)
		if err == nil {
			noteSchedules(e, cl, all, c.DryRun)
			*out = defined(e, cl, c.dryRunFlag, client.TriggersPath, all[0].Name, len(all))
		}
		return err
	}, func(t *tabwriter.Writer, _ json.RawMessage) {
		for _, x := range all {
			row(t, fmt.Sprintf("Trigger %s %s.%s", x.Name, c.outcome("is set"), effectWord(e.effectOn(kinds.Triggers.Info, x.Name, len(all)))))
		}
	})
}

type triggerRemoveCmd struct {
	triggerArg
	removeFlags
}

// Run removes the trigger.
func (c *triggerRemoveCmd) Run(e *env) error {
	return c.remove(e, triggerPath(c.Name), "Trigger "+c.Name, "is removed")
}

type triggerEnableCmd struct{ triggerArg }

// Help says what becomes of the time before.
func (*triggerEnableCmd) Help() string {
	return "Schedules and events from the time when it was disabled start nothing. Its files are owed: see futago job owed."
}

// Run enables the trigger.
func (c *triggerEnableCmd) Run(e *env) error { return c.turn(e, false, "enabled") }

type triggerDisableCmd struct{ triggerArg }

// Run disables the trigger.
func (c *triggerDisableCmd) Run(e *env) error { return c.turn(e, true, "disabled") }

// turn enables or disables the trigger.
func (c *triggerArg) turn(e *env, disabled bool, done string) error {
	return call(e, func(cl *client.Client, _ *struct{}) error {
		return patch{path: triggerPath(c.Name), fields: mergepatch.Object{"disabled": disabled}}.send(e, cl, nil)
	}, func(t *tabwriter.Writer, _ struct{}) {
		row(t, fmt.Sprintf("Trigger %s is %s.%s", c.Name, done, e.did()))
	})
}
