package hostchecks

import (
	"os/exec"
	"syscall"

	"github.com/futago/futago/agent/shim"
)

// confine runs a command as a user, in a process group that a timeout kills as a whole.
func confine(cmd *exec.Cmd, user string) error {
	cmd.Dir, cmd.SysProcAttr = "/", &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	if user == "" {
		return nil
	}
	return shim.RunAs(cmd, user)
}
