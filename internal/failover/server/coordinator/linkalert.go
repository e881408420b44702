package coordinator

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

const groupLink = "group-link"

const (
	// heardTogether is how far apart the reports of two hosts are at most while both report.
	heardTogether = 12 * time.Second
	// linkReadings in a row let a host notice that the other has returned.
	linkReadings = 3
)

// Unlinked returns the hosts with groups that cannot reach their peers, although both report.
func Unlinked(list []futago.GroupStatus) map[futago.MemberID]*futago.Fact {
	problems := map[futago.MemberID]*futago.Fact{}
	for i := range list {
		g := &list[i]
		on, _ := g.There()
		if on.Unlinked == "" {
			continue
		}
		peerReports := slices.ContainsFunc(g.On, func(other futago.GroupOnHostStatus) bool {
			return other.Host != on.Host && other.HeardAt.Sub(on.HeardAt).Abs() < heardTogether
		})
		if peerReports {
			problems[on.Host] = groupfact.Unlinked.New(on.Host, groupdef.PairOf(g).Other(on.Host), fact.Output(on.Unlinked))
		}
	}
	return problems
}

// links raises group-link for each such host.
func (w *watch) links(list []futago.GroupStatus) {
	readings := map[futago.MemberID]int{}
	for host, problem := range Unlinked(list) {
		readings[host] = w.unlinked[host] + 1
		if readings[host] >= linkReadings {
			s := alert.System(groupLink, string(host), alert.Warning, problem)
			s.Affects = w.aboutHost(host)
			w.alerts.Update(s)
		}
	}
	w.unlinked = readings
	for _, s := range w.alerts.Open(groupLink) {
		host := futago.MemberID(s.Key)
		first := slices.IndexFunc(list, func(g futago.GroupStatus) bool { return g.State.Host == host })
		switch {
		case first < 0:
			w.alerts.Retire(s, groupfact.LinkUnneeded.New(host))
		case isLinked(&list[first]):
			w.alerts.Recover(s, groupfact.Linked.New(host))
		}
	}
}

func isLinked(g *futago.GroupStatus) bool {
	on, _ := g.There()
	return on.Linked
}
