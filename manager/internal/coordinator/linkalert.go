package coordinator

import (
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
)

const groupLink = "group-link"

const (
	// heardTogether is how far apart the reports of two hosts are at most while both report.
	heardTogether = 12 * time.Second
	// linkReadings in a row let a host notice that the other has returned.
	linkReadings = 3
)

// Unlinked says that a host with groups cannot reach the other although both report, or returns nil.
func Unlinked(list []futago.GroupStatus, host futago.MemberID) *futago.Fact {
	for i := range list {
		g := &list[i]
		on, _ := g.There()
		peerReports := slices.ContainsFunc(g.On, func(other futago.GroupOnHostStatus) bool {
			return other.Host != host && other.HeardAt.Sub(on.HeardAt).Abs() < heardTogether
		})
		if g.State.Host == host && on.Unlinked != "" && peerReports {
			return groupfact.Unlinked.New(host, host.Peer(), fact.Output(on.Unlinked))
		}
	}
	return nil
}

// links raises group-link for each such host.
func (w *watch) links(list []futago.GroupStatus) {
	for i, host := range [...]futago.MemberID{futago.MemberA, futago.MemberB} {
		problem := Unlinked(list, host)
		s := alert.System(groupLink, string(host), alert.Warning, problem)
		w.unlinked[i]++
		if problem == nil {
			w.unlinked[i] = 0
		}
		first := slices.IndexFunc(list, func(g futago.GroupStatus) bool { return g.State.Host == host })
		switch {
		case w.unlinked[i] >= linkReadings:
			w.alerts.Update(s)
		case !w.alerts.IsOpen(s.Subject):
		case first < 0:
			w.alerts.Retire(s.Subject, groupfact.LinkUnneeded.New(host))
		case isLinked(&list[first]):
			w.alerts.Recover(s.Subject, groupfact.Linked.New(host))
		}
	}
}

func isLinked(g *futago.GroupStatus) bool {
	on, _ := g.There()
	return on.Linked
}
