package main

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/resource/yamljson"
)

// ruleCmds are the commands of event rules.
type ruleCmds struct {
	Rule ruleCmd `cmd:"" aliases:"rules" set:"kind=rule" help:"Which events raise and clear alerts."`
	MIB  mibCmd  `cmd:"" name:"mib" aliases:"mibs" set:"kind=compiled MIB module" help:"Names of SNMP traps and their bindings."`
}

type ruleCmd struct {
	kindCmd[eventrule.Rule]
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
func (c *ruleTestCmd) Run(e *env) error {
	file, err := readFile(c.File)
	if err != nil {
		return err
	}
	d := eventrule.Draft{Events: c.Events, Limit: c.Limit}
	if d.Rules, err = yamljson.Read[eventrule.Rule](file); err != nil {
		return fmt.Errorf("%s: %w", c.File, err)
	}
	if d.From, err = parseTime(c.From, time.Now()); err != nil {
		return err
	}
	return call(e, func(cl *client.Client, out *eventrule.Report) error {
		return cl.Do(e.ctx, http.MethodPost, "/api/v1/rule-tests", newKey(), d, out)
	}, func(t *tabwriter.Writer, r eventrule.Report) {
		row(t, "EVENT", zoned("TIME"), "ALERT", "EFFECT", "MESSAGE")
		for _, f := range r.Findings {
			id := "-"
			if f.Event != 0 {
				id = fmt.Sprint(f.Event)
			}
			row(t, id, f.At.Local().Format(time.DateTime), printable(f.Title()), f.Effect, printable(f.Message))
		}
		row(t, fmt.Sprintf("%d of %d events matched.", r.Matched, r.Scanned))
		for _, warning := range r.Warnings {
			row(t, "Warning: "+printable(warning))
		}
		if !r.Complete {
			row(t, "The test timed out before the newest event; lower --events.")
		}
	})
}

// discardNotes returns the count of each rule that discards, by its name.
func discardNotes(e *env, cl *client.Client, rules []eventrule.Rule) (map[string]string, error) {
	if e.global.Output == "json" || !slices.ContainsFunc(rules, func(r eventrule.Rule) bool { return r.Discard }) {
		return map[string]string{}, nil
	}
	var counts []eventrule.DiscardCount
	err := cl.Get(e.ctx, eventrule.DiscardsPath, nil, &counts)
	notes := map[string]string{}
	for _, c := range counts {
		notes[c.Rule] = fmt.Sprintf("(%d discarded)", c.Count)
	}
	return notes, err
}

type mibCmd struct {
	kindCmd[mib.Module]
	Upload mibUploadCmd `cmd:"" aliases:"add" help:"Compile MIB files and store their names."`
}

type mibUploadCmd struct {
	Files  []string `arg:"" name:"file" help:"MIB files, in any order. - is standard input."`
	DryRun bool     `help:"Compile without storing anything."`
}

// Run uploads all files, or none.
func (c *mibUploadCmd) Run(e *env) error {
	var files []mib.File
	for _, name := range c.Files {
		text, err := readFile(name)
		if err != nil {
			return err
		}
		files = append(files, mib.File{Name: name, Text: string(text)})
	}
	return call(e, func(cl *client.Client, out *[]mib.Report) error {
		return cl.Do(e.ctx, http.MethodPost, "/api/v1/mib-uploads"+dryRunQuery(c.DryRun), newKey(), files, out)
	}, func(t *tabwriter.Writer, reports []mib.Report) {
		row(t, "MIB", "NAMES", "TRAPS", "MISSING IMPORTS (OPTIONAL)")
		for _, r := range reports {
			row(t, r.Module, r.Names, r.Traps, cmp.Or(strings.Join(r.Missing, " "), "-"))
		}
	})
}
