package resource

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/futago/futago/groups/internal/observe"
)

const unitProperties = "ActiveState,SubState,LoadState,UnitFileState,MainPID,ControlGroup,Result,Type,RemainAfterExit,Job,NRestarts,InvocationID"

// jobPoll is the time between two observations while systemd works on a unit.
const jobPoll = 200 * time.Millisecond

// Observe implements [observe.Observer].
func (u *unit) Observe(ctx context.Context) observe.Result {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	p, err := u.look(ctx)
	if err != nil {
		return unknown(err)
	}
	return unitState(u.name, p)
}

// unitState interprets a unit's properties. A stop that someone has requested has a job, and a crash has none.
func unitState(name string, p map[string]string) observe.Result {
	r := observe.Result{Instance: p["InvocationID"]}
	r.PID, _ = strconv.Atoi(p["MainPID"])       // only services have one
	r.Crashes, _ = strconv.Atoi(p["NRestarts"]) // likewise
	state := p["ActiveState"]
	finished := state == "inactive" && p["Type"] == "oneshot" && p["RemainAfterExit"] == "no" && p["Result"] == "success"
	switch {
	case state == "active", state == "reloading", state == "refreshing", finished:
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
