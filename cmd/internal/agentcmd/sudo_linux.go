package agentcmd

import (
	"context"
	"os"
	"os/exec"
)

// sudoLink leads to the pasted program on hosts where sudo's path lacks /usr/local/bin, as RHEL's does. A package replaces it.
const sudoLink = "/usr/bin/futago"

// linkForSudo lets sudo find the pasted program by its name.
func linkForSudo(ctx context.Context, program string) error {
	if _, err := os.Lstat(sudoLink); err == nil || !isPastedProgram(program) {
		return nil
	}
	if _, err := exec.LookPath("sudo"); err != nil {
		return nil //nolint:nilerr // the host has no sudo
	}
	if exec.CommandContext(ctx, "sudo", "-n", "sh", "-c", "command -v futago").Run() == nil {
		return nil
	}
	return os.Symlink(program, sudoLink)
}

// linksTo returns the links that [linkForSudo] has created.
func linksTo(program string) []string {
	if target, _ := os.Readlink(sudoLink); target == program {
		return []string{sudoLink}
	}
	return nil
}
