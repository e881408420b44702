package shim

import (
	"os/exec"

	"github.com/futago/futago/internal/private"
)

// The commands of monitors switch users in the same way as those of jobs.
func init() {
	private.Provide(func(cmd *exec.Cmd) func(user string) error {
		return func(name string) error {
			u, err := findUser(name)
			if err == nil {
				cmd.SysProcAttr.Credential, cmd.Env = u.as, append(cmd.Environ(), u.env...)
			}
			return err
		}
	})
}
