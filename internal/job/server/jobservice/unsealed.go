package jobservice

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/task"
)

// maskHeads hides the secrets of listed sessions.
func maskHeads(ctx context.Context, replica *task.Replica, heads []futago.SessionHead) error {
	ids := make([]string, len(heads))
	for i := range heads {
		ids[i] = heads[i].ID
	}
	unsealed, err := runsecrets.Finder{Replica: replica}.Unsealed(ctx, ids...)
	for i := range heads {
		h := &heads[i]
		h.Given = shownGiven(unsealed, &h.SessionStart)
		h.Whole.Detail = unsealed.Text(h.ID, h.Whole.Detail)
	}
	return err
}

// shownGiven returns a session's variables without secrets, also those that an outer unit has passed on inside another value.
func shownGiven(unsealed runsecrets.Unsealed, s *futago.SessionStart) map[string]string {
	given := unsealed.Values(s.ID, s.Given)
	for name, value := range given {
		if sealedText.MatchString(value) {
			given[name] = futago.Masked
		}
	}
	return given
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
