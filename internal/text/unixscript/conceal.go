package unixscript

import (
	"os/exec"
	"path"
	"slices"
	"strings"
)

const (
	lineVariable = "FUTAGO_SHELL_LINE"
	evalLine     = `eval "unset ` + lineVariable + `; $` + lineVariable + `"`
)

// Searches reports whether a line looks for processes. With -f, it would find the shell that has
// the line among its arguments: pgrep would always succeed, and pkill would end that shell.
func Searches(line string) bool {
	return strings.Contains(line, "pgrep") || strings.Contains(line, "pkill")
}

// Conceal moves such a line from "sh -c LINE" to the command's environment, which must be complete.
func Conceal(cmd *exec.Cmd) {
	if a := cmd.Args; slices.Contains([]string{"sh", "dash", "bash"}, path.Base(cmd.Path)) && len(a) == 3 && a[1] == "-c" && Searches(a[2]) {
		ConcealAny(cmd)
	}
}

// ConcealAny is Conceal for any line, since a health check's script may search for its argument.
func ConcealAny(cmd *exec.Cmd) {
	cmd.Env, cmd.Args[2] = append(cmd.Environ(), lineVariable+"="+cmd.Args[2]), evalLine
}

// Through returns a command for sh that runs a line in another Bourne shell, concealed if necessary.
func Through(shell, line string) string {
	if Searches(line) {
		return "export " + lineVariable + "=" + Quote(line) + "; " + shell + " -c " + Quote(evalLine)
	}
	return shell + " -c " + Quote(line)
}
