package monitor

import (
	"context"
)

// CheckCommand runs a shell command as a real server's health check, in the same way as a monitor's.
func CheckCommand(ctx context.Context, group, name, line string) error {
	return command{group: group, monitor: name, line: line}.look(ctx)
}
