package coordinator

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/groups"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/manager/internal/task"
)

// Status is the leader's view of the group hosts. The standby fetches it as JSON.
type Status struct {
	// Hosts have reported during this leadership term.
	Hosts []HostContact `json:"hosts,omitempty"`
	// Silent hosts have not reported for a lease and silenceGrace.
	Silent []futago.MemberID `json:"silent,omitempty"`
	// On has one element per group and host that reported it.
	On []futago.GroupOnHostStatus `json:"on,omitempty"`
	// Problems explains, by group name, why a group is not running or is unhealthy.
	Problems     map[string]string       `json:"problems,omitempty"`
	ProblemFacts map[string]*futago.Fact `json:"problem_facts,omitempty"`
	// Fates predicts what happens to each host's groups if the host fails.
	Fates map[futago.MemberID][]futago.GroupFate `json:"fates,omitempty"`
	// Excluded has, by host and group, the bar or recent failure that prevents a failover.
	Excluded      map[futago.MemberID]map[string]string       `json:"excluded,omitempty"`
	ExcludedFacts map[futago.MemberID]map[string]*futago.Fact `json:"excluded_facts,omitempty"`
}

// silenceGrace lets futago-groups restart, or find a new leader, without an alert.
const silenceGrace = 30 * time.Second

// HostContact is the time of a host's last report.
type HostContact struct {
	Host    futago.MemberID `json:"host"`
	HeardAt time.Time       `json:"heard_at"`
}

// Status returns the hosts' latest reports and each group's problems.
func (c *Coordinator) Status() (g Status) {
	c.mu.Lock()
	defer c.mu.Unlock()
	g.Fates = map[futago.MemberID][]futago.GroupFate{}
	g.Excluded = map[futago.MemberID]map[string]string{}
	g.ExcludedFacts = map[futago.MemberID]map[string]*futago.Fact{}
	for _, h := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		g.Fates[h] = groups.IfLost(&c.world, h, time.Now())
		g.ExcludedFacts[h] = groups.Exclusions(private.Key{}, &c.world, h, time.Now())
		g.Excluded[h] = texts(g.ExcludedFacts[h])
		last := c.world.Heard(h)
		exists := h == c.world.Leader || c.quorum != groupdef.OneManager
		if exists && min(time.Since(last.At), time.Since(c.world.Elected)) > c.world.Lease+silenceGrace {
			g.Silent = append(g.Silent, h)
		}
		if last.At.IsZero() {
			continue
		}
		g.Hosts = append(g.Hosts, HostContact{h, last.At.UTC()})
		for _, on := range last.Groups {
			if time.Since(last.At) > c.world.Lease {
				on = expired(on, last.At)
			}
			g.On = append(g.On, futago.GroupOnHostStatus{Host: h, HeardAt: last.At.UTC(), GroupOnHost: on})
		}
	}
	g.ProblemFacts = groups.ProblemFacts(private.Key{}, &c.world, time.Now())
	g.Problems = texts(g.ProblemFacts)
	return g
}

// expired is what remains of a report that is older than a lease. It is no evidence
// that anything still runs, or that the host's copy is current.
func expired(on futago.GroupOnHost, heard time.Time) futago.GroupOnHost {
	on.Mirror = futago.MirrorCopy{}
	if on.Phase != futago.GroupStopped {
		on.Phase = futago.GroupUnheard
		on.Since = heard.UTC()
		on.Resources = nil
		on.Monitors = nil
	}
	return on
}

func texts(facts map[string]*futago.Fact) map[string]string {
	all := map[string]string{}
	for group, f := range facts {
		all[group] = fact.Text(f)
	}
	return all
}

// List returns the defined groups, masked, with their states and what their hosts report.
// It calls reports only if there is a group.
func List(ctx context.Context, replica *task.Replica, reports func() Status) (list []futago.GroupStatus, _ error) {
	all, err := replica.Store.Groups(ctx)
	if err != nil || len(all) == 0 {
		return nil, err
	}
	states, err := replica.Store.GroupStates(ctx)
	if err != nil {
		return nil, err
	}
	heard := reports()
	for _, g := range all {
		resource.Mask(&g)
		st := futago.GroupStatus{Group: g}
		i := slices.IndexFunc(states, func(x futago.GroupState) bool { return x.Group == g.Name })
		if i >= 0 {
			st.State = states[i]
		}
		heard.Fill(&st)
		list = append(list, st)
	}
	return list, nil
}

// Fill adds a group's state on each host to st. A group that is missing from a host's report
// is stopped on that host.
func (s *Status) Fill(st *futago.GroupStatus) {
	st.Problem, st.ProblemFact = s.Problems[st.Name], s.ProblemFacts[st.Name]
	for _, h := range s.Hosts {
		on := futago.GroupOnHostStatus{Host: h.Host, HeardAt: h.HeardAt, GroupOnHost: futago.GroupOnHost{Group: st.Name, Phase: futago.GroupStopped}}
		i := slices.IndexFunc(s.On, func(o futago.GroupOnHostStatus) bool { return o.Host == h.Host && o.Group == st.Name })
		if i >= 0 {
			on = s.On[i]
		}
		standby := st.State.Host != "" && h.Host != st.State.Host && slices.Contains(st.HostList(), h.Host)
		if standby && on.Unfit == "" {
			on.Unfit, on.UnfitFact = s.Excluded[h.Host][st.Name], s.ExcludedFacts[h.Host][st.Name]
		}
		if i >= 0 || slices.Contains(st.HostList(), h.Host) {
			st.On = append(st.On, on)
		}
	}
	for _, h := range s.Silent {
		if h != st.State.Host && slices.Contains(st.HostList(), h) {
			markSilent(st, h)
		}
	}
	groups.Describe(private.Key{}, st)
}

// markSilent records that a host cannot take over a group, whatever it last reported.
func markSilent(st *futago.GroupStatus, h futago.MemberID) {
	why := groupfact.NotReporting.New()
	if i := slices.IndexFunc(st.On, func(on futago.GroupOnHostStatus) bool { return on.Host == h }); i >= 0 {
		st.On[i].Unfit, st.On[i].UnfitFact = fact.Text(why), why
	} else if st.State.Host != "" {
		unheard := futago.GroupOnHost{Group: st.Name, Phase: futago.GroupUnheard, Unfit: fact.Text(why), UnfitFact: why}
		st.On = append(st.On, futago.GroupOnHostStatus{Host: h, GroupOnHost: unheard})
	}
}
