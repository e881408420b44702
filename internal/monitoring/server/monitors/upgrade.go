package monitors

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// firstRunMargin is added to a check's confirmation. For that long after an upgrade, a new leader or
// a new node takes its first result for the check's first.
const firstRunMargin = 5 * time.Minute

// upgrades is what the upgrade of checks has done so far.
type upgrades struct {
	done bool
	// at has the time at which it added or changed each monitor.
	at map[string]time.Time
}

func watchUpgrades() *task.View[upgrades] {
	return task.Watch(func(ctx context.Context, r *task.Replica, _ upgrades) (upgrades, error) {
		done, errDone := record.Migrated(ctx, r.Records(), monitoring.UpgradeStep)
		list, err := monitoring.Upgrades.Scan(ctx, r.Records(), record.Range{})
		u := upgrades{done: done, at: map[string]time.Time{}}
		for _, mark := range list {
			u.at[mark.Monitor] = mark.At
		}
		return u, errors.Join(errDone, err)
	}, task.Class(string(monitoring.Upgrades)), task.Class(string(record.Migrations)))
}

// applied returns the definitions that run. A monitor lacks its optional parts until the upgrade has reached it.
func (u upgrades) applied(list []*definition) []*definition {
	if u.done {
		return list
	}
	list = slices.Clone(list)
	for i, d := range list {
		if d.withoutParts != nil && u.at[d.Name].IsZero() {
			list[i] = d.withoutParts
		}
	}
	return list
}

// firstRun tells what a check finds when it first runs after an upgrade from the faults that begin later.
// A nil one is that of a check which no upgrade concerns, or which has run.
type firstRun struct {
	// after is the time of the last result from before the upgrade.
	after time.Time
	// hasRun says that a result has had data.
	hasRun bool
	// seen has the time of each first item's first verdict, and awaited those items that still lack one.
	seen    map[string]time.Time
	awaited map[string]bool
}

func newFirstRun(after time.Time) *firstRun {
	return &firstRun{after: after, seen: map[string]time.Time{}, awaited: map[string]bool{}}
}

// noteUpgrade prepares a new instance, which replaces old unless that is nil. The caller holds mu.
func (in *instance) noteUpgrade(u upgrades, old *instance, now time.Time) {
	at := u.at[in.monitor]
	in.isUpgraded = !at.IsZero()
	confirmation := time.Duration(max(in.policy.Confirm, 1)) * in.policy.Interval()
	switch {
	case !in.isUpgraded:
	case old != nil && old.isUpgraded:
		in.firstRun = old.firstRun
	case old != nil:
		in.firstRun = newFirstRun(old.at)
	case now.Sub(at) < confirmation+firstRunMargin:
		in.firstRun = newFirstRun(time.Time{})
	}
}

// take notes a result, and reports whether no earlier one has had data.
func (f *firstRun) take(at time.Time, r monitoring.Result) (isFirst bool) {
	if f == nil {
		return false
	}
	isFirst = !f.hasRun
	f.hasRun = f.hasRun || len(r) == 0
	for _, item := range r {
		if !isFirst && !f.awaited[item.Key] {
			continue
		}
		f.seen[item.Key] = at
		delete(f.awaited, item.Key)
		switch item.Outcome {
		case monitoring.Pending:
			f.awaited[item.Key] = true
		case monitoring.NoData:
		default:
			f.hasRun = true
		}
	}
	return isFirst
}

// found reports whether a verdict belongs to the first run. isFirst is what take has returned for its result.
func (f *firstRun) found(v *monitoring.Verdict, isFirst bool) bool {
	if f == nil || v.Priority.Closes() {
		return isFirst
	}
	seen, isFirstItem := f.seen[v.Key]
	beganBefore := !v.Began.After(f.after) && seen.Unix() > f.after.Unix() // Began has whole seconds
	return isFirstItem && !beganBefore && (isFirst || !v.Began.After(seen))
}

// isOver reports whether nothing of the first run remains to be confirmed.
func (f *firstRun) isOver(s *monitoring.State) bool {
	return f != nil && f.hasRun && len(f.awaited) == 0 && s.Settled()
}
