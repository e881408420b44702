package jobcmd

import (
	"context"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

// addNested puts the sessions that jobs have started below those jobs.
func addNested(ctx context.Context, cl *client.Client, j *futago.SessionTree) error {
	for _, r := range j.Runs {
		if r.Child == "" {
			continue
		}
		child, err := cl.Session(ctx, r.Child)
		if err != nil {
			return err
		}
		j.Jobs = append(j.Jobs, child.Whole)
	}
	for i := range j.Jobs {
		if err := addNested(ctx, cl, &j.Jobs[i]); err != nil {
			return err
		}
	}
	return nil
}
