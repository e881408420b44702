package monitors

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/agent/internal/services"
	"github.com/futago/futago/agent/internal/units"
	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/monitoring"
)

// unitSearchGap is the least time between two searches for the unit of one check. A search reads every process.
const unitSearchGap = 5 * time.Minute

// ownUnit is the unit of a check's service: the one that has last had its port or socket, or else the monitor's.
type ownUnit struct {
	name     string
	named    *units.Named
	check    *monitoring.Check
	searched time.Time
}

// withUnit ties a check to the unit of its service, if it has one.
func withUnit(check monitoring.Checker, a *monitoring.Assignment) monitoring.Checker {
	if a.Unit == "" || !unitgraph.Booted() {
		return check
	}
	u := &ownUnit{name: a.Unit, named: units.NewNamed(units.System{}, a.Unit), check: &a.Check}
	return func(ctx context.Context) monitoring.Result {
		r := check(ctx)
		if ctx.Err() != nil {
			return r
		}
		ofUnit, err := u.named.CheckNow(ctx)
		if err == nil && ofUnit.Outcome != "" && !unanswered(r) && u.follow(ctx) {
			ofUnit, err = u.named.CheckNow(ctx)
		}
		if err == nil {
			r = tied(r, ofUnit, u.name)
		}
		if len(r) > 0 {
			r[0].Unit = u.name
		}
		return r
	}
}

// follow is for a service that answers although its unit does not run. It reports whether another unit has it now.
func (u *ownUnit) follow(ctx context.Context) (moved bool) {
	if time.Since(u.searched) < unitSearchGap {
		return false
	}
	u.searched = time.Now()
	found, _ := services.Find(ctx, hostFiles) // without them, the unit stays
	name := unitServing(u.check, found)
	if name == "" || name == u.name {
		return false
	}
	u.name, u.named = name, units.NewNamed(units.System{}, name)
	return true
}

// unitServing returns the unit that listens where a check connects, or "".
func unitServing(c *monitoring.Check, found []monitoring.FoundService) string {
	for _, s := range found {
		hasPort := c.Socket() == "" && staysOnHost(c) && slices.Contains(s.Ports, portOf(c))
		if hasPort || slices.Contains(s.Sockets, c.Socket()) {
			return s.Unit
		}
	}
	return ""
}

// unanswered reports whether a check has not reached its service.
func unanswered(r monitoring.Result) bool { return r.FailedWhole() || len(r) == 1 && r[0].SignIn != "" }
