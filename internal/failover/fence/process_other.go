//go:build !linux

package fence

import (
	"errors"
	"os/exec"
)

func runConfined(*exec.Cmd) error { return errors.ErrUnsupported }
