package manager

import (
	"slices"

	"github.com/futago/futago"
)

// hosts finds what the controllers know to be wrong on their hosts.
func (j *judgement) hosts() {
	for _, ms := range j.st.Members {
		h := ms.Local.Host
		for _, c := range h.Checks {
			if c.State == futago.CheckFailing {
				j.find("check %s fails on the host of %s since %s: %s", c.Name, name(ms.Member), c.Since.Format("15:04:05 MST"), c.Detail)
			}
		}
		for _, a := range h.Addresses {
			if a.Problem != "" {
				j.find("floating address %s on the host of %s: %s", a.Address.Addr(), name(ms.Member), a.Problem)
			}
		}
		for _, p := range h.Paths {
			// When all are down, the other manager's absence says so.
			if !p.Up && !p.Since.IsZero() && slices.ContainsFunc(h.Paths, up) {
				j.find("one network path between the hosts is down: %s does not reach %s (%s)", name(ms.Member), p.Address, p.Problem)
			}
		}
	}
}

func up(p futago.PathStatus) bool { return p.Up }

// hostAnswers reports whether the controller of a manager that does not answer is there.
func (j *judgement) hostAnswers(m futago.MemberID) bool {
	i := slices.IndexFunc(j.st.Members, func(ms futago.MemberStatus) bool { return ms.Member == j.st.ReportedBy })
	return i >= 0 && j.st.ReportedBy.Peer() == m && slices.ContainsFunc(j.st.Members[i].Local.Host.Paths, up)
}
