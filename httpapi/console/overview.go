package console

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/site/situation"
)

// shownBusiest is the length of the overview's lists of nodes and jobs.
const shownBusiest = 5

type overviewBody struct {
	Wall      bool
	Alerts    []*alertRow // unhandled
	Counts    stateCounts // of those
	Handled   int
	LateJobs  int
	Grid      nodeGrid
	Busiest   []usageList
	NoResults *futago.Error
	Activity  activity

	// Display is set for a wall that was opened by its link. Managers are the origins at which it renews.
	Display  *display.Display
	Managers string
	Stale    bool
}

type usageList struct {
	Title, Column string
	Nodes         []nodeUsage
}

type nodeUsage struct {
	Node  futago.FacilityID
	Usage *monitoring.Usage
}

func busiest(s *monitoring.Summary, of func(*monitoring.NodeSummary) *monitoring.Usage) (list []nodeUsage) {
	for i := range s.Nodes {
		if u := of(&s.Nodes[i]); u != nil {
			list = append(list, nodeUsage{s.Nodes[i].Node, u})
		}
	}
	slices.SortFunc(list, func(a, b nodeUsage) int {
		return cmp.Or(cmp.Compare(b.Usage.Percent, a.Usage.Percent), cmp.Compare(a.Node, b.Node))
	})
	return list[:min(len(list), shownBusiest)]
}

// home shows the overview. A query is an event search, and a manager that cannot read its
// alerts shows the event page instead.
func (c *console) home(w http.ResponseWriter, r *http.Request, who Caller) error {
	if r.URL.RawQuery == "" {
		if err := c.overviewPage(w, r, who); err == nil || r.Header.Get(partHeader) != "" {
			return err
		}
	}
	return c.live(w, r, who)
}

func (c *console) overviewPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	b, err := c.overview(r)
	if err != nil {
		return err
	}
	return c.show(w, r, "overview", page{Title: "Overview", Nav: "/", Caller: who, Body: b})
}

func (c *console) overview(r *http.Request) (*overviewBody, error) {
	summary := c.summary.start(r.Context())
	open, err := c.allOpenAlerts(r)
	if err != nil {
		return nil, err
	}
	x, err := c.o.Services.Nodes.Repository(r.Context())
	if err != nil {
		return nil, err
	}
	results, noResults := summary()
	open.status = situation.NodeStates(open.status, &results)
	b := &overviewBody{Wall: r.URL.Path == "/wall", Alerts: c.withLatestOfFirst(r.Context(), open.unhandled(), briefRows)}
	b.Counts, b.Handled, b.Grid = countPriorities(b.Alerts), len(open.rows)-len(b.Alerts), newNodeGrid(x, open)
	b.LateJobs = len(open.where(func(a *alertRow) bool { return a.Name == "job-late" }))
	b.Activity, _ = c.recent.get(r.Context()) // alerts are shown without it
	b.NoResults = shownError(noResults)
	b.Busiest = slices.DeleteFunc([]usageList{
		{"Fullest disks", "disk", busiest(&results, func(n *monitoring.NodeSummary) *monitoring.Usage { return n.Disk })},
		{"Highest CPU", "cpu", busiest(&results, func(n *monitoring.NodeSummary) *monitoring.Usage { return n.CPU })},
		{"Highest memory", "memory", busiest(&results, func(n *monitoring.NodeSummary) *monitoring.Usage { return n.Memory })},
	}, func(l usageList) bool { return len(l.Nodes) == 0 })
	return b, nil
}
