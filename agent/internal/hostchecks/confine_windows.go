package hostchecks

import (
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
)

func confine(cmd *exec.Cmd, user string) error {
	if user != "" {
		return errors.New("user is not supported on Windows")
	}
	// cmd.exe does not know the backslashes with which other programs' quotes are escaped.
	if a := cmd.Args; len(a) == 3 && sameProgram(filepath.Base(cmd.Path), "cmd.exe") && strings.EqualFold(a[1], "/c") && strings.Contains(a[2], `"`) {
		cmd.SysProcAttr = &syscall.SysProcAttr{CmdLine: `cmd /s /c "` + a[2] + `"`}
	}
	return nil
}
