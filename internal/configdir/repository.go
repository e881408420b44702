package configdir

import (
	"context"
	"fmt"
	"net/http"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/repository"
)

// addRepository plans nodes and scopes. The manager compares them.
func (p *Plan) addRepository(ctx context.Context, text []byte) error {
	var reply struct{ Differences []repository.Difference }
	put := func(dryRun, prune bool) step {
		return step{repositoryFile, func(ctx context.Context) error {
			route := fmt.Sprintf("%s?dry_run=%t&prune=%t", repositoryRoute, dryRun, prune)
			return p.client.Upload(ctx, http.MethodPut, route, newKey(), "application/yaml", text, &reply)
		}}
	}
	if err := put(true, p.prune).run(ctx); err != nil {
		return err
	}
	for _, d := range reply.Differences {
		c := access.ImportChange(d)
		p.Changes = append(p.Changes, Change{c.Object, d.Effect, c.Before, c.After})
		if d.Effect == repository.Removed {
			p.removals = []step{put(false, true)}
		} else {
			p.writes = []step{put(false, false)}
		}
	}
	return nil
}
