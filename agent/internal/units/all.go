package units

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/agent/internal/crashloop"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/monitoring"
)

const (
	// A unit that fails at every boot has done so by bootGrace after the boot has finished, or after longestBoot.
	bootGrace   = 2 * time.Minute
	longestBoot = 10 * time.Minute
	// evidenceTime is how long results name a unit that was seen to work, in case the leader misses some.
	evidenceTime = 15 * time.Minute
	// showBatch bounds the units in one call of systemctl.
	showBatch = 200
)

// All finds the units of a host that have failed or keep crashing.
type All struct {
	host        Host
	histories   histories
	listeners   listeners
	invocations map[string]string        // as of the last check
	working     map[string]time.Duration // when each was last seen to work
	booted      bool
}

// NewAll returns the check of a host's units.
func NewAll(host Host) *All {
	return &All{host: host, histories: histories{}, listeners: listeners{}, working: map[string]time.Duration{}}
}

// Check returns an item without a key for the host, and one for each unit with a problem.
func (a *All) Check(ctx context.Context) (monitoring.Result, error) {
	if err := a.awaitBoot(ctx); err != nil {
		return nil, err
	}
	invocations, err := a.host.Invocations(ctx)
	if err != nil {
		return nil, err
	}
	names, err := a.suspects(ctx, invocations)
	if err != nil {
		return nil, err
	}
	var problems monitoring.Result
	for batch := range slices.Chunk(names, showBatch) {
		shown, err := a.host.Show(ctx, batch...)
		if err != nil {
			return nil, err
		}
		problems = append(problems, a.judge(ctx, shown)...)
	}
	a.invocations = invocations
	host := monitoring.Item{Partial: !a.booted, Units: a.evidence()}.With("failed", float64(len(problems)))
	return append(monitoring.Result{host}, problems...), nil
}

func (a *All) evidence() *monitoring.UnitEvidence {
	now := a.host.Now()
	maps.DeleteFunc(a.working, func(_ string, at time.Duration) bool { return now-at > evidenceTime })
	return &monitoring.UnitEvidence{Working: slices.Sorted(maps.Keys(a.working))}
}

func (a *All) awaitBoot(ctx context.Context) error {
	if a.booted {
		return nil
	}
	began, finished, err := a.host.Boot(ctx)
	if err != nil {
		return err
	}
	now := a.host.Now()
	a.booted = (finished != 0 && now-finished >= bootGrace) || now-began >= longestBoot
	return nil
}

// suspects returns the units that have failed, have been started since the last check, or had a problem then.
func (a *All) suspects(ctx context.Context, invocations map[string]string) (suspects []string, _ error) {
	names, err := a.host.Unsettled(ctx)
	if err != nil {
		return nil, err
	}
	for name, id := range invocations {
		if a.invocations[name] != id {
			names = append(names, name)
		}
	}
	names = slices.AppendSeq(names, maps.Keys(a.histories))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		passing, err := a.listeners.passing(ctx, a.host, name)
		if err != nil {
			return nil, err
		}
		if !passing {
			suspects = append(suspects, name)
		}
	}
	return suspects, nil
}

func (a *All) judge(ctx context.Context, shown []unitgraph.Unit) (problems monitoring.Result) {
	ofGroups := a.host.Owned().Units
	for _, u := range shown {
		if !lasting(u) {
			delete(a.histories, u.Name())
			continue
		}
		h, now := a.histories.update(ctx, a.host, u), a.host.Now()
		hadProblem := h.unproven
		problem := h.judge(ctx, a.host, u, now)
		if problem == nil {
			if !h.unproven && (hadProblem || u.Active()) {
				a.working[u.Name()] = now
			}
			a.forgetIfQuiet(u, h, now)
			continue
		}
		delete(a.working, u.Name())
		item := monitoring.Item{Key: u.Name(), Outcome: monitoring.Failed, Owners: u.Owners()}.Saying(problem)
		if slices.ContainsFunc(ofGroups, item.OwnedBy) {
			item = monitoring.Item{Key: u.Name(), Inapplicable: true}.Saying(alertfact.UnitOfGroup.New())
		}
		problems = append(problems, item)
	}
	return problems
}

// forgetIfQuiet drops the history of a healthy unit, unless a later check must compare with it.
func (a *All) forgetIfQuiet(u unitgraph.Unit, h *history, now time.Duration) {
	restartedLately := h.restarts > 0 && now-u.Time("StateChangeTimestampMonotonic") < crashloop.Window
	if !u.Failed() && !worksForTimer(u) && !restartedLately && !h.crashes.Recent(sinceBoot(now)) {
		delete(a.histories, u.Name())
	}
}
