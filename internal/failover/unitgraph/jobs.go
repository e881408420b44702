package unitgraph

import (
	"context"
	"os/exec"
	"strings"
	"time"
)

// Starting returns the units that systemd is starting, or waits to start. It returns none if systemd does not answer.
func Starting(ctx context.Context) (names []string) {
	if !Booted() {
		return nil
	}
	cmd := exec.CommandContext(ctx, "systemctl", "list-jobs", "--no-legend", "--full")
	cmd.WaitDelay = time.Second
	out, _ := cmd.Output() // a start that is not known excuses nothing
	for line := range strings.Lines(string(out)) {
		const unit, jobType = 1, 2
		if fields := strings.Fields(line); len(fields) > jobType && fields[jobType] == "start" {
			names = append(names, fields[unit])
		}
	}
	return names
}
