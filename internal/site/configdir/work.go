package configdir

import (
	"context"
	"net/url"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/site/kinds"
)

// WarnOfWork names the unfinished work that pruning would give up. The removal itself names it too.
func (p *Plan) WarnOfWork(ctx context.Context) {
	for _, r := range p.removals {
		var list []work.UnfinishedWork
		if r.kind != kinds.JobUnits || p.client.Get(ctx, work.Path, url.Values{"unit": {r.name}}, &list) != nil {
			continue // an older manager has no such list
		}
		list = slices.DeleteFunc(list, p.outlivesItsUnit)
		if len(list) > 0 {
			warn(ctx, fact.Text(work.GivenUp(list)))
		}
	}
}

// outlivesItsUnit reports whether listed work is a file that waits at its agent, or for a trigger
// that stays. That trigger then starts another unit for it.
func (p *Plan) outlivesItsUnit(w work.UnfinishedWork) bool {
	isItsTrigger := func(r removal) bool { return r.kind == kinds.Triggers && r.name == w.Cause.By }
	return w.ID == "" || (w.State == "waiting" && !slices.ContainsFunc(p.removals, isItsTrigger))
}
