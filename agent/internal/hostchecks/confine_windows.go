package hostchecks

import (
	"errors"
	"os/exec"
)

func confine(_ *exec.Cmd, user string) error {
	if user != "" {
		return errors.New("user is not supported on Windows")
	}
	return nil
}
