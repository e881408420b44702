package coordinator

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

// Status is the leader's view of the group hosts. The standby fetches it as JSON.
type Status struct {
	// Hosts have reported during this leadership term.
	Hosts []HostContact `json:"hosts,omitempty"`
	// Silent hosts have not reported for a lease and silenceGrace.
	Silent []futago.MemberID `json:"silent,omitempty"`
	// Virtual hosts have reported that they are virtual machines.
	Virtual []futago.MemberID `json:"virtual,omitempty"`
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
	// Fencing has the nodes with a fence device.
	Fencing []fence.HostFencing `json:"fencing,omitempty"`
}

// silenceGrace lets futago-groups restart, or find a new leader, without an alert.
const silenceGrace = 30 * time.Second

// HostContact is the time of a host's last report.
type HostContact struct {
	Host    futago.MemberID `json:"host"`
	HeardAt time.Time       `json:"heard_at"`
}

// Status returns the hosts' latest reports and each group's problems.
func (c *Coordinator) Status() Status {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.statusOf(c.all()...)
}

// statusOf returns the status of some pairs. The caller holds mu.
func (c *Coordinator) statusOf(pairs ...*pair) (g Status) {
	g.Fates = map[futago.MemberID][]futago.GroupFate{}
	g.Excluded = map[futago.MemberID]map[string]string{}
	g.ExcludedFacts = map[futago.MemberID]map[string]*futago.Fact{}
	g.ProblemFacts = map[string]*futago.Fact{}
	for _, p := range pairs {
		for _, h := range p.Hosts() {
			c.describeHost(&g, &p.world, h)
		}
		maps.Copy(g.ProblemFacts, placement.ProblemFacts(&p.world, time.Now()))
	}
	g.Problems = texts(g.ProblemFacts)
	return g
}

// describeHost adds one host to a status. The caller holds mu.
func (c *Coordinator) describeHost(g *Status, w *placement.World, h futago.MemberID) {
	g.Fates[h] = placement.IfLost(w, h, time.Now())
	g.ExcludedFacts[h] = placement.Exclusions(w, h, time.Now())
	g.Excluded[h] = texts(g.ExcludedFacts[h])
	last, expected := w.Heard(h), w.Elected
	exists := h == w.Leader || c.quorum != groupdef.OneManager
	n := c.nodes[h]
	if n != nil {
		exists, expected = true, n.paired
	}
	if n != nil && n.fencer != nil {
		g.Fencing = append(g.Fencing, n.fencer.Status())
	}
	if exists && min(time.Since(last.At), time.Since(expected)) > w.Lease+silenceGrace {
		g.Silent = append(g.Silent, h)
	}
	if last.At.IsZero() {
		return
	}
	if last.Virtual {
		g.Virtual = append(g.Virtual, h)
	}
	g.Hosts = append(g.Hosts, HostContact{h, last.At.UTC()})
	for _, on := range last.Groups {
		if time.Since(last.At) > w.Lease {
			on = expired(on, last.At)
		}
		g.On = append(g.On, futago.GroupOnHostStatus{Host: h, HeardAt: last.At.UTC(), GroupOnHost: on})
	}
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
	site, err := replica.Store.GroupSite(ctx)
	if err != nil || len(site.Groups) == 0 {
		return nil, err
	}
	heard := reports()
	for _, g := range site.Groups {
		resource.Mask(&g)
		st := futago.GroupStatus{Group: g, State: site.State(g.Name)}
		if g.Pair != "" {
			nodes := site.Pair(g.Pair).Hosts()
			st.Nodes = nodes[:]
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
	pair := groupdef.PairOf(st)
	for _, h := range s.Hosts {
		if !pair.Has(h.Host) {
			continue
		}
		on := futago.GroupOnHostStatus{Host: h.Host, HeardAt: h.HeardAt, Group: st.Name, Phase: futago.GroupStopped}
		i := s.reportOf(h.Host, st.Name)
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
	placement.Describe(st)
}

// reportOf returns the index in On of a host's report of a group, or -1.
func (s *Status) reportOf(h futago.MemberID, group string) int {
	for i := range s.On {
		if s.On[i].Host == h && s.On[i].Group == group {
			return i
		}
	}
	return -1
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
