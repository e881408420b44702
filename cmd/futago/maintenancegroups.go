package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
)

// evacuationLimit bounds the wait for the moves.
const evacuationLimit = 5 * time.Minute

// evacuation follows the groups that leave a host in maintenance.
type evacuation struct {
	host futago.MemberID
	// alone means that the host is that of the only manager.
	alone bool
	// ran names the groups that have been seen on the host.
	ran map[string]bool

	// lines has one line about each group of the pair.
	lines []string
	// stuck names the groups that should run on the other host by now, and do not.
	stuck []string
	// unknown is why the groups' states could not be read in the end.
	unknown error
}

// planEvacuation notes what runs on a host before its maintenance begins.
func planEvacuation(e *env, cl *client.Client, host futago.MemberID) evacuation {
	v := evacuation{host: host, ran: map[string]bool{}}
	if !groupdef.IsNode(host) {
		st, err := cl.Status(e.ctx)
		v.alone = err == nil && memberOf(st, host.Peer()).Address == ""
	}
	_, _ = v.read(e, cl) // await reads them again
	return v
}

// read returns the groups of the host's pair that run, or should.
func (v *evacuation) read(e *env, cl *client.Client) ([]futago.GroupStatus, error) {
	list, err := cl.Groups(e.ctx)
	list = slices.DeleteFunc(list, func(g futago.GroupStatus) bool {
		stopped := !g.State.Wanted && !g.State.Awaits && g.State.Host == ""
		return g.BuiltIn || stopped || !groupdef.PairOf(&g).Has(v.host)
	})
	for i := range list {
		g := &list[i]
		if g.State.Host == v.host {
			v.ran[g.Name] = true
		}
		if err == nil && fact.Is(g.ProblemFact, groupfact.HostsUnknown) {
			err = errors.New(g.Problem)
		}
	}
	return list, err
}

// await waits until the groups have left, as far as they can. The other host, or a leader, may still be starting.
func (v *evacuation) await(e *env, cl *client.Client) {
	began := time.Now()
	readable, progress := began, began
	for ; e.ctx.Err() == nil; time.Sleep(groupLook) {
		list, err := v.read(e, cl)
		v.unknown = err
		if err != nil && time.Since(readable) < leaderPatience {
			progress = time.Now()
			continue
		}
		if err != nil {
			return
		}
		readable = time.Now()
		v.judge(list)
		moving := slices.ContainsFunc(list, inTransit)
		if moving {
			progress = time.Now()
		}
		settled := len(v.stuck) == 0 && !moving
		if settled || time.Since(progress) > groupPatience || time.Since(began) > evacuationLimit {
			return
		}
	}
	v.unknown = e.ctx.Err()
}

// leaderPatience outlasts the restart of a manager.
const leaderPatience = time.Minute

func inTransit(g futago.GroupStatus) bool {
	phases := []futago.GroupPhase{futago.GroupMoving, futago.GroupStopping, futago.GroupStarting}
	return g.Need == "" && slices.Contains(phases, g.Whole())
}

// judge sets lines and stuck.
func (v *evacuation) judge(list []futago.GroupStatus) {
	v.lines, v.stuck = nil, nil
	for i := range list {
		g := &list[i]
		line, settled := v.outcome(g)
		v.lines = append(v.lines, line)
		if !settled && v.ran[g.Name] {
			v.stuck = append(v.stuck, g.Name)
		}
	}
}

// outcome describes a group. It is settled if it runs on the other host, or is meant to stay.
func (v *evacuation) outcome(g *futago.GroupStatus) (line string, settled bool) {
	why := cmp.Or(g.Problem, g.State.Why)
	here := g.State.Host == v.host
	switch {
	case here && g.State.Held:
		return fmt.Sprintf("Group %s is still on host %s: it is held.", g.Name, v.host), true
	case here && (v.alone || len(g.HostList()) < 2):
		return fmt.Sprintf("Group %s is still on host %s: it has no other host.", g.Name, v.host), true
	case here:
		return fmt.Sprintf("Group %s is still on host %s: %s.", g.Name, v.host, why), false
	case g.Whole() == futago.GroupRunning:
		return fmt.Sprintf("Group %s runs on host %s.", g.Name, g.State.Host), true
	}
	return fmt.Sprintf("Group %s is %s: %s.", g.Name, g.Whole(), why), false
}

// failure returns the error that keeps a script from rebooting the host, or nil.
func (v *evacuation) failure() error {
	flag := "--member"
	if groupdef.IsNode(v.host) {
		flag = "--node"
	}
	const action = "leave the host running, and repeat this command, or accept that with --leave-groups, or run futago maintenance off %s %s"
	switch {
	case v.unknown != nil:
		return futago.Errorf(futago.CodeUnavailable, "maintenance has begun, but the state of the failover groups is unknown: %v", v.unknown).WithAction(action, flag, v.host)
	case len(v.stuck) > 0:
		return futago.Errorf(futago.CodeConflict, "maintenance has begun, but the other host does not run %s", strings.Join(v.stuck, ", ")).WithAction(action, flag, v.host)
	}
	return nil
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
