// Package forecast tells what each next fault would do to a cluster as it is now:
// whether the service goes on, on whom and after how long, what is lost, and what
// a person has to do. It is pure: a status goes in, a forecast comes out.
package forecast

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/register"
)

// Options are what durations are estimated from.
type Options struct {
	// Heartbeat and Lease are the timers in force.
	Heartbeat, Lease time.Duration
	// Process and Host are the longest time without service that the timing
	// profile promises when the leader's process or host dies; 0 for no promise.
	Process, Host time.Duration
	// Floating is whether the cluster has a floating address.
	Floating bool
	// Switches are the last ones, newest first.
	Switches []futago.Switch
	// Fates are those of the failover groups on a host, should that be lost.
	Fates map[futago.MemberID][]futago.GroupFate
	// Linked are the groups whose lease the other host could renew if no manager led.
	Linked []string
}

// InStep is how many entries a member may be behind and still count as one that
// has everything.
const InStep = 4096

// faults are all single ones, in the order in which equally bad ones are told.
var faults = []futago.Fault{
	{Part: futago.PartDisk, Member: futago.MemberA},
	{Part: futago.PartDisk, Member: futago.MemberB},
	{Part: futago.PartHost, Member: futago.MemberA},
	{Part: futago.PartHost, Member: futago.MemberB},
	{Part: futago.PartLink},
	{Part: futago.PartThirdVote},
	{Part: futago.PartProcess, Member: futago.MemberA},
	{Part: futago.PartProcess, Member: futago.MemberB},
}

// Of makes the forecast for a cluster, as the member sees it that reported st.
func Of(st *futago.ClusterStatus, o Options) futago.Forecast {
	f := futago.Forecast{ClusterName: st.ClusterName, Redundancy: st.Redundancy, ReportedBy: st.ReportedBy, Now: st.Now}
	now := worldOf(st)
	if to := now.settle(); to[0].leader == 0 {
		f.Action = revival(to)
	}
	if now.fence && st.Leader == "" && st.ThirdVote.Problem != "" {
		f.Action = st.ThirdVote.Problem
	}
	if f.Action != "" && clusterfact.First(st, clusterfact.OutOfReach) != nil {
		f.Action = "repair the network of this host first"
	}
	peer := st.ReportedBy.Peer()
	silent := slices.ContainsFunc(st.Members, func(m futago.MemberStatus) bool { return m.Member == peer && !m.Reachable })
	f.PeerMayLead = f.Action != "" && silent && (now.unsure != 0 || now.holders == partOf(peer))
	f.Outcomes = o.next([]world{now}, 2)
	f.Nodes = o.nodes()
	for i := range f.Outcomes {
		f.Outcomes[i].Groups = slices.Concat(o.groups(&f.Outcomes[i], now), o.unrenewed(&f.Outcomes[i], f.Nodes))
	}
	return f
}

// worldOf takes from a status what decides.
func worldOf(st *futago.ClusterStatus) world {
	tv := st.ThirdVote
	w := world{register: tv.Kind != "manager", isolation: tv.Kind == futago.ThirdVoteIsolation, alone: tv.Solo && st.Leader != "", up: link}
	if w.fence = tv.Kind == rule.Kind; tv.Reachable {
		w.up |= thirdVote
	}
	if tv.CutOff != "" {
		w.up, w.cutOff = w.up|thirdVote, partOf(tv.CutOff)
	}
	w.single = clusterfact.First(st, clusterfact.SingleHost) != nil
	w.apart = clusterfact.First(st, clusterfact.ControllerBlocked) != nil
	if !w.register {
		w.intact |= thirdVote
	}
	var inStep parts
	for _, ms := range st.Members {
		p := partOf(ms.Member)
		if ms.Reachable && ms.Local.State == "running" {
			w.up |= p
			if ms.Lag <= InStep {
				inStep |= p
			}
		}
		if selfcheck.Unhealthy(ms.Local.Host.Checks) {
			w.sick |= p
		}
		if ms.Address != "" || ms.Reachable { // else it has never joined
			w.intact |= p
		}
	}
	if st.Leader.Peer() != "" {
		w.leader = partOf(st.Leader) & w.up
	}
	if tv.OnlyFencer != "" && w.up.has(managers) && w.leader != 0 {
		w.fences = partOf(tv.OnlyFencer)
	}
	w.holders = inStep | w.leader
	var recorded register.Holders
	if w.register && recorded.UnmarshalText([]byte(tv.Holders)) == nil {
		w.holders = parts(recorded)
	}
	w.restarted = managers &^ w.up
	// Without a leader and the vote, this manager's copy of the record may be out of date.
	if peer := partOf(st.ReportedBy.Peer()); w.register && w.leader == 0 && !tv.Reachable && w.restarted&w.intact == peer && parts(recorded) != managers&^peer {
		if !w.fence {
			w.unsure = peer
		} else if !tv.Fencing {
			w.holders = peer
		}
	}
	return w
}

// step is a world before a fault and one that the fault can lead to.
type step struct{ from, to world }

// next tells the outcomes of each fault that can strike one of the worlds, and of
// depth-1 further ones after it.
func (o Options) next(from []world, depth int) (list []futago.Outcome) {
	if depth == 0 {
		return nil
	}
	for _, f := range faults {
		var steps []step
		var to []world
		for _, w := range from {
			if struck, ok := w.strike(f); ok {
				for _, t := range struck.settle() {
					steps, to = append(steps, step{w, t}), append(to, t)
				}
			}
		}
		if steps == nil {
			continue
		}
		out := o.outcome(f, steps)
		if !to[0].split() {
			out.Then = o.next(to, depth-1)
		}
		list = append(list, out)
	}
	slices.SortStableFunc(list, func(a, b futago.Outcome) int {
		return cmp.Or(cmp.Compare(weight(b), weight(a)), cmp.Compare(b.Writes.About, a.Writes.About))
	})
	return list
}

// groups tells which failover groups do not stay where they are. A host runs them as long as
// the leader answers it, or the other host.
func (o Options) groups(out *futago.Outcome, w world) (list []futago.GroupFate) {
	all := func(change func(h futago.MemberID, f *futago.GroupFate)) []futago.GroupFate {
		for _, h := range []futago.MemberID{futago.MemberA, futago.MemberB} {
			for _, f := range o.Fates[h] {
				f.WhyFact = nil // each change rewrites Why
				change(h, &f)
				list = append(list, f)
			}
		}
		return list
	}
	switch {
	case out.Service == futago.ServiceStops:
		stopping := all(func(_ futago.MemberID, f *futago.GroupFate) { f.To, f.Why = "", "there is no leader" })
		hostsStayInContact := out.Fault.Part != futago.PartHost && out.Fault.Part != futago.PartLink
		return slices.DeleteFunc(stopping, func(f futago.GroupFate) bool { return hostsStayInContact && slices.Contains(o.Linked, f.Group) })
	case w.fence && !w.alone && out.Leader != "" && out.Fault.Part != futago.PartProcess && out.Fault.Part != futago.PartThirdVote:
		return o.Fates[out.Leader.Peer()]
	case out.Fault.Part == futago.PartHost:
		return o.Fates[out.Fault.Member]
	case out.Fault.Part != futago.PartLink:
		return nil
	case w.isolation: // each host is answered by its own manager
		both := all(func(h futago.MemberID, f *futago.GroupFate) { f.Why = "and runs on " + string(h) + " as well" })
		return slices.DeleteFunc(both, func(f futago.GroupFate) bool { return f.To == "" })
	case out.Leader != "":
		return o.Fates[out.Leader.Peer()]
	default:
		return all(func(h futago.MemberID, f *futago.GroupFate) {
			f.Why = strings.TrimSuffix("if "+string(h.Peer())+" leads then: "+f.Why, ": ")
		})
	}
}

// weight orders outcomes: what is lost for good is worse than any standstill.
func weight(o futago.Outcome) int {
	return 3*slices.Index([]futago.Loss{futago.LossNothing, futago.LossAlone, futago.LossEverything}, o.Lost) +
		slices.Index([]futago.Service{futago.ServiceGoesOn, futago.ServicePauses, futago.ServiceStops}, o.Service)
}

// outcome judges a fault by the worst that it can lead to.
func (o Options) outcome(f futago.Fault, steps []step) futago.Outcome {
	out := futago.Outcome{Fault: f, Service: futago.ServiceGoesOn, Lost: futago.LossNothing, Redundancy: futago.RedundancyNoSpare}
	if f.Part == futago.PartLink && steps[0].from.isolation {
		out.Lost, out.Action = futago.LossAlone, "fix the network between them; both continue, and one of them then stops and must rejoin"
		return out
	}
	leaders := parts(0)
	var stopped []world
	for _, s := range steps {
		leaders |= s.to.leader
		if s.to.leader == 0 {
			stopped = append(stopped, s.to)
		}
		if l := s.to.lost(); weight(futago.Outcome{Lost: l, Service: out.Service}) > weight(out) {
			out.Lost = l
		}
	}
	if stopped != nil {
		out.Service, out.Redundancy, out.Action = futago.ServiceStops, futago.RedundancyStoppedSafe, revival(stopped)
		if f.Part == futago.PartProcess && revives(stopped, partOf(f.Member)) {
			out.Service, out.Action = futago.ServicePauses, "nothing, unless it does not start: see its log"
		}
		return out
	}
	for _, m := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		if leaders == partOf(m) {
			out.Leader = m
		}
	}
	out.Action = repair(f, steps[0].to)
	if f.Part == futago.PartProcess && steps[0].from.apart {
		f.Part = futago.PartHost // it is noticed as late
	}
	out.Writes, out.Address = o.pauses(f, steps)
	return out
}

// repair is what a person does about a fault that the service survives.
func repair(f futago.Fault, w world) string {
	switch f.Part {
	case futago.PartProcess:
		return "nothing: it restarts automatically"
	case futago.PartHost:
		return "bring the host back"
	case futago.PartDisk:
		return "a new disk, then futago token join --member " + string(f.Member)
	case futago.PartLink:
		if w.fence {
			return "fix the network between them; one host is powered off meanwhile"
		}
		return "fix the network between them"
	default:
		return "bring back " + w.names(thirdVote)
	}
}

// names is what people call parts.
func (w world) names(p parts) string {
	third := "the third member"
	if w.register {
		third = "the third vote"
	}
	if w.fence {
		third = "the fence devices"
	}
	called := map[parts]string{managerA: "manager a", managerB: "manager b", thirdVote: third, link: "the link"}
	var list []string
	for _, one := range p.each() {
		list = append(list, called[one])
	}
	return strings.Join(list, " and ")
}

// revives reports whether the service goes on by itself in each of the worlds
// once p is back.
func revives(stopped []world, p parts) bool {
	return !slices.ContainsFunc(stopped, func(w world) bool { return w.back(p).settle()[0].leader == 0 })
}

// revival is what a person does in worlds where the service has stopped: the
// least that has to come back.
func revival(stopped []world) string {
	staysStopped := func(w world) bool {
		w.cutOff = 0
		return w.settle()[0].leader == 0
	}
	if w := stopped[0]; w.cutOff != 0 && !slices.ContainsFunc(stopped, staysStopped) {
		return fmt.Sprintf("fix the network from %s to the third vote", w.names(w.cutOff))
	}
	missing, intact := managers|thirdVote|link, managers
	for _, w := range stopped {
		missing &^= w.up
		if w.isolation {
			missing &^= thirdVote
		}
		intact &= w.intact
	}
	down := missing & managers
	missing &^= managers &^ intact // without its directory nobody comes back
	var ways []string
	for least := 1; ways == nil && least <= len(missing.each()); least++ {
		for set := parts(1); set <= missing; set++ {
			if missing.has(set) && len(set.each()) == least && revives(stopped, set) {
				ways = append(ways, stopped[0].names(set))
			}
		}
	}
	switch {
	case stopped[0].fence && missing.has(thirdVote) && revives(stopped, thirdVote):
		for _, m := range []futago.MemberID{futago.MemberA, futago.MemberB} {
			if down == partOf(m) {
				return fmt.Sprintf("make sure that host %s is off, and run futago fence confirm %s on host %s before that restarts", m, m, m.Peer())
			}
		}
		return "make sure that one host is off, and run futago fence confirm on the other before it restarts"
	case missing == managers|thirdVote && len(ways) == 3 && !revives(stopped, thirdVote):
		return "bring back any two of manager a, manager b and " + stopped[0].names(thirdVote)
	case ways != nil:
		return "bring back " + strings.Join(ways, ", or ")
	case intact == 0:
		return "restore a backup"
	case stopped[0].fence && missing.has(intact): // no manager runs
		return "bring back " + stopped[0].names(intact) + "; continue without what is lost: futago recover --lost"
	case stopped[0].fence:
		return "continue without what is lost: futago recover --lost"
	default:
		return "continue without what is lost: futago seize (futago help third-vote)"
	}
}
