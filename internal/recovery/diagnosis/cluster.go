package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/forecast"
	"github.com/futago/futago/internal/replica/lost"
)

// cluster looks beyond this host, whose manager takes part.
func (f *Facts) cluster() Plan {
	st := f.Status
	if st == nil {
		return Plan{Pattern: Healthy, Found: "The third member takes part."}
	}
	other := member(st, f.Member.Peer())
	work, planned := st.InMaintenance(f.Member.Peer())
	old := f.reportedWith(clusterfact.OldCopy, "member", string(f.Member))
	moved := f.reported(clusterfact.Unreachable)
	fault := clusterfact.Sick(st)
	device := clusterfact.First(st, clusterfact.FenceFailing, clusterfact.FenceUnchecked)
	registerSilent := f.Vote.Register && !f.Vote.Isolation && f.Vote.State == VoteSilent
	switch {
	case st.Redundancy == futago.RedundancyFull && registerSilent: // the manager's last check is older than this command's
		return f.unlessPasses(f.vote())
	case st.Redundancy == futago.RedundancyFull && len(st.Findings) > 0:
		return Plan{Pattern: Healthy, Found: "The redundancy is FULL, and there is nothing for this command to repair.", Person: sentence(strings.Join(st.Findings, "; "))}
	case st.Redundancy == futago.RedundancyFull:
		return Plan{Pattern: Healthy, Found: "Nothing is wrong: the redundancy is FULL."}
	case st.Equality.State == "different":
		return f.diverged()
	case old != "":
		return f.unlessPasses(f.reverted(old))
	case fault != nil && !f.Lost && !f.Register:
		return f.unlessPasses(Plan{Pattern: unreachable, Found: sentence(fact.Text(fault)), Person: sentence(f.reported(clusterfact.CheckFails))})
	case moved != "" && !f.Lost && !f.Register:
		return f.unlessPasses(Plan{Pattern: unreachable, Found: sentence(moved), Person: "Add --address if the API has another address, and --peer if the other manager has moved too."})
	case st.Leader == other.Member && member(st, f.Member).Role == "candidate":
		return f.unlessPasses(Plan{
			Pattern: unreachable, Found: fmt.Sprintf("Manager %s leads, but this manager receives nothing from it.", st.Leader), Passes: true,
			Person: "Check the firewall. If this host's address has changed, run futago recover --cluster HOST:PORT.",
		})
	case member(st, f.Member).Lag > forecast.InStep:
		return f.behind()
	case st.Leader == "":
		return f.unlessPasses(f.stopped(other))
	case clusterfact.First(st, clusterfact.SingleHost) != nil && !f.Register:
		return Plan{Pattern: Healthy, Found: "Nothing is wrong: this cluster has one host, and its manager leads."}
	case !takesPart(other) && planned:
		return Plan{Pattern: Announced, Found: sentence(work.String()), Person: "No action is needed until the maintenance ends."}
	case f.reported(clusterfact.ManagersApart) != "" && !f.Lost && !f.Register:
		return f.blocked(clusterfact.ManagersApart)
	case !takesPart(other):
		return f.unlessPasses(f.elsewhere(other))
	case st.ThirdVote.Kind == rule.Kind && st.ThirdVote.Solo: // the standby may not have received the devices yet
		return f.behind()
	case f.reported(clusterfact.VoteBlocked) != "" && !f.Register:
		return f.blocked(clusterfact.VoteBlocked)
	case !st.ThirdVote.Reachable:
		return f.unlessPasses(f.vote())
	case device != nil:
		return f.unlessPasses(brokenFence(device))
	case f.reported(clusterfact.ControllerBlocked) != "":
		return f.blocked(clusterfact.ControllerBlocked)
	case f.floatingFault() != "":
		return f.unlessPasses(Plan{Pattern: unreachable, Found: "A host cannot take the floating address.", Person: sentence(f.floatingFault())})
	case f.reported(clusterfact.SharedFault) != "":
		return f.unlessPasses(Plan{Pattern: unreachable, Found: "Both hosts see the same fault.", Person: sentence(f.reported(clusterfact.SharedFault))})
	default:
		return f.behind()
	}
}

// blocked is a connection that only an operator can open.
func (f *Facts) blocked(kind *fact.Kind) Plan {
	return f.unlessPasses(Plan{Pattern: unreachable, Found: "A connection within the cluster is blocked.", Person: sentence(f.reported(kind))})
}

// floatingFault returns the finding that keeps a floating address from a host, if any.
func (f *Facts) floatingFault() string {
	if !slices.ContainsFunc(f.Status.Members, func(m futago.MemberStatus) bool { return len(m.Local.Host.Addresses) > 0 }) {
		return ""
	}
	return cmp.Or(f.reported(clusterfact.FloatingDiffers), f.reportedWith(clusterfact.CheckFails, "check", "interface"), f.reportedWith(clusterfact.CheckFails, "check", "address"))
}

func member(st *futago.ClusterStatus, id futago.MemberID) futago.MemberStatus {
	for _, m := range st.Members {
		if m.Member == id {
			return m
		}
	}
	return futago.MemberStatus{Member: id}
}

func takesPart(m futago.MemberStatus) bool { return m.Reachable && m.Local.State == running }

// behind is a manager that comes back after an absence: the one that does not lead.
func (f *Facts) behind() Plan {
	m := member(f.Status, f.Member)
	if f.Status.Leader == f.Member {
		m = member(f.Status, f.Member.Peer())
	}
	p := Plan{Pattern: Behind, Found: fmt.Sprintf("Manager %s was offline, and is being readmitted.", m.Member), Passes: true}
	if m.Lag > 0 {
		p.Found = fmt.Sprintf("Manager %s was offline, and is catching up: it has %d of %d entries.", m.Member, m.Applied, m.Applied+m.Lag)
	}
	return p
}

// elsewhere is a cluster that works without the other manager.
func (f *Facts) elsewhere(other futago.MemberStatus) Plan {
	p := Plan{Pattern: Elsewhere, Found: fmt.Sprintf("Nothing is wrong on this host. Manager %s %s.", other.Member, absence(other))}
	if f.Status.ThirdVote.Solo || f.Vote.Holders == string(f.Member) {
		p.Pattern = Alone
		p.Found += " This manager runs alone, so new data exists only on its disk."
	}
	p.Person = fmt.Sprintf("Run futago recover on the host of manager %s. If that host is lost, run futago token join --member %[1]s here, and futago recover with the token on a new one.", other.Member)
	if !other.Reachable && !f.ConfirmedOff && slices.ContainsFunc(f.Status.Groups, func(g futago.GroupPlace) bool { return g.Host == other.Member }) {
		p.Person += fmt.Sprintf(" Failover groups have not left host %s yet: see futago groups. Once you are sure that it is off, run futago fence confirm %[1]s here if they wait for fencing, and otherwise futago groups release GROUP --confirm-off %[1]s.", other.Member)
	}
	if f.Lost && f.Vote.Register && f.Vote.State != VoteFine {
		return f.seize(p) // a new host needs the register to join
	}
	return p
}

func absence(m futago.MemberStatus) string {
	switch {
	case !m.Reachable && m.Address == "":
		return "has not joined yet"
	case !m.Reachable:
		return fmt.Sprintf("does not answer (%s)", m.Problem)
	default:
		return fmt.Sprintf("does not take part (%s)", m.Local.Detail)
	}
}

// stopped is a cluster without a leader.
func (f *Facts) stopped(other futago.MemberStatus) Plan {
	v, id := f.Vote, other.Member
	p := Plan{Pattern: NoLeader, Found: "There is no leader, so writes are refused; traps wait in the spool. " + sentence(strings.Join(f.Status.Findings[min(1, len(f.Status.Findings)):], "; "))}
	switch {
	case takesPart(other), v.State == VoteFine && strings.Contains(v.Holders, string(f.Member)):
		p.Found, p.Person = "The managers are electing a leader.", "See futago status on both hosts for what prevents the election."
		return p
	case f.Other.OtherCluster:
		return f.leftBehind()
	case !v.Register:
		p.Person = "Bring back any one of the two members that are missing: run futago recover on its host."
		return p
	case v.State == VoteFine:
		p.Pattern = NotAHolder
		p.Found = fmt.Sprintf("Manager %s has run alone, and %s. Only its disk has all the data, so this manager cannot continue without it.", id, absence(other))
		p.Person = fmt.Sprintf("Bring the host of manager %s back, and run futago recover there. Only if its disk is permanently lost, run futago recover --lost here.", id)
	case f.Status.ThirdVote.Kind == rule.Kind:
		p.Found, p.Person = "There is no leader, so writes are refused; traps wait in the spool.", sentence(f.Status.ThirdVote.Problem)
	case v.Isolation:
		p.Person = fmt.Sprintf("Bring back the host of manager %s, or fix the network of this one, which sees none of its health.targets. Only if that host is permanently lost, run futago recover --lost here.", id)
	default:
		p.Person = fmt.Sprintf("Bring back the host of manager %s, or the register at %s: one of the two is enough. Only if both are permanently lost, run futago recover --lost here.", id, v.Address)
	}
	if f.Lost {
		return f.seize(p)
	}
	return p
}

// seize makes this manager the only holder, by the operator's word.
func (f *Facts) seize(p Plan) Plan {
	if (f.Vote.State == VoteSilent || f.Vote.State == VoteDamaged) && !f.Register && !f.Vote.Isolation {
		p.Person = "The register is lost as well: " + newRegister("--lost ")
		return p
	}
	p.Person, p.Passes, p.Vouch = "", false, true
	p.Steps = append([]Step{{Rest, "stop the manager process gracefully; traps are received meanwhile"}, {Seize, fmt.Sprintf("make manager %s the only one that may continue", f.Member)}}, f.starts()...)
	if f.Status.Leader == f.Member {
		p.Loss = nothing + ": this manager leads, and has everything"
		return p
	}
	p.Decisions = lost.Decisions(f.Site, false)
	p.Loss = fmt.Sprintf("all that manager %s acknowledged after entry %d", f.Member.Peer(), member(f.Status, f.Member).Applied)
	if !f.Newest.IsZero() {
		p.Loss += fmt.Sprintf("; the newest event here is from %s", f.Newest.UTC().Format(time.RFC3339))
	}
	p.Loss += "; if its disk is recovered, futago replay imports that"
	return p
}

// vote is a cluster of two managers in step, without the third vote.
func (f *Facts) vote() Plan {
	v, where := f.Vote, "the register at "+f.Vote.Address
	if !v.Register {
		return Plan{
			Pattern: ThirdGone, Found: fmt.Sprintf("Nothing is wrong on this host. The third member does not take part (%s).", f.Status.ThirdVote.Problem),
			Person: "Run futago recover on its host. If that host is lost, run futago token join --member w here, and futago recover with the token on a new one.",
		}
	}
	move := []Step{{MoveVote, "move both managers to the new register, without downtime"}}
	switch {
	case f.Status.ThirdVote.Kind == rule.Kind && !f.Register:
		return brokenFence(clusterfact.Beside(f.Status.ThirdVote.Problem, f.Status.ThirdVote.ProblemFact))
	case v.Isolation && !f.Register:
		return Plan{
			Pattern: VoteUnheard, Found: fmt.Sprintf("The managers' own record of the third vote does not count (%s).", f.Status.ThirdVote.Problem),
			Passes: true, Person: "If that persists, use a register in a third location: " + newRegister(""),
		}
	case f.Register:
		return Plan{Pattern: VoteUnheard, Found: fmt.Sprintf("The third vote is missing: %s is no longer usable.", where), Steps: move, Loss: nothing}
	case v.State == VoteLost:
		return Plan{
			Pattern: VoteGone, Found: fmt.Sprintf("The third vote is missing: the record in %s is gone, or an older one was put in its place.", where),
			Steps: []Step{{RenewVote, "recreate the record, without downtime"}}, Loss: nothing + ": both managers have everything",
		}
	case v.State == VoteFine:
		return Plan{Pattern: VoteUnheard, Found: "The third vote answers again.", Passes: true}
	case v.State == VoteDamaged:
		return Plan{
			Pattern: VoteUnheard, Found: fmt.Sprintf("The third vote is missing: %s cannot read its record (%s).", where, v.Problem),
			Person: "On its host, remove the file that its log names, and run futago recover here again. Or use another one: " + newRegister(""),
		}
	default:
		return Plan{
			Pattern: VoteUnheard, Found: fmt.Sprintf("The third vote is missing: %s does not answer (%s).", where, cmp.Or(f.Status.ThirdVote.Problem, v.Problem)),
			Person: "Bring its host back. If that is lost: " + newRegister(""),
		}
	}
}

func brokenFence(found *futago.Fact) Plan {
	problem := fact.Text(found)
	if fact.Find(found, clusterfact.FenceUnchecked) != nil {
		return Plan{Pattern: VoteUnheard, Found: sentence(problem), Passes: true}
	}
	return Plan{Pattern: VoteUnheard, Found: sentence(problem), Person: "Repair the device, or correct it with futago fence-device set. It is checked every minute: see futago fence."}
}

func newRegister(flags string) string {
	return "run futago witness invite on a new one, and futago recover " + flags + "--witness fgw1.… here."
}

// sentence makes a finding, which has neither capital nor full stop, one of a text.
func sentence(s string) string {
	if s == "" {
		return ""
	}
	return strings.ToUpper(s[:1]) + s[1:] + "."
}
