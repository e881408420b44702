package policy

import (
	"os"
	"os/exec"
	"syscall"

	"github.com/futago/futago/agent/shim"
)

// privileged reports whether a command would get user ID 0, whatever that user is called.
func privileged(user string) (bool, error) {
	cmd := &exec.Cmd{SysProcAttr: &syscall.SysProcAttr{}}
	if user != "" {
		if err := shim.RunAs(cmd, user); err != nil {
			return false, err
		}
	}
	if as := cmd.SysProcAttr.Credential; as != nil {
		return as.Uid == 0, nil
	}
	return os.Geteuid() == 0, nil
}
