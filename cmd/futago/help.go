package main

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/manual"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/human"
	"github.com/futago/futago/internal/version"
)

// helpGroups arranges the top-level commands by task.
var helpGroups = [][2]string{
	{"Set up", "demo setup init join container witness agent"},
	{"Configure", "node scope repository settings edit export apply import"},
	{"Monitor", "monitor template event rule probe guest"},
	{"Metrics", "query series report dashboard display destination"},
	{"Devices", "discover discovery credential profile snmp mib"},
	{"Notify", "alert route channel silence dependency"},
	{"Run jobs", "run runs job session trigger calendar site tzdata winrm"},
	{"Fail over", "group pair lb fence fence-device sambamon nfsmon"},
	{"Access", "user token role directory oidc certificate endpoint key audit"},
	{"Operate", "status timeline why what-if switch maintenance drill purge clock"},
	{"Back up", "backup backup-schedule restore retention"},
	{"Repair", "diag references safe-mode recover verify seize replay"},
	{"Other", "login logout explain completion version help"},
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

// everyday has the commands that the top-level help describes, each in a few words.
var everyday = map[string]string{
	"demo":     "Try two managers and a witness on this machine",
	"setup":    "Set up this host as a manager or witness",
	"agent":    "Enrol, list and upgrade agents",
	"node":     "Hosts and devices",
	"scope":    "Groups of nodes",
	"edit":     "Change one object in your editor",
	"export":   "Write the configuration to a directory",
	"apply":    "Make the configuration match a directory",
	"import":   "Convert another system's configuration",
	"monitor":  "Check nodes and services at an interval",
	"event":    "Search syslog messages and SNMP traps",
	"rule":     "Raise alerts from events",
	"query":    "Evaluate a PromQL expression",
	"report":   "Availability and job results",
	"discover": "Find hosts, and propose monitors for them",
	"alert":    "List, acknowledge and explain alerts",
	"route":    "Who is notified of which alerts",
	"channel":  "Mail, chat, webhooks and paging services",
	"silence":  "Withhold notifications for a time",
	"run":      "Run a command on nodes",
	"job":      "Define, run and continue jobs",
	"session":  "Follow and operate running jobs",
	"trigger":  "Start jobs on a schedule, an event or a file",
	"calendar": "Business days, holidays and hours",
	"group":    "Services that fail over between the two hosts",
	"user":     "Users and their roles",
	"token":    "Tokens for scripts, agents and new managers",
	"status":   "The cluster's redundancy and problems",
	"why":      "Past failovers and their causes",
	"switch":   "Transfer leadership to the other manager",
	"drill":    "Practise a failover, and measure it",
	"backup":   "Write or verify a backup",
	"recover":  "Diagnose and repair this host",
	"login":    "Sign in from another host",
	"explain":  "Describe the fields of a kind of object",
}

// overview is the top-level help. It fits a terminal of 80 columns.
func overview(root *kong.Node) string {
	var b strings.Builder
	var others []string
	b.WriteString("Usage: futago COMMAND [flags]\n       futago NOUN [list|show|set|remove] [flags]\n\n")
	for g, commands := range grouped(root) {
		heading := helpGroups[g][0]
		for _, n := range commands {
			if everyday[n.Name] == "" {
				others = append(others, n.Name)
				continue
			}
			fmt.Fprintf(&b, "%-11s%-10s%s\n", heading, n.Name, everyday[n.Name])
			heading = ""
		}
	}
	slices.Sort(others)
	b.WriteString("\n" + cli.Wrap("More: "+strings.Join(others, ", "), ""))
	return b.String() + `
Details: futago help COMMAND, futago help --manual. For scripts: -o json|yaml.
Away from a manager's host, run futago login, or pass --api, --ca, --api-token.

` + program.ExitCodes + "\n"
}

type helpCmd struct {
	Command []string `arg:"" optional:"" help:"A command, such as node set, a page of the manual, such as third-vote, or words to search it for."`
	Manual  bool     `help:"Print a page of the manual even if a command has its name. Without a page, list them."`
	Man     bool     `help:"Print a man page."`
}

// Run prints a command's help, or a page of the manual.
func (c *helpCmd) Run(e *cli.Env, k *kong.Kong) error {
	traced, err := kong.Trace(k, c.Command)
	if c.Manual || err != nil || traced.Error != nil {
		page, found := manualPage(strings.Join(c.Command, "-"))
		if !found {
			printHits(e, strings.Join(c.Command, " "))
			return unknownTopic(k, strings.Join(c.Command, " "))
		}
		_, err := fmt.Fprint(e.Out, page)
		return err
	}
	if c.Man {
		_, err := fmt.Fprint(e.Out, manPage(cmp.Or(traced.Selected(), k.Model.Node)))
		return err
	}
	return traced.PrintUsage(false)
}

// guideOf names the guide that has a top-level command's name, in the singular or the plural. It is "" if there is none.
func guideOf(command string) string {
	for _, name := range []string{command, command + "s"} {
		file := manual.FileOf(name)
		if path.Dir(file) == "guide" {
			return "\nGuide: futago help --manual " + manual.NameOf(file) + "\n"
		}
	}
	return ""
}

func unknownTopic(k *kong.Kong, topic string) error {
	refusal := futago.Errorf(futago.CodeInvalid, "%q is not a command or a page of the manual", topic)
	topics := manual.Names()
	for _, n := range k.Model.Children {
		topics = append(topics, n.Name)
	}
	meant := human.Nearest(topic, topics)
	if meant == "" || meant == topic {
		return refusal.WithAction("see futago help, and futago help --manual")
	}
	return refusal.WithAction("did you mean %s?", meant)
}

type versionCmd struct{}

// Run prints the version.
func (*versionCmd) Run(e *cli.Env) error {
	return e.Print(map[string]string{"version": version.String()}, func(t *aligned.Writer) { cli.Row(t, version.String()) })
}
