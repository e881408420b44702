package agents

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Host returns a poll with those names of the host that count: by which it was known when the
// agent was enrolled. The problem says what is wrong when there are none left.
func Host(a futago.Agent, p futago.AgentPoll) (host futago.AgentPoll, problem string) {
	host = p
	host.HostNames = nil
	for _, name := range p.HostNames {
		if slices.ContainsFunc(a.KnownAs, func(known string) bool { return strings.EqualFold(known, name) }) {
			host.HostNames = append(host.HostNames, name)
		}
	}
	if len(host.HostNames) == 0 && len(p.HostNames) > 0 {
		problem = fmt.Sprintf("its host is called %s, and was %s when it was enrolled: re-enrol it (futago token agent)", some(p.HostNames), some(a.KnownAs))
	}
	return host, problem
}

// claims returns which nodes an agent would serve if it were the only one, and what is wrong with that. It may act for
// those that its token named; without any, for those that fit its host, and then it may
// only leave some of these out. The caller holds mu.
func (l *List) claims(a futago.Agent, p futago.AgentPoll) (nodes []futago.FacilityID, problem string) {
	if len(a.Facilities) == 0 {
		if p, problem = Host(a, p); problem != "" {
			return nil, problem
		}
	}
	nodes, problem = l.o.Index.Agent(p)
	if len(nodes)+len(p.Facilities) == 0 && l.hasHostlessNode(a) {
		return a.Facilities, ""
	}
	if len(nodes)+len(p.Facilities) == 0 {
		if kept, renamed := l.keepNode(a, p); kept != nil || renamed != "" {
			return kept, renamed
		}
	}
	may, advice := a.Facilities, "its token was issued for other nodes"
	switch {
	case len(may) > 0 && len(nodes) == 0 && len(p.Facilities) == 0:
		return nil, join(problem, "its token was issued for "+some(may)+": name them in the agent's configuration, and it serves them whatever its host is called")
	case len(may) > 0:
	case len(p.Facilities) > 0:
		named := p.Facilities
		p.Facilities = nil
		may, _ = l.o.Index.Agent(p)
		p.Facilities, advice = named, "they do not match the names and addresses of its host"
	default:
		return nodes, problem
	}
	var kept, refused []futago.FacilityID
	for _, n := range nodes {
		if slices.Contains(may, n) {
			kept = append(kept, n)
		} else {
			refused = append(refused, n)
		}
	}
	if len(p.Facilities) == 0 {
		refused = slices.DeleteFunc(refused, func(n futago.FacilityID) bool { return l.isNamesake(n, kept, p.Addresses) })
	}
	if len(refused) == 0 {
		return kept, problem
	}
	return kept, join(problem, fmt.Sprintf("it may not act for %s: %s; enrol it with a token for them (futago token agent --facility %s)",
		some(refused), advice, refused[0]))
}

// isNamesake reports whether a node matches a host by the same address as one of the agent's own nodes.
// It is then another site's host, and the agent's token has settled which is which.
func (l *List) isNamesake(id futago.FacilityID, own []futago.FacilityID, ofHost []netip.Addr) bool {
	other, _ := l.o.Index.Node(id)
	for _, ownID := range own {
		n, _ := l.o.Index.Node(ownID)
		shared := func(a netip.Addr) bool { return slices.Contains(n.Addresses, a) && slices.Contains(other.Addresses, a) }
		if slices.ContainsFunc(ofHost, shared) {
			return true
		}
	}
	return false
}

// assign makes an agent serve nodes, and wakes it when that is news. The caller holds mu.
func (l *List) assign(s *session, nodes []futago.FacilityID, problem string) {
	if slices.Equal(s.serves, nodes) && s.problem == problem {
		return
	}
	for _, n := range s.serves {
		if !slices.Contains(s.served, n) {
			s.served = append(s.served, n)
		}
		rest := slices.DeleteFunc(l.serving[n], func(x *session) bool { return x == s })
		if len(rest) < 2 {
			delete(l.doubled, n)
		}
		if l.serving[n] = rest; len(rest) == 0 {
			delete(l.serving, n)
		}
	}
	for _, n := range nodes {
		if len(l.serving[n]) == 1 && !slices.Contains(s.serves, n) {
			l.serving[n][0].askAgain() // its claim may be as old as its long poll
		}
		l.serving[n] = append(l.serving[n], s)
		delete(l.absences, n)
	}
	if s.problem != "" || problem != "" {
		l.mismatches = nil
	}
	s.serves, s.problem, s.told = nodes, problem, false
	if s.here != nil {
		s.here.wake()
	}
}

// findDoubles reports, once, nodes that two agents serve at the same time. An address that
// moves from one host to the other is claimed by both for a moment, since they tell of it
// only when they poll. So it takes a claim of the other one between two of this one. The
// caller holds mu, and s is still as it was after its last poll.
func (l *List) findDoubles(s *session, nodes []futago.FacilityID) {
	for _, n := range nodes {
		if l.doubled[n] || len(l.serving[n]) < 2 || !slices.Contains(s.serves, n) {
			continue
		}
		for _, o := range l.serving[n] {
			if o == s || o.left != "" || !o.last.After(s.last) {
				continue
			}
			l.doubled[n] = true
			l.report("agents-collide", string(n), fmt.Sprintf("agents %s (%s) and %s (%s) both serve node %s: whichever polls first runs its jobs; "+
				"see futago agents, and "+separateHosts, s.agent.Name, s.from, o.agent.Name, o.from, n))
			break
		}
	}
}

// Refresh works out anew which nodes each agent serves. It is called after the [Index] has
// changed.
func (l *List) Refresh() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.all {
		if !s.missed {
			nodes, problem := l.mayServe(s.agent, s.poll)
			l.assign(s, nodes, problem)
		}
	}
}

// some names a few of many.
func some[T ~string](all []T) string {
	const most = 5
	var b strings.Builder
	for i, x := range all {
		if i == most {
			fmt.Fprintf(&b, " and %d more", len(all)-most)
			break
		}
		if i > 0 {
			b.WriteString(", ")
		}
		b.WriteString(string(x))
	}
	return b.String()
}

// join puts sentences together.
func join(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), "; ")
}

// hasHostlessNode reports whether an agent's token was for one node, which no name or address ties to a host.
func (l *List) hasHostlessNode(a futago.Agent) bool {
	if len(a.Facilities) != 1 {
		return false
	}
	n, known := l.o.Index.Node(a.Facilities[0])
	return known && len(n.HostNames)+len(n.Addresses) == 0
}
