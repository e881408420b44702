package resource

import (
	"context"
	"fmt"
	"time"

	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/failover/unitgraph"
)

// jobPoll is the time between two observations while systemd works on a unit.
const jobPoll = 200 * time.Millisecond

// Observe implements [observe.Observer].
func (u *unit) Observe(ctx context.Context) observe.Result {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	f, err := u.look(ctx)
	if err != nil {
		return unknown(err)
	}
	u.state.Lock()
	defer u.state.Unlock()
	return familyState(f, u.ran)
}

// familyState is the state of a unit, or that of a member which does not run with it. It adds the
// active members to ran. One that was never active, as after a failed condition, is no failure.
func familyState(f unitgraph.Family, ran map[string]bool) observe.Result {
	r := unitState(f.Main.Name(), f.Main)
	r.PID = mainPID(f)
	for _, member := range f.Started() {
		name := member.Name()
		m := unitState(name, member)
		ran[name] = ran[name] || member["ActiveState"] == "active"
		r.Crashes += m.Crashes
		excused := m.Condition == observe.Running || m.Condition == observe.Stopped && !ran[name]
		if r.Condition == observe.Running && !excused {
			r.Condition, r.Detail, r.Next = m.Condition, m.Detail, m.Next
		}
	}
	return r
}

// mainPID returns the main process of a unit, or else that of its first member which has one, or 0.
func mainPID(f unitgraph.Family) int {
	for _, part := range append([]unitgraph.Unit{f.Main}, f.Started()...) {
		pid := part.Number("MainPID") // only services have one
		if pid != 0 {
			return pid
		}
	}
	return 0
}

// unitState interprets a unit's properties. A stop that someone has requested has a job, and a crash has none.
func unitState(name string, p unitgraph.Unit) observe.Result {
	r := observe.Result{Instance: p["InvocationID"], Crashes: p.Number("NRestarts")}
	state := p["ActiveState"]
	switch {
	case p.Active(), p.Finished():
		r.Condition = observe.Running
		return r
	case p["Job"] != "" && p["SubState"] != "auto-restart":
		r.Condition = observe.Changing
		r.Next = jobPoll
	case state == "inactive":
		r.Condition = observe.Stopped
	default:
		r.Condition = observe.Failed
	}
	r.Detail = fmt.Sprintf("%s is %s (%s, result: %s)", name, state, p["SubState"], p["Result"])
	return r
}
