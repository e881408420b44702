package units

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

const (
	// A check waits up to jobWait for a restart in progress, and reads the units again every jobPoll.
	jobWait = 5 * time.Second
	jobPoll = 500 * time.Millisecond
)

// Named judges one unit by what its type and its triggers promise.
type Named struct {
	host      Host
	name      string
	histories histories
	listeners listeners
}

// NewNamed returns the check of one unit.
func NewNamed(host Host, name string) *Named {
	return &Named{host: host, name: name, histories: histories{}, listeners: listeners{}}
}

// Check returns one item.
func (n *Named) Check(ctx context.Context) (monitoring.Result, error) {
	patience := jobWait
	if deadline, limited := ctx.Deadline(); limited {
		patience = min(patience, time.Until(deadline)/2)
	}
	for began := time.Now(); ; time.Sleep(jobPoll) {
		f, err := unitgraph.Read(ctx, n.host.Show, n.name)
		if err != nil {
			return nil, err
		}
		item, err := n.judge(ctx, f)
		if err != nil {
			return nil, err
		}
		mayRecover := item.Outcome == monitoring.Failed && slices.ContainsFunc(f.Services(), changing)
		if unit := n.unproven(); item.Outcome == "" && unit != "" {
			item = monitoring.Item{Inapplicable: true}.Saying(alertfact.UnitCleared.New(unit))
		}
		if !mayRecover || time.Since(began)+jobPoll > patience {
			return monitoring.Result{withValues(item, f.Main)}, nil
		}
	}
}

// CheckNow is Check without the wait for a restart in progress, and without values.
func (n *Named) CheckNow(ctx context.Context) (monitoring.Item, error) {
	f, err := unitgraph.Read(ctx, n.host.Show, n.name)
	if err != nil {
		return monitoring.Item{}, err
	}
	return n.judge(ctx, f)
}

// unproven returns a unit of the family whose failure has ended without a repair, or "".
func (n *Named) unproven() string {
	for _, name := range slices.Sorted(maps.Keys(n.histories)) {
		if n.histories[name].unproven {
			return name
		}
	}
	return ""
}

// changing reports whether someone has asked systemd to start or stop a unit.
func changing(u unitgraph.Unit) bool { return u["Job"] != "" && !awaitsRestart(u) }

func awaitsRestart(u unitgraph.Unit) bool { return strings.HasPrefix(u["SubState"], "auto-restart") }

func withValues(item monitoring.Item, u unitgraph.Unit) monitoring.Item {
	active := 0.0
	if u.Active() {
		active = 1
	}
	item = item.With("active", active)
	if restarts, counted := monitoring.ParseNumber(u["NRestarts"]); counted {
		item = item.With("restarts", restarts)
	}
	return item
}

func failure(f *futago.Fact) monitoring.Item {
	return monitoring.Item{Outcome: monitoring.Failed}.Saying(f)
}

func (n *Named) judge(ctx context.Context, f unitgraph.Family) (monitoring.Item, error) {
	main := f.Main
	problem, err := n.firstProblem(ctx, f)
	state := monitoring.Item{Message: fmt.Sprintf("%s is %s (%s, %s)", n.name, main["ActiveState"], main["SubState"], main["LoadState"])}
	switch {
	case err != nil:
		return state, err
	case main["LoadState"] == "not-found" && main.Idle():
		return failure(alertfact.UnitMissing.New(main.Name())), nil
	case fact.Is(problem, alertfact.JobOverdue):
		return monitoring.Item{Outcome: monitoring.Degraded}.Saying(problem), nil
	case problem != nil:
		return failure(problem), nil
	case main.Active() && slices.ContainsFunc(f.Services(), n.awaitsOutcome):
		state.Outcome = monitoring.Pending
		return state, nil
	case main.Active():
		return state, nil
	case main.Failed(), awaitsRestart(main):
		state.Outcome = monitoring.Failed
		return state, nil
	}
	return n.judgeInactive(ctx, f, state)
}

// awaitsOutcome reports whether a job is at work, and neither a check nor the journal has shown how its last run ended.
func (n *Named) awaitsOutcome(u unitgraph.Unit) bool {
	h := n.histories[u.Name()]
	return h != nil && !h.known && runsAsJob(u, n.host.Now())
}

// firstProblem returns what is wrong with the unit or its nearest member, or nil.
func (n *Named) firstProblem(ctx context.Context, f unitgraph.Family) (first *futago.Fact, _ error) {
	var names []string
	for i, u := range f.Services() {
		passing, err := n.listeners.passing(ctx, n.host, u.Name())
		if err != nil {
			return nil, err
		}
		isMember := i > 0
		if isMember && (passing || !lasting(u)) {
			continue
		}
		names = append(names, u.Name())
		problem := n.histories.update(ctx, n.host, u).judge(ctx, n.host, u, n.host.Now())
		if problem == nil && isMember && f.Main.Active() && hasStopped(f, u) {
			problem = alertfact.UnitStopped.New(u.Name())
		}
		if first == nil {
			first = problem
		}
	}
	maps.DeleteFunc(n.histories, func(name string, _ *history) bool { return !slices.Contains(names, name) })
	return first, nil
}

// hasStopped reports whether a daemon that the family starts has run, and no longer does.
// Debian's postgresql.service stays active without its server.
func hasStopped(f unitgraph.Family, u unitgraph.Unit) bool {
	isStarted := slices.ContainsFunc(f.Started(), func(other unitgraph.Unit) bool { return other.Name() == u.Name() })
	isDaemon := u["Type"] != "" && u["Type"] != "oneshot" && u["TriggeredBy"] == ""
	return isStarted && isDaemon && u.Idle() && u.Time("ActiveEnterTimestampMonotonic") != 0
}

// judgeInactive judges a unit that neither runs nor has failed.
func (n *Named) judgeInactive(ctx context.Context, f unitgraph.Family, state monitoring.Item) (monitoring.Item, error) {
	main := f.Main
	triggers := slices.DeleteFunc(slices.Clone(f.Triggers), func(t unitgraph.Unit) bool { return !slices.Contains(main.List("TriggeredBy"), t.Name()) })
	waiting := slices.IndexFunc(triggers, unitgraph.Unit.Active)
	enabler, err := unitgraph.Enabler(ctx, n.host.Show, main)
	if err != nil {
		return state, err
	}
	isJob := main["Type"] == "oneshot" && main["RemainAfterExit"] == "no"
	onDemand := waiting >= 0 && (enabler == "" || isJob)
	switch {
	case onDemand && main.Idle():
		return state.Saying(alertfact.UnitIdle.New(main.Name(), triggers[waiting].Name())), nil
	case onDemand && n.awaitsOutcome(main):
		state.Outcome = monitoring.Pending
		return state.Saying(alertfact.UnitRunning.New(main.Name())), nil
	case onDemand:
		return state.Saying(alertfact.UnitRunning.New(main.Name())), nil
	case waiting < 0 && len(triggers) > 0 && (enabler == "" || isJob):
		return failure(alertfact.TriggerStopped.New(main.Name(), triggers[0].Name())), nil
	case enabler != "" && main.Finished() && main.Time("ExecMainExitTimestampMonotonic") != 0:
		return state.Saying(alertfact.UnitFinished.New(main.Name())), nil
	}
	state.Outcome = monitoring.Failed
	return state, nil
}
