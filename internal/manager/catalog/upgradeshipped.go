package catalog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/eventrule/packs"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

// UpgradeChecks has all monitors follow their templates. It records which monitors that adds or changes, and
// which gain optional parts, so that their first findings share one message.
var UpgradeChecks = task.Migration{Name: monitoring.UpgradeStep, Version: clusterversion.V9, Run: func(ctx context.Context, m task.Migrating) error {
	e := editorOf(m)
	e.Now = m.Env.Now
	return e.UpgradeChecks(ctx)
}}

// UpgradePacks brings the stored rules of packs up to date. It adds none.
var UpgradePacks = task.Migration{Name: "shipped rules", Version: clusterversion.V9, Run: func(ctx context.Context, m task.Migrating) error {
	return m.Rewrite(ctx, record.Configuration, upgradedRules)
}}

func upgradedRules(ctx context.Context, r record.Reader) ([]record.Doc, error) {
	rules, err := eventrule.Rules.All(ctx, r)
	var b record.Batch
	for _, stored := range rules {
		next := packs.Upgraded(stored)
		if !reflect.DeepEqual(next, stored) {
			err = errors.Join(err, eventrule.Rules.Records().Put(&b, next.Name, next))
		}
	}
	return b.Writes, err
}

// UpgradeChecks is the work of the migration. A template that fails holds up no other.
func (e Editor) UpgradeChecks(ctx context.Context) (failed error) {
	s, err := e.readSite(ctx, e.Replica.Machine.Index())
	if err != nil {
		return err
	}
	for i := range s.all {
		name := s.all[i].Name
		for more := len(s.all[i].Versions) > 0; more; {
			more, err = e.upgradeTemplate(ctx, name)
			if err != nil {
				failed = errors.Join(failed, fmt.Errorf("template %s: %w", name, err))
			}
		}
	}
	return errors.Join(failed, e.markOptionalParts(ctx))
}

// upgradeTemplate commits the next part of a template's upgrade, and reports whether there was one.
func (e Editor) upgradeTemplate(ctx context.Context, name string) (committed bool, _ error) {
	begun, err := record.Begin(ctx, e.Replica.Records(), record.Configuration)
	if err != nil {
		return false, err
	}
	x := e.Replica.Machine.Index()
	s, err := e.readSite(ctx, x)
	if err != nil {
		return false, err
	}
	planned, err := templates.Lookup(s.all, name).Upgrade(s.Site)
	if err != nil || len(planned.Monitors)+len(planned.Removals) == 0 {
		return false, err
	}
	o := e.newOverlay(x, futago.RepositoryChange{})
	writes := templates.Writes{Monitors: planned.Monitors, Dependencies: planned.Dependencies, Removals: planned.Removals}
	if err := o.addWrites(ctx, &writes, resource.Change{Force: true}); err != nil {
		return false, err
	}
	b := o.batch
	b.Step = begun.Step
	if err := e.markChangedMonitors(ctx, &b); err != nil {
		return false, err
	}
	if err := e.complete(ctx, &b, nil); err != nil {
		return false, err
	}
	e.ID = task.NewID()
	err = e.Rewrite(ctx, &b)
	return err == nil, err
}

// markChangedMonitors adds the marks of the monitors that a batch adds, or gives other checks or limits.
func (e Editor) markChangedMonitors(ctx context.Context, b *record.Batch) error {
	for _, w := range b.Writes {
		if w.Class != monitoring.Monitors.Class || w.Value == nil {
			continue
		}
		var next monitoring.Monitor
		old, _, err := monitoring.Monitors.Records().Get(ctx, e.Replica.Records(), w.Name)
		if err := errors.Join(err, json.Unmarshal(w.Value, &next)); err != nil {
			return err
		}
		next.From, next.Description, next.Runbook = old.From, old.Description, old.Runbook
		if reflect.DeepEqual(next, old) {
			continue
		}
		if err := markUpgraded(b, w.Name, e.Now()); err != nil {
			return err
		}
	}
	return nil
}

// markOptionalParts marks the monitors that the new defaults change.
func (e Editor) markOptionalParts(ctx context.Context) error {
	b, err := record.Begin(ctx, e.Replica.Records(), record.Configuration)
	if err != nil {
		return err
	}
	monitors, err := monitoring.Monitors.All(ctx, e.Replica.Records())
	var marks record.Batch
	for i := 0; err == nil && i < len(monitors); i++ {
		if monitors[i].LeavesPartsOpen() {
			err = markUpgraded(&marks, monitors[i].Name, e.Now())
		}
	}
	if err != nil {
		return err
	}
	return e.rewriteAll(ctx, b, marks.Writes)
}

func markUpgraded(b *record.Batch, monitor string, now time.Time) error {
	return monitoring.Upgrades.Put(b, monitor, monitoring.Upgrade{Monitor: monitor, At: now.UTC()})
}
