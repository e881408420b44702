package jobservice

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/task"
)

// maskHeads hides the unsealed secrets of listed sessions.
func maskHeads(ctx context.Context, replica *task.Replica, heads []futago.SessionHead) error {
	ids := make([]string, len(heads))
	for i := range heads {
		ids[i] = heads[i].ID
	}
	unsealed, err := runsecrets.Finder{Replica: replica}.Unsealed(ctx, ids...)
	for i := range heads {
		h := &heads[i]
		h.Given = unsealed.Values(h.ID, h.Given)
		h.Whole.Detail = unsealed.Text(h.ID, h.Whole.Detail)
	}
	return err
}

// maskTree hides the unsealed secrets in a session's job, and in those within it.
func maskTree(unsealed runsecrets.Unsealed, session string, t *futago.SessionTree) {
	t.Detail = unsealed.Text(session, t.Detail)
	for i := range t.Runs {
		r := &t.Runs[i]
		r.Detail = unsealed.Text(session, r.Detail)
		r.Output = unsealed.Values(session, r.Output)
		if r.Start != nil {
			start := *r.Start
			start.Variables = unsealed.Values(session, start.Variables)
			r.Start = &start
		}
	}
	for i := range t.Jobs {
		maskTree(unsealed, session, &t.Jobs[i])
	}
}
