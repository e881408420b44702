package httpapi

import (
	"context"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/warning"
)

// noteInterruptions lists the runs that end when a manager gives up the leadership. The returned
// function warns of them, unless the change has failed.
func (a *API) noteInterruptions(ctx context.Context, leaving futago.MemberID) (warn func(error)) {
	var runs []string
	leader, _ := a.o.Services.Cluster.Leader()
	service := a.services(ctx).Agents
	if leader == leaving {
		var err error
		if runs, err = service.AttachedRuns(ctx); err != nil {
			a.log.Warn("cannot list the runs over SSH", "err", err)
		}
	}
	return func(err error) {
		if err != nil {
			return
		}
		var texts []string
		for _, run := range runs {
			texts = append(texts, fact.Text(clusterfact.RunInterrupted.New(run)))
		}
		for _, text := range warning.Values(texts) {
			server{a}.Warn(ctx, text)
		}
	}
}
