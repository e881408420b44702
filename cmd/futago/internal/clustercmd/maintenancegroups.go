package clustercmd

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/groupcmd"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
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
	// served means that the maintenance has begun, so that the managers judge the evacuation.
	served bool

	latest groupdef.Evacuation
	// lines has one line about each group of the pair.
	lines []string
	// stuck names the groups that should run on the other host by now, and do not.
	stuck []string
	// badVerdict is that of a group which runs on the other host, or nil.
	badVerdict *futago.Fact
	// unknown is why the groups' states could not be read in the end.
	unknown error
}

// planEvacuation notes what runs on a host before its maintenance begins.
func planEvacuation(e *cli.Env, cl *client.Client, host futago.MemberID) evacuation {
	v := evacuation{host: host, ran: map[string]bool{}}
	if !groupdef.IsNode(host) {
		st, err := cl.Status(e.Ctx)
		v.alone = err == nil && groupdef.IsOnlyManager(&st, host)
	}
	_, _ = v.read(e, cl) // await reads them again
	return v
}

// read asks where the groups are, and notes those on the host.
func (v *evacuation) read(e *cli.Env, cl *client.Client) (groupdef.Evacuation, error) {
	answer, err := v.ask(e, cl)
	for _, g := range answer.Groups {
		if g.Host == v.host {
			v.ran[g.Group] = true
		}
	}
	if err == nil && answer.Unknown != "" {
		err = errors.New(answer.Unknown)
	}
	return answer, err
}

// ask returns the managers' judgement. Without one, it applies the same rules to the list of groups.
func (v *evacuation) ask(e *cli.Env, cl *client.Client) (groupdef.Evacuation, error) {
	if v.served {
		var status groupdef.MaintenanceStatus
		err := cl.Get(e.Ctx, maintenancePath+url.PathEscape(string(v.host)), nil, &status)
		if err == nil && status.Evacuation != nil {
			return *status.Evacuation, nil
		}
	}
	list, err := cl.Groups(e.Ctx)
	return groupdef.Evacuate(v.host, v.alone, list), err
}

// await waits until the groups have left, as far as they can. The other host, or a leader, may still be starting.
func (v *evacuation) await(e *cli.Env, cl *client.Client) {
	began := time.Now()
	readable, progress := began, began
	for ; e.Ctx.Err() == nil; time.Sleep(groupcmd.GroupLook) {
		answer, err := v.read(e, cl)
		v.unknown = err
		if err != nil && time.Since(readable) < leaderPatience {
			progress = time.Now()
			continue
		}
		if err != nil {
			return
		}
		readable = time.Now()
		v.take(answer)
		moving := slices.ContainsFunc(answer.Groups, func(g groupdef.EvacuatedGroup) bool { return g.State == groupdef.Moving })
		if moving {
			progress = time.Now()
		}
		mayMove := slices.ContainsFunc(answer.Groups, func(g groupdef.EvacuatedGroup) bool {
			return g.State != groupdef.Kept && slices.Contains(v.stuck, g.Group)
		})
		settled := !mayMove && !moving
		if settled || time.Since(progress) > groupcmd.GroupPatience || time.Since(began) > evacuationLimit {
			return
		}
	}
	v.unknown = e.Ctx.Err()
}

// leaderPatience outlasts the restart of a manager.
const leaderPatience = time.Minute

// take sets lines and stuck. A group that was down on the other host before is only named,
// unless it is shown as running there with a bad verdict.
func (v *evacuation) take(answer groupdef.Evacuation) {
	v.latest, v.lines, v.stuck, v.badVerdict = answer, nil, nil, nil
	for _, g := range answer.Groups {
		first := min(1, len(g.Message))
		v.lines = append(v.lines, strings.ToUpper(g.Message[:first])+g.Message[first:]+".")
		isHeld := fact.Find(g.Fact, groupfact.KeptByHold) != nil
		settled := g.State == groupdef.Moved || g.State == groupdef.Kept && !isHeld
		badVerdict := fact.Find(g.Fact, groupfact.BadVerdict)
		v.badVerdict = cmp.Or(v.badVerdict, badVerdict)
		if !settled && (v.ran[g.Group] || g.State == groupdef.Moving || isHeld || badVerdict != nil) {
			v.stuck = append(v.stuck, g.Group)
		}
	}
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
	case v.badVerdict != nil:
		return futago.Errorf(futago.CodeConflict, "maintenance has begun, but %s", fact.Text(v.badVerdict)).WithAction(action, flag, v.host)
	case len(v.stuck) > 0:
		return futago.Errorf(futago.CodeConflict, "maintenance has begun, but the other host does not run %s", strings.Join(v.stuck, ", ")).
			WithAction(action+"; after a failed start there, first repair that and run futago groups clear %s", flag, v.host, v.stuck[0])
	}
	return nil
}

// nodesInMaintenance returns the current maintenance of the nodes of pairs, if the caller may read groups.
func nodesInMaintenance(e *cli.Env, cl *client.Client, now time.Time) ([]futago.Maintenance, error) {
	var hosts []futago.GroupHostState
	err := cl.Get(e.Ctx, client.GroupHostsPath, nil, &hosts)
	if futago.CodeOf(err) == futago.CodeForbidden {
		return nil, nil
	}
	return groupdef.ActiveMaintenance(nil, hosts, now), err
}
