// Package runshell chooses the shell of a run, with the options that make each failure count.
// It uses only fields of the order that every agent knows, and changes no script.
package runshell

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/bytetext"
	"github.com/futago/futago/internal/text/unixscript"
	"github.com/futago/futago/internal/text/wincmd"
)

var bourneShells = []string{"sh", "bash", "dash", "ash", "ksh", "mksh", "zsh"}

// IsBourne reports whether an interpreter is a Bourne shell without options.
func IsBourne(interpreter string) bool {
	return slices.Contains(bourneShells, path.Base(interpreter)) && !strings.ContainsAny(interpreter, " \t")
}

// Affects reports whether [futago.RunOrder.Strict] changes how a job's command is run on some platform.
func Affects(c *futago.JobCommand) bool { return GetsPipefail(c) || isPlainPowerShell(orderOf(c)) }

// GetsPipefail reports whether [futago.RunOrder.Strict] gives a job's command pipefail on a platform that has a shell.
func GetsPipefail(c *futago.JobCommand) bool {
	_, bourne := bourneShell(orderOf(c))
	return bourne
}

// HasShell reports whether a Unix shell runs the commands of a platform.
func HasShell(platform futago.Platform) bool {
	return platform != futago.PlatformWindows && platform != futago.PlatformNetwork
}

func orderOf(c *futago.JobCommand) *futago.RunOrder {
	o := &futago.RunOrder{Command: c.Command, Script: c.Script, Shell: c.Shell}
	if c.Script != "" && c.Shell != "" {
		o.Command = c.Shell
	}
	return o
}

// Apply moves an order's Shell and Strict into its commands.
func Apply(o *futago.RunOrder, platform futago.Platform) {
	shell, bourne := bourneShell(o)
	strict := o.Strict && o.Task == nil
	switch {
	case strict && platform == futago.PlatformWindows && isPlainPowerShell(o):
		o.Command = strictPowerShell(o.Command)
	case strict && bourne && HasShell(platform):
		o.Command = strictCommand(shell, o)
	case o.Shell != "" && o.Script == "":
		o.Command = unixscript.Through("exec "+o.Shell, o.Command)
	}
	if o.Shell != "" && o.StopCommand != "" {
		o.StopCommand = unixscript.Through("exec "+o.Shell, o.StopCommand)
	}
	o.Shell, o.Strict = "", false
}

// bourneShell returns the shell that an order names, or "" for the default. It reports false if its author has chosen more than that.
func bourneShell(o *futago.RunOrder) (shell string, ok bool) {
	shell = o.Shell
	if o.Script != "" {
		if _, shebang := unixscript.Native(bytetext.DecodeScript(o.Script)); shebang != "" {
			return "", false
		}
		shell = o.Command
	}
	if shell == "" && IsBourne(o.Env["SHELL"]) {
		shell = o.Env["SHELL"]
	}
	return shell, shell == "" || IsBourne(shell)
}

const (
	// bashOrElse chooses bash if the host has it, because dash may lack pipefail. The job's PATH need not lead to it.
	// Only another shell is asked for that option, since each start of bash costs as much as a short job.
	bashOrElse   = `set -- "$(` + findBash + `)" -o pipefail; if [ -z "$1" ]; then `
	findBash     = `PATH=$PATH:/bin:/usr/bin:/usr/local/bin; command -v bash`
	withPipefail = `if "$1" -o pipefail -c : 2>/dev/null; then set -- "$1" -o pipefail; `
	// orBashAsSh stands in for an sh that lacks pipefail. With xpg_echo, echo reads backslashes as that of dash does.
	orBashAsSh = `elif (` + findBash + `) >/dev/null; then set -- "$(` + findBash + `)" -O xpg_echo -o pipefail; `
)

// strictCommand returns a line for sh that runs the order's command, or that is followed by its script's path.
func strictCommand(shell string, o *futago.RunOrder) string {
	text := strings.TrimSpace(cmp.Or(o.Script, o.Command))
	line := "set -- " + unixscript.Quote(cmp.Or(shell, "/bin/sh")) + "; " + withPipefail
	if path.Base(shell) == "sh" && strings.Contains(text, "|") {
		line += orBashAsSh
	}
	line += "fi; "
	if shell == "" {
		line = bashOrElse + line + "fi; "
	}
	line += `exec "$@"`
	if strings.Contains(text, "\n") {
		line += " -e"
	}
	if o.Script != "" {
		return line
	}
	return unixscript.Through(line, o.Command)
}

func isPlainPowerShell(o *futago.RunOrder) bool {
	name := strings.TrimSuffix(strings.ToLower(o.Command), ".exe")
	return o.Script != "" && (o.Command == wincmd.PowerShell || name == "powershell" || name == "pwsh")
}

// strictPowerShell returns a command that is followed by a script's path. PowerShell joins that to the code, where # hides it.
func strictPowerShell(interpreter string) string {
	return interpreter + ` -Command "$ErrorActionPreference = 'Stop'; & $env:FUTAGO_SCRIPT; exit $LASTEXITCODE #"`
}
