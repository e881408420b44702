// Package dashboard declares the console's saved sets of graphs.
package dashboard

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/resource"
)

// Limits.
const (
	MaxTop    = 100
	maxPanels = 24
	maxText   = 400 // bytes
)

// Dashboard is a list of panels.
type Dashboard struct {
	Name        string  `json:"name"`
	Description string  `json:"description,omitempty"`
	Panels      []Panel `json:"panels,omitempty"`
}

// Panel shows the top series of a metric, or the result of a query.
type Panel struct {
	Title  string            `json:"title,omitempty"`
	Metric string            `json:"metric,omitempty" doc:"A series name, such as disk_used_percent."`
	On     futago.FacilityID `json:"on,omitempty" doc:"A node or scope. Default: all."`
	Top    int               `json:"top,omitempty" doc:"How many series to show, up to 100. Default 10."`
	Lowest bool              `json:"lowest,omitempty" doc:"Show the lowest values instead of the highest."`
	Query  string            `json:"query,omitempty" doc:"PromQL, instead of a metric."`
	View   string            `json:"view,omitempty" enum:"graph,table" doc:"Default graph."`

	Also  []futago.FacilityID `json:"also,omitzero" since:"9" doc:"Further nodes and scopes besides on, up to 100."`
	Range futago.Duration     `json:"range,omitzero" since:"9" doc:"The period that it shows until the reader chooses another. Default 6h."`
	Until time.Time           `json:"until,omitzero" since:"9" doc:"The end of that period. Default: now."`
}

// Validate names the first invalid field.
func (p *Panel) Validate() error {
	switch {
	case (p.Metric == "") == (p.Query == ""):
		return errors.New("metric: give either a metric or a query")
	case len(p.Title) > maxText || len(p.Metric) > maxText:
		return fmt.Errorf("title: it and the metric may each have %d bytes", maxText)
	case p.Top < 0 || p.Top > MaxTop:
		return fmt.Errorf("top: must be between 1 and %d", MaxTop)
	case p.View != "" && p.View != "graph" && p.View != "table":
		return fmt.Errorf("view: %q is not graph or table", p.View)
	case p.Range < 0:
		return errors.New("range: must not be negative")
	case len(p.Also) > MaxTop:
		return fmt.Errorf("also: has more than %d entries", MaxTop)
	case len(p.Also) > 0 && p.On == "":
		return errors.New("on: is required with also")
	case p.Query == "":
		return nil
	case p.On != "":
		return errors.New(`on: applies only to a metric; in a query, write {scope="NAME"}`)
	}
	if err := timeseries.CheckQuery(p.Query); err != nil {
		return fmt.Errorf("query: %w", err)
	}
	return nil
}

func (p *Panel) places() []futago.FacilityID { return append([]futago.FacilityID{p.On}, p.Also...) }

// drop takes a node or scope off the panels, and removes those that show nothing else.
func (d *Dashboard) drop(place futago.FacilityID) {
	var kept []Panel
	for _, p := range d.Panels {
		left := slices.DeleteFunc(p.places(), func(other futago.FacilityID) bool { return other == place })
		if len(left) > 0 {
			p.On, p.Also = left[0], append([]futago.FacilityID(nil), left[1:]...)
			kept = append(kept, p)
		}
	}
	d.Panels = kept
}

// Dashboards declares the kind.
var Dashboards = resource.Declare(resource.Declaration[Dashboard]{
	Name: "dashboard", Plural: "dashboards", Class: "dashboard", Write: futago.RoleOperator, Limit: 200,
	Doc:     "A dashboard is a saved set of graphs and tables in the console.",
	Example: "name: capacity\npanels:\n  - {title: Fullest disks, metric: disk_used_percent, top: 5}\n  - {title: Mean CPU, query: avg(cpu_used_percent)}",
	Validate: func(d *Dashboard) error {
		if len(d.Panels) > maxPanels {
			return fmt.Errorf("panels: has more than %d entries", maxPanels)
		}
		for i := range d.Panels {
			if err := d.Panels[i].Validate(); err != nil {
				return futago.Errorf(futago.CodeInvalid, "panels[%d].%v", i, err)
			}
		}
		return nil
	},
	References: func(d *Dashboard) (refs []resource.Ref) {
		for _, p := range d.Panels {
			for _, place := range p.places() {
				refs = append(refs, resource.Ref{Field: "panels", Class: resource.ClassFacility, Name: string(place), Detach: func() resource.Effect {
					d.drop(place)
					return resource.Dropped
				}})
			}
		}
		return refs
	},
	Columns: []string{"panels", "description"},
	Row:     func(d *Dashboard) []string { return []string{strconv.Itoa(len(d.Panels)), d.Description} },
})
