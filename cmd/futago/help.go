package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/alecthomas/kong"

	"github.com/futago/futago"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/version"
)

// helpGroups arranges the top-level commands by task.
var helpGroups = [][2]string{
	{"Set up", "demo setup init join controller witness agent"},
	{"Configure", "node scope repository settings edit export apply import"},
	{"Monitor", "monitor template event rule probe guest"},
	{"Metrics", "query series report dashboard destination"},
	{"Devices", "discover discovery credential profile snmp mib"},
	{"Notify", "alert route channel silence dependency"},
	{"Run jobs", "run runs job session trigger calendar tzdata winrm"},
	{"Fail over", "group lb fence fence-device sambamon nfsmon"},
	{"Access", "user token role directory certificate key audit"},
	{"Operate", "status why what-if switch maintenance drill purge clock"},
	{"Back up", "backup backup-schedule restore retention"},
	{"Repair", "diag references safe-mode recover verify seize replay"},
	{"Other", "login logout completion version help"},
}

// grouped returns the visible commands of each help group. Unlisted ones join the last.
func grouped(root *kong.Node) [][]*kong.Node {
	rest := slices.DeleteFunc(slices.Clone(root.Children), func(n *kong.Node) bool { return n.Hidden })
	groups := make([][]*kong.Node, len(helpGroups))
	for g := range groups {
		for name := range strings.FieldsSeq(helpGroups[g][1]) {
			if i := slices.IndexFunc(rest, func(n *kong.Node) bool { return n.Name == name }); i >= 0 {
				groups[g] = append(groups[g], rest[i])
				rest = slices.Delete(rest, i, i+1)
			}
		}
	}
	groups[len(groups)-1] = append(groups[len(groups)-1], rest...)
	return groups
}

// overview is the top-level help. It fits a terminal of 80 by 24.
func overview(root *kong.Node) string {
	var b strings.Builder
	b.WriteString("Usage: futago COMMAND [flags]\n       futago NOUN list|show|set|remove [flags]\n\n")
	for g, commands := range grouped(root) {
		var names []string
		for _, n := range commands {
			names = append(names, n.Name)
		}
		fmt.Fprintf(&b, "  %-11s%s\n", helpGroups[g][0], strings.Join(names, ", "))
	}
	return b.String() + `
Details: futago help COMMAND, futago help --manual. For scripts: -o json|yaml.
Away from a manager's host, run futago login, or pass --api, --ca, --api-token.

` + program.ExitCodes + "\n"
}

type helpCmd struct {
	Command []string `arg:"" optional:"" help:"A command, such as node set, or a page of the manual, such as third-vote."`
	Manual  bool     `help:"Print a page of the manual even if a command has its name. Without a page, list them."`
	Man     bool     `help:"Print a man page."`
}

// Run prints a command's help, or a page of the manual.
func (c *helpCmd) Run(e *env, k *kong.Kong) error {
	traced, err := kong.Trace(k, c.Command)
	if c.Manual || err != nil || traced.Error != nil {
		page, found := manualPage(strings.Join(c.Command, "-"))
		if !found {
			return futago.Errorf(futago.CodeInvalid, "%q is not a command or a page of the manual", strings.Join(c.Command, " ")).
				WithAction("see futago help, and futago help --manual")
		}
		_, err := fmt.Fprint(e.out, page)
		return err
	}
	if c.Man {
		_, err := fmt.Fprint(e.out, manPage(cmp.Or(traced.Selected(), k.Model.Node)))
		return err
	}
	return traced.PrintUsage(false)
}

type versionCmd struct{}

// Run prints the version.
func (*versionCmd) Run(e *env) error {
	return e.print(map[string]string{"version": version.String()}, func(t *tabwriter.Writer) { row(t, version.String()) })
}
