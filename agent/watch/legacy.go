package watch

import (
	"context"

	"github.com/futago/futago/internal/futago"
)

// foundPath is where managers before 0.5.0 take files.
const foundPath = "/agent/v1/found"

// orLegacy repeats the report of a file if the leader may not know its path.
func (x *watcher) orLegacy(ctx context.Context, f found, err error) error {
	if futago.CodeOf(err) != futago.CodeNotFound {
		return err
	}
	return x.o.Managers.Send(ctx, foundPath, report(f), nil)
}
