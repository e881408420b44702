package ledger

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/run/server/runsecrets"
)

// HideSecrets masks the values of records that are secrets in their units, or hold the unsealed ones of their sessions.
func (l Ledger) HideSecrets(ctx context.Context, records ...*work.Record) error {
	var sessions []string
	for _, r := range records {
		if len(r.Given)+len(r.Found) > 0 {
			sessions = append(sessions, r.First)
		}
	}
	unsealed, err := runsecrets.Finder{Replica: l.Replica}.Unsealed(ctx, sessions...)
	if err != nil {
		return err
	}
	for _, r := range records {
		var u futago.JobUnit
		if len(r.LooksSecret()) > 0 {
			u, err = l.Store.JobUnit(ctx, r.Unit)
		}
		if err := ignoreNotFound(err); err != nil {
			return err
		}
		r.HideSecrets(&u)
		r.HideHolders(func(value string) string { return unsealed.Text(r.First, value) })
	}
	return nil
}
