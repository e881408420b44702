package main

import (
	"fmt"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/version"
)

// roff escapes one line of text. The zero-width prefix keeps it from being read as a request.
func roff(text string) string {
	return `\&` + strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, "…", "...", "\n", " ").Replace(text)
}

// manPage describes a command and its subcommands in the format of man(7).
func manPage(n *kong.Node) string {
	var b strings.Builder
	fmt.Fprintf(&b, ".TH FUTAGO 1 \"\" \"Futago %s\"\n.nh\n.ad l\n.SH NAME\nfutago \\- operations management with two replicated managers\n", version.Number)
	fmt.Fprintf(&b, ".SH SYNOPSIS\n%s\n.SH DESCRIPTION\nAdd \\-\\-help to a command for examples.\n", roff(program.Path(n)+" COMMAND [flags]"))
	if n.Parent == nil {
		b.WriteString(".SH OPTIONS\n")
		manOptions(&b, n)
		for g, commands := range grouped(n) {
			fmt.Fprintf(&b, ".SH %s\n", strings.ToUpper(helpGroups[g][0]))
			for _, c := range commands {
				manCommand(&b, c)
			}
		}
	} else {
		b.WriteString(".SH COMMANDS\n")
		manCommand(&b, n)
	}
	fmt.Fprintf(&b, ".SH EXIT STATUS\n%s\n.SH SEE ALSO\nhttps://github.com/futago/futago/tree/main/docs\n", roff(program.ExitCodes))
	return b.String()
}

func manCommand(b *strings.Builder, n *kong.Node) {
	usage := []string{program.Path(n)}
	for _, arg := range n.Positional {
		usage = append(usage, arg.Summary())
	}
	fmt.Fprintf(b, ".SS %s\n%s\n", roff(strings.Join(usage, " ")), roff(n.Help))
	manOptions(b, n)
	for _, child := range n.Children {
		if !child.Hidden {
			manCommand(b, child)
		}
	}
}

func manOptions(b *strings.Builder, n *kong.Node) {
	item := func(name string, v *kong.Value) {
		fmt.Fprintf(b, ".TP\n\\fB%s\\fR\n%s\n", roff(name), roff(kong.DefaultHelpValueFormatter(v)))
	}
	for _, arg := range n.Positional {
		item(arg.Summary(), arg)
	}
	for _, f := range n.Flags {
		if !f.Hidden {
			item(f.String(), f.Value)
		}
	}
}
