package unixscript

import (
	"os/exec"
	"testing"
)

func TestLineIsInNoShellsArguments(t *testing.T) {
	const line = `grep -ac pgrep /proc/$$/cmdline; echo "it's $KEPT$FUTAGO_SHELL_LINE"; exit 3`
	for _, outer := range []string{line, Through("exec /bin/sh", line), Through("bash", line)} {
		cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", outer)
		cmd.Env = append(cmd.Environ(), "KEPT=kept")
		Conceal(cmd)
		if out, err := cmd.Output(); string(out) != "0\nit's kept\n" || cmd.ProcessState.ExitCode() != 3 {
			t.Errorf("%s printed %q: %v", outer, out, err)
		}
	}
}
