package watch

import (
	"context"

	"github.com/futago/futago/internal/private"
)

// CheckCommand runs a shell command as a real server's health check, in the same way as a monitor's.
func CheckCommand(ctx context.Context, _ private.Key, group, name, line string) error {
	return command{group: group, monitor: name, line: line}.look(ctx)
}
