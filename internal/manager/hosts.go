package manager

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/futago"
)

// sick reports whether a manager's host has found a fault of its own.
func (j *judgement) sick() (found bool) {
	for _, host := range []futago.MemberID{j.st.ReportedBy, j.st.ReportedBy.Peer()} {
		fault := selfcheck.Fault(host, j.checks(host))
		if fault == nil {
			continue
		}
		j.find(fault)
		found = true
		if host == j.st.ReportedBy {
			j.cutOff = fact.Is(fault, clusterfact.NetworkFaulty)
		}
	}
	if leader := j.st.Leader; leader != "" && j.healthier(leader.Peer(), leader) {
		j.find(clusterfact.UnhealthyLeader.New(leader, leader.Peer()))
	}
	return found
}

// checks are a host's health checks. Of a silent manager, its controller may still tell.
func (j *judgement) checks(host futago.MemberID) []futago.CheckStatus {
	ms := j.member(host)
	if ms.Reachable || host == j.st.ReportedBy {
		return ms.Local.Host.Checks
	}
	return slices.DeleteFunc(selfcheck.Reported(j.own().PeerFailing), j.isShared)
}

// sharedChecks returns each self-check that fails on both hosts once.
func (j *judgement) sharedChecks() (shared []futago.CheckStatus) {
	for _, ms := range j.st.Members {
		for _, c := range selfcheck.Shared(ms.Local.Host) {
			if !hasCheck(shared, c.Name) {
				shared = append(shared, c)
			}
		}
	}
	return shared
}

func (j *judgement) isShared(c futago.CheckStatus) bool { return hasCheck(j.sharedChecks(), c.Name) }

func hasCheck(checks []futago.CheckStatus, name string) bool {
	return slices.ContainsFunc(checks, func(c futago.CheckStatus) bool { return c.Name == name })
}

// sharedFaults reports whether a self-check fails on both hosts.
func (j *judgement) sharedFaults() (found bool) {
	shared := j.sharedChecks()
	for _, c := range shared {
		j.find(clusterfact.SharedFault.New(c.Name, fact.Sentence(c.Detail)))
	}
	return len(shared) > 0
}

// healthier reports whether a manager answers and passes its checks, while another fails one.
func (j *judgement) healthier(id, than futago.MemberID) bool {
	ms := j.member(id)
	return ms.Reachable && !selfcheck.Unhealthy(ms.Local.Host.Checks) && selfcheck.Unhealthy(j.member(than).Local.Host.Checks)
}

// refuseUnhealthyStandby keeps an operator from moving the service to a host that is worse off.
func (m *Manager) refuseUnhealthyStandby(ctx context.Context) error {
	if !m.acting() {
		return nil // the transfer itself says who leads
	}
	st, self := m.members(ctx), m.node.Member
	if (&judgement{st: &st}).healthier(self, self.Peer()) {
		return clusterfact.UnhealthyStandby.Error(futago.CodeConflict, self.Peer())
	}
	return nil
}

// member returns the zero value for one that the cluster does not have.
func (j *judgement) member(id futago.MemberID) futago.MemberStatus {
	i := slices.IndexFunc(j.st.Members, func(ms futago.MemberStatus) bool { return ms.Member == id })
	if i < 0 {
		return futago.MemberStatus{}
	}
	return j.st.Members[i]
}

// own is the reporting manager's host.
func (j *judgement) own() futago.HostStatus { return j.member(j.st.ReportedBy).Local.Host }

// hosts finds what the controllers know to be wrong on their hosts.
func (j *judgement) hosts() {
	for _, ms := range j.st.Members {
		h := ms.Local.Host
		for _, c := range h.Checks {
			// Each host has its own disk and interface, so their details may differ.
			oneCause := (c.Name == selfcheck.Network || c.Name == selfcheck.Names) && j.isShared(c)
			if c.State == futago.CheckFailing && !oneCause {
				j.find(clusterfact.CheckFails.New(c.Name, ms.Member, c.Since.Format("15:04:05 MST"), fact.Sentence(c.Detail)))
			}
		}
		for _, a := range h.Addresses {
			if a.Problem != "" {
				j.find(clusterfact.FloatingFails.New(a.Address.Addr(), ms.Member, fact.Sentence(a.Problem)))
			}
		}
		for _, p := range h.Paths {
			// When all are down, the other manager's absence says so.
			if !p.Up && !p.Since.IsZero() && slices.ContainsFunc(h.Paths, up) {
				j.find(clusterfact.PathDown.New(ms.Member, p.Address, fact.Sentence(p.Problem)))
			}
		}
	}
}

// floating reports whether a host could not take the floating addresses, which a failover would then lose.
func (j *judgement) floating() (atRisk bool) {
	for _, ms := range j.st.Members {
		h := ms.Local.Host
		atRisk = atRisk || len(h.Addresses) > 0 && slices.ContainsFunc(h.Checks, func(c futago.CheckStatus) bool {
			return c.State == futago.CheckFailing && (c.Name == "interface" || c.Name == "address")
		})
		atRisk = atRisk || ms.Member == j.st.Leader && slices.ContainsFunc(h.Addresses, func(a futago.AddressStatus) bool {
			return !a.Held && a.Problem != "" && !a.Contested
		})
		peer := slices.IndexFunc(j.st.Members, func(o futago.MemberStatus) bool { return o.Member == ms.Member.Peer() })
		if peer < 0 || h.StartedAt.IsZero() { // its controller has not reported
			continue
		}
		for _, a := range j.st.Members[peer].Local.Host.Addresses {
			if !slices.ContainsFunc(h.Addresses, func(own futago.AddressStatus) bool { return own.Address.Addr() == a.Address.Addr() }) {
				atRisk = true
				j.find(clusterfact.FloatingDiffers.New(a.Address.Addr(), ms.Member))
			}
		}
	}
	return atRisk
}

// controllersApart reports whether a controller has no path to the other, although both run.
func (j *judgement) controllersApart() (apart bool) {
	if slices.ContainsFunc(j.st.Members, func(ms futago.MemberStatus) bool { return ms.Member.Peer() != "" && ms.Local.Host.StartedAt.IsZero() }) {
		return false
	}
	for _, ms := range j.st.Members {
		paths, now := ms.Local.Host.Paths, j.st.Now.Add(ms.ClockOffset.D())
		mayWork := func(p futago.PathStatus) bool { return p.Up || p.Since.IsZero() || now.Sub(p.Since) < blockedAfter }
		if len(paths) > 0 && !slices.ContainsFunc(paths, mayWork) {
			apart = true
			j.find(clusterfact.ControllerBlocked.New(ms.Member, paths[0].Address))
		}
	}
	return apart
}

func up(p futago.PathStatus) bool { return p.Up }

// hostAnswers reports whether the controller of a manager that does not answer is there.
func (j *judgement) hostAnswers(m futago.MemberID) bool {
	return j.st.ReportedBy.Peer() == m && slices.ContainsFunc(j.own().Paths, up)
}
