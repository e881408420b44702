package manager

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/server/runsecrets"
)

// sealFound encrypts the secret values in a result, before it reaches the log.
func (o orders) sealFound(ctx context.Context, r *futago.RunResult) error {
	if len(r.Captured) == 0 {
		return nil
	}
	ses, err := o.m.session()
	if err != nil {
		return err
	}
	run, err := ses.store.Run(ctx, r.Run)
	if futago.CodeOf(err) == futago.CodeNotFound { // a new leader may still be catching up
		if err = o.m.clusterService().VerifyRead(ctx); err == nil {
			run, err = ses.store.Run(ctx, r.Run)
		}
	}
	if err != nil {
		return err
	}
	r.Captured = maps.Clone(r.Captured)
	finder := runsecrets.Finder{Replica: ses.replica}
	holders, err := finder.Holders(ctx, &run, r.Captured)
	if err != nil {
		return err
	}
	secret := slices.Concat(run.Batch.Order.SecretValues, holders)
	own := finder.OfOrder(&run.Batch.Order)
	for name, value := range r.Captured {
		if !slices.Contains(secret, name) { // it is stored in clear
			r.Captured[name] = own.Text(value)
		}
	}
	for _, name := range secret {
		value, ok := r.Captured[name]
		if !ok {
			continue
		}
		value = strings.ReplaceAll(strings.TrimSuffix(value, "\r"), "\x00", "")
		if r.Captured[name], err = o.m.jobSecrets().Seal(value); err != nil {
			return err
		}
	}
	return nil
}
