package main

import (
	"flag"
	"fmt"
	"os"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

var narrate = flag.Bool("narrate", false, "print what scripts say and show, as make demo-winrm does")

// cmdSay prints a line of narration, or an empty line: say [TEXT…].
func cmdSay(_ *testscript.TestScript, _ bool, args []string) {
	if *narrate {
		fmt.Fprintln(os.Stdout, strings.Join(args, " "))
	}
}

// cmdShow runs futago, and narrates the command and its output: show ARG….
// The command must succeed, and the script can then match its output with stdout.
func cmdShow(ts *testscript.TestScript, _ bool, args []string) {
	out, code := execute(ts, args...)
	fmt.Fprint(ts.Stdout(), out)
	if code != 0 {
		ts.Fatalf("exit code %d", code)
	}
	if *narrate {
		fmt.Fprintf(os.Stdout, "\n$ futago %s\n%s\n", strings.Join(args, " "), out)
	}
}
