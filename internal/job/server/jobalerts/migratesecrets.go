package jobalerts

import (
	"context"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/task"
)

// These steps mask the passwords that releases up to 0.8.0 have quoted in the alerts of jobs.
var (
	// MaskLiveAlerts runs before the alert engine loads them.
	MaskLiveAlerts = task.Migration{
		Name: "secrets in live alerts", Version: clusterversion.Floor, Until: clusterversion.V9,
		Run: func(ctx context.Context, m task.Migrating) error {
			return maskAlerts(ctx, m, alert.Live, alert.Sequence)
		},
	}
	// MaskResolvedAlerts runs beside the engine, because the archive may be large.
	MaskResolvedAlerts = task.Migration{
		Name: "secrets in resolved alerts", Version: clusterversion.V9,
		Run: func(ctx context.Context, m task.Migrating) error {
			return maskAlerts(ctx, m, alert.Archive, "migration")
		},
	}
)

// maskedAtOnce is how many alerts one batch has at most.
const maskedAtOnce = 100

func maskAlerts(ctx context.Context, m task.Migrating, class record.Class[alert.Alert], sequence string) (err error) {
	masking := alertMasking{finder: runsecrets.Finder{Replica: m.Replica}, units: map[string]*unitSecrets{}}
	next := record.Range{Containing: `"unit":`, Limit: maskedAtOnce}
	for more := true; more && err == nil; {
		err = m.Rewrite(ctx, sequence, func(ctx context.Context, r record.Reader) ([]record.Doc, error) {
			page, err := class.Scan(ctx, r, next)
			more = len(page) > 0
			if err != nil || !more {
				return nil, err
			}
			next.After = alert.DocName(page[len(page)-1].ID)
			return masking.changed(ctx, class, page)
		})
	}
	return err
}

// alertMasking finds the secrets that an alert may quote: those of its sessions, those of its unit
// as it is now, and those that it lists as inputs. The last two outlast the sessions.
type alertMasking struct {
	finder runsecrets.Finder
	units  map[string]*unitSecrets
}

// unitSecrets is a unit with its secrets. One that has been removed is empty.
type unitSecrets struct {
	unit   futago.JobUnit
	values []string
}

// changed returns the documents of those alerts that quote a secret, with it masked.
func (k alertMasking) changed(ctx context.Context, class record.Class[alert.Alert], alerts []alert.Alert) ([]record.Doc, error) {
	var b record.Batch
	for i := range alerts {
		a := &alerts[i]
		if a.Source != alert.FromSystem || a.Unit == "" {
			continue
		}
		mask, err := k.maskOf(ctx, a)
		if err == nil && a.EditTexts(mask) {
			err = class.Put(&b, alert.DocName(a.ID), *a)
		}
		if err != nil {
			return nil, err
		}
	}
	return b.Writes, nil
}

func (k alertMasking) maskOf(ctx context.Context, a *alert.Alert) (func(string) string, error) {
	own, err := k.secretsOf(ctx, a.Unit)
	if err != nil {
		return nil, err
	}
	values, err := k.finder.UnsealedValues(ctx, a.Sessions()...)
	if err != nil {
		return nil, err
	}
	for _, inputs := range a.Args("inputs") {
		values = append(values, work.SecretsInInputText(&own.unit, inputs)...)
	}
	return runoutput.NewMasker(append(values, own.values...)).Text, nil
}

func (k alertMasking) secretsOf(ctx context.Context, id string) (*unitSecrets, error) {
	if known := k.units[id]; known != nil {
		return known, nil
	}
	u, err := k.finder.Store.JobUnit(ctx, futago.JobID(id))
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return nil, err
	}
	k.units[id] = &unitSecrets{unit: u, values: k.finder.OfUnit(&u)}
	return k.units[id], nil
}
