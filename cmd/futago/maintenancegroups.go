package main

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
	"github.com/futago/futago/internal/failover/groupdef"
)

const (
	// evacuationBegins is how long the leader may take to begin the moves, and evacuationLimit bounds them.
	evacuationBegins = 3 * time.Second
	evacuationLimit  = 5 * time.Minute
)

// awaitEvacuation waits until the groups have left a host in maintenance, as far as they can.
// It returns a line about each.
func awaitEvacuation(e *env, cl *client.Client, host futago.MemberID) []string {
	for began := time.Now(); ; time.Sleep(groupLook) {
		list, err := cl.Groups(e.ctx)
		if err != nil {
			return []string{"The state of the failover groups is unknown: " + err.Error()}
		}
		list = slices.DeleteFunc(list, func(g futago.GroupStatus) bool { return g.BuiltIn || !g.State.Wanted || !groupdef.PairOf(&g).Has(host) })
		pending := slices.ContainsFunc(list, func(g futago.GroupStatus) bool {
			inTransit := g.Whole() == futago.GroupMoving || g.Whole() == futago.GroupStarting
			return inTransit && g.Need == "" || g.State.Host == host && time.Since(began) < evacuationBegins
		})
		if !pending || time.Since(began) > evacuationLimit {
			return evacuationOutcome(list, host)
		}
	}
}

func evacuationOutcome(list []futago.GroupStatus, host futago.MemberID) (lines []string) {
	for i := range list {
		g := &list[i]
		why := cmp.Or(g.Problem, g.State.Why)
		switch {
		case g.State.Host == host:
			lines = append(lines, fmt.Sprintf("Group %s is still on host %s: %s.", g.Name, host, why))
		case g.Whole() == futago.GroupRunning:
			lines = append(lines, fmt.Sprintf("Group %s runs on host %s.", g.Name, g.State.Host))
		default:
			lines = append(lines, fmt.Sprintf("Group %s is %s: %s.", g.Name, g.Whole(), why))
		}
	}
	return lines
}

// nodesInMaintenance returns the current maintenance of the nodes of pairs, if the caller may read groups.
func nodesInMaintenance(e *env, cl *client.Client, now time.Time) (list []futago.Maintenance, _ error) {
	var hosts []futago.GroupHostState
	err := cl.Get(e.ctx, client.GroupHostsPath, nil, &hosts)
	if futago.CodeOf(err) == futago.CodeForbidden {
		return nil, nil
	}
	for _, h := range hosts {
		if h.Maintenance != nil && h.Maintenance.Active(now) {
			list = append(list, *h.Maintenance)
		}
	}
	return list, err
}
