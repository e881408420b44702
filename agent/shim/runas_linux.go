package shim

import (
	"os/exec"
)

// RunAs makes cmd run as a user, in the same way as the commands of jobs. It needs cmd.SysProcAttr.
func RunAs(cmd *exec.Cmd, user string) error {
	u, err := findUser(user)
	if err == nil {
		cmd.SysProcAttr.Credential, cmd.Env = u.as, append(cmd.Environ(), u.env...)
	}
	return err
}
