package watch

import (
	"context"

	"github.com/futago/futago/internal/lb"
	"github.com/futago/futago/internal/private"
)

// Health checks of real servers run commands as monitors do.
func init() {
	private.Provide(func(Options) lb.CommandCheck {
		return func(ctx context.Context, group, name, line string) error {
			return command{group: group, monitor: name, line: line}.look(ctx)
		}
	})
}
