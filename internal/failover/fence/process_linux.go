package fence

import (
	"os/exec"
	"runtime"
	"syscall"
)

// runConfined ends the agent's children with it, and the agent with this process. A forgotten
// one could power off a host that has since rejoined.
func runConfined(cmd *exec.Cmd) error {
	runtime.LockOSThread() // the kernel sends Pdeathsig when the starting thread ends
	defer runtime.UnlockOSThread()
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd.Run()
}
