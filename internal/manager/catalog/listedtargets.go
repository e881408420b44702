package catalog

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/dashboard"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/task"
)

// listScrape is a monitor on one node that scrapes listed targets.
type listScrape struct {
	monitor string
	node    futago.FacilityID
	// alone is true if the node has no other type of check, so that naming the node means its targets.
	alone bool
}

// missedTargets reports the objects that look for the state of a scrape's listed targets on the monitor's
// node. That state belongs to each target's own node, so they would miss an outage.
func missedTargets(ctx context.Context, r *task.Replica) ([]*futago.Fact, error) {
	monitors, err := monitoring.Monitors.All(ctx, r.Records())
	if err != nil {
		return nil, err
	}
	scrapes := listScrapes(r, monitors)
	if len(scrapes) == 0 {
		return nil, nil
	}
	readers, err := availabilityReaders(ctx, r, monitors)
	if err != nil {
		return nil, err
	}
	var facts []*futago.Fact
	for _, reader := range readers {
		i := slices.IndexFunc(scrapes, reader.reads)
		if i >= 0 && len(facts) < maxReported {
			facts = append(facts, clusterfact.TargetsMissed.New(reader.kind.Name, reader.name, scrapes[i].monitor, scrapes[i].node))
		}
	}
	return facts, nil
}

func listsTargets(m *monitoring.Monitor) bool { return m.Scrape != nil && m.Scrape.Targets != nil }

func listScrapes(r *task.Replica, monitors []monitoring.Monitor) (scrapes []listScrape) {
	hasOtherChecks := map[futago.FacilityID]bool{} // by node or scope
	for i := range monitors {
		m := &monitors[i]
		if !listsTargets(m) && m.PromQL == nil {
			hasOtherChecks[m.On] = true
		}
	}
	nodes := r.Machine.Index()
	for i := range monitors {
		m := &monitors[i]
		_, onNode := nodes.Node(m.On)
		if !listsTargets(m) || !onNode {
			continue
		}
		places := append([]futago.FacilityID{m.On}, nodes.ScopesOf(m.On)...)
		checked := slices.ContainsFunc(places, func(id futago.FacilityID) bool { return hasOtherChecks[id] })
		scrapes = append(scrapes, listScrape{monitor: m.Name, node: m.On, alone: !checked})
	}
	return scrapes
}

// availabilityReader is a stored object that may depend on whether a scrape is up.
type availabilityReader struct {
	kind resource.Info
	name string
	// reads reports whether it looks for the scrape on the monitor's node.
	reads func(listScrape) bool
}

func availabilityReaders(ctx context.Context, r *task.Replica, monitors []monitoring.Monitor) (readers []availabilityReader, _ error) {
	for i := range monitors {
		m := &monitors[i]
		if m.PromQL != nil {
			readers = append(readers, availabilityReader{monitoring.Monitors.Info, m.Name, monitorReads(m)})
		}
	}
	dashboards, err := dashboard.Dashboards.All(ctx, r.Records())
	if err != nil {
		return nil, err
	}
	for _, d := range dashboards {
		readers = append(readers, availabilityReader{dashboard.Dashboards.Info, d.Name, panelsRead(d.Panels)})
	}
	dependencies, err := alert.Dependencies.All(ctx, r.Records())
	if err != nil {
		return nil, err
	}
	for _, d := range dependencies {
		reads := func(s listScrape) bool {
			namesIt := slices.Contains(d.Parents, s.node) && s.isMeantBy(d.Alerts...)
			return namesIt || (slices.Contains(d.On, s.node) && s.isMeantBy(d.Only...))
		}
		readers = append(readers, availabilityReader{alert.Dependencies.Info, d.Name, reads})
	}
	displays, err := display.Displays.All(ctx, r.Records())
	if err != nil {
		return nil, err
	}
	for _, d := range displays {
		reads := func(s listScrape) bool {
			return slices.ContainsFunc(d.Services, func(row display.Service) bool { return row.On == s.node && s.isMeantBy(row.Monitor) })
		}
		readers = append(readers, availabilityReader{display.Displays.Info, d.Name, reads})
	}
	return readers, nil
}

// isMeantBy reports whether a choice among the node's monitors is about this scrape. An empty one takes them all.
func (s listScrape) isMeantBy(monitors ...string) bool {
	takesAll := len(monitors) == 0 || monitors[0] == ""
	return slices.Contains(monitors, s.monitor) || (takesAll && s.alone)
}

// isSelectedBy reports whether a selector asks for the scrape's monitor_up on the monitor's node.
// within is the node or scope to which the query is confined, if any.
func (s listScrape) isSelectedBy(selector timeseries.Selector, within futago.FacilityID) bool {
	onItsNode := within == s.node || selector.Names("node", string(s.node))
	meansIt := selector.Names("monitor", s.monitor) || (s.alone && selector.Admits("monitor", s.monitor))
	return selector.Names("__name__", timeseries.VerdictSource) && onItsNode && meansIt
}

func monitorReads(m *monitoring.Monitor) func(listScrape) bool {
	within := m.On
	if m.PromQL.AllNodes {
		within = ""
	}
	selectors := timeseries.Selectors(m.PromQL.Query)
	return func(s listScrape) bool {
		return slices.ContainsFunc(selectors, func(selector timeseries.Selector) bool { return s.isSelectedBy(selector, within) })
	}
}

func panelsRead(panels []dashboard.Panel) func(listScrape) bool {
	var selectors []timeseries.Selector
	var shownOn []futago.FacilityID // the places whose monitor_up a panel shows without a query
	for _, p := range panels {
		selectors = append(selectors, timeseries.Selectors(p.Query)...)
		if p.Metric == timeseries.VerdictSource {
			shownOn = append(shownOn, p.On)
		}
	}
	return func(s listScrape) bool {
		queried := slices.ContainsFunc(selectors, func(selector timeseries.Selector) bool { return s.isSelectedBy(selector, "") })
		return queried || (s.alone && slices.Contains(shownOn, s.node))
	}
}
