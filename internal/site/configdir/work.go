package configdir

import (
	"context"
	"net/url"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/site/kinds"
)

// WarnOfWork names the unfinished work that pruning would give up, and the files that would lose
// their trigger. The removal itself names them too.
func (p *Plan) WarnOfWork(ctx context.Context) {
	for _, r := range p.removals {
		var list []work.UnfinishedWork
		if r.kind == kinds.Triggers && p.client.Get(ctx, work.Path, nil, &list) == nil {
			files := work.FilesOfTrigger(list, r.name)
			if files != nil {
				warn(ctx, fact.Text(files))
			}
		}
		if r.kind != kinds.JobUnits || p.client.Get(ctx, work.Path, url.Values{"unit": {r.name}}, &list) != nil {
			continue // an older manager has no such list
		}
		list = slices.DeleteFunc(list, func(w work.UnfinishedWork) bool { return string(w.Unit) != r.name || p.outlivesItsUnit(w) })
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
