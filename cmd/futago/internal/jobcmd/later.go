package jobcmd

import (
	"context"
	"net/url"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/operation"
)

// awaitStart returns the session of a start that was ordered for a later time, once it has begun.
func awaitStart(ctx context.Context, cl *client.Client, unit futago.JobID, trigger string) (session string, _ error) {
	at, err := url.Parse(operation.Later(unit, trigger).OutcomeURL)
	if err != nil {
		return "", err
	}
	query := at.Query()
	query.Set("wait", "3s") // a longer one would delay the output of a session that has begun
	for {
		var p futago.Progress
		err := cl.Get(ctx, at.Path, query, &p)
		switch {
		case err != nil && futago.CodeOf(err) != futago.CodeUnavailable:
			return "", err
		case operation.SessionOf(p) != "":
			return operation.SessionOf(p), nil
		case p.Outcome == futago.OutcomeFailed:
			return "", futago.Errorf(futago.CodeConflict, "%s", p.OutcomeReason)
		}
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case <-time.After(200 * time.Millisecond):
		}
	}
}
