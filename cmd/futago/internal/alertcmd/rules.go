package alertcmd

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/aligned"
)

// RuleCmds are the commands of event rules.
type RuleCmds struct {
	Rule ruleCmd `cmd:"" aliases:"rules" set:"kind=rule" help:"Which events raise and clear alerts."`
	MIB  mibCmd  `cmd:"" name:"mib" aliases:"mibs" set:"kind=compiled MIB module" help:"Names of SNMP traps and their bindings."`
}

type ruleCmd struct {
	cli.KindCmd[eventrule.Rule]
	Add     ruleAddCmd     `cmd:"" help:"Add ready rules for the traps and syslog messages of common devices."`
	Shipped ruleShippedCmd `cmd:"" help:"List the packs of ready rules, or print their rules."`
	Test    ruleTestCmd    `cmd:"" help:"Show what draft rules would have matched in stored events."`
}

type ruleTestCmd struct {
	File   string `arg:"" help:"Rules as for set. - is standard input."`
	From   string `help:"Skip events before this time (RFC 3339, or a duration such as 15m)."`
	Events uint64 `default:"100000" help:"Read this many of the newest events."`
	Limit  int    `short:"n" default:"50" help:"List this many of the newest matches."`
}

// Run prints the matches.
func (c *ruleTestCmd) Run(e *cli.Env) error {
	file, err := cli.ReadFile(c.File)
	if err != nil {
		return err
	}
	d := eventrule.Draft{Events: c.Events, Limit: c.Limit}
	if d.Rules, err = yamljson.Read[eventrule.Rule](file); err != nil {
		return fmt.Errorf("%s: %w", c.File, err)
	}
	if d.From, err = cli.ParseTime(c.From, time.Now()); err != nil {
		return err
	}
	return cli.Call(e, func(cl *client.Client, out *eventrule.Report) error {
		return cl.Do(e.Ctx, http.MethodPost, "/api/v1/rule-tests", cli.NewKey(), d, out)
	}, func(t *aligned.Writer, r eventrule.Report) {
		cli.Row(t, "EVENT", cli.Zoned("TIME"), "ALERT", "EFFECT", "MESSAGE")
		for _, f := range r.Findings {
			id := "-"
			if f.Event != 0 {
				id = fmt.Sprint(f.Event)
			}
			cli.Row(t, id, f.At.Local().Format(time.DateTime), cli.Printable(f.Title()), f.Effect, cli.Printable(f.Message))
		}
		cli.Row(t, fmt.Sprintf("%d of %d events matched.", r.Matched, r.Scanned))
		for _, warning := range r.Warnings {
			cli.Row(t, "Warning: "+cli.Printable(warning))
		}
		if !r.Complete {
			cli.Row(t, "The test timed out before the newest event; lower --events.")
		}
	})
}

type mibCmd struct {
	cli.KindCmd[mib.Module]
	Upload mibUploadCmd `cmd:"" help:"Compile MIB files and store their names."`
}

type mibUploadCmd struct {
	Files  []string `arg:"" name:"file" help:"MIB files, in any order. - is standard input."`
	DryRun bool     `help:"Compile without storing anything."`
}

// Run uploads all files, or none.
func (c *mibUploadCmd) Run(e *cli.Env) error {
	var files []mib.File
	for _, name := range c.Files {
		text, err := cli.ReadFile(name)
		if err != nil {
			return err
		}
		files = append(files, mib.File{Name: name, Text: string(text)})
	}
	return cli.Call(e, func(cl *client.Client, out *[]mib.Report) error {
		return cl.Do(e.Ctx, http.MethodPost, "/api/v1/mib-uploads"+cli.DryRunQuery(c.DryRun), cli.NewKey(), files, out)
	}, func(t *aligned.Writer, reports []mib.Report) {
		cli.Row(t, "MIB", "NAMES", "TRAPS", "MISSING IMPORTS (OPTIONAL)")
		for _, r := range reports {
			cli.Row(t, r.Module, r.Names, r.Traps, cmp.Or(strings.Join(r.Missing, " "), "-"))
		}
	})
}
