package console

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/report"
)

// availabilityStrip is the availability of one monitor or node in a list.
type availabilityStrip struct {
	// Link leads to its own report.
	Link string
	// Row is nil if it has no results in the period.
	Row *report.Row
}

type stripsBody struct {
	reportForm
	Strips []availabilityStrip
}

// availabilityPart has one element for each value of monitor, or else of on, in their order. They come from one report.
func (c *console) availabilityPart(w http.ResponseWriter, r *http.Request, _ Caller) error {
	field := "monitor"
	if !r.URL.Query().Has(field) {
		field = "on"
	}
	names := r.URL.Query()[field]
	if len(names) > paged || slices.Contains(names, "") {
		return futago.Errorf(futago.CodeInvalid, "%s: give up to %d names, and no empty one", field, paged)
	}
	source, err := c.metricSource(r.Context())
	if err != nil {
		return err
	}
	var b stripsBody
	var rows []report.Row
	if b.reportForm, err = c.reportForm(r); err == nil {
		rows, err = stripRows(r.Context(), source, b.Period, field, names)
	}
	if _, err = b.refuse(r, err); err != nil {
		return err
	}
	byName := make(map[string]*report.Row, len(rows))
	for i, row := range rows {
		byName[string(row.Node)+row.Monitor] = &rows[i]
	}
	for _, name := range names {
		own := url.Values{field: {name}, "period": {b.Values.Get("period")}}
		b.Strips = append(b.Strips, availabilityStrip{link("/reports", own), byName[name]})
	}
	c.write(w, http.StatusOK, templatesOf("availability"), "availability-strips", b)
	return nil
}

// stripRows returns the rows of some monitors or nodes. It divides a list that has too many series for one report.
func stripRows(ctx context.Context, source timeseries.Source, p report.Period, field string, names []string) ([]report.Row, error) {
	q, isAboutAny := stripQuery(source, field, names)
	if !isAboutAny {
		return nil, nil
	}
	a, err := report.Available(ctx, source, p, q)
	switch {
	case futago.CodeOf(err) == futago.CodeNotFound: // these monitors check no node
		return nil, nil
	case !errors.Is(err, timeseries.ErrTooManySeries) || len(names) == 1:
		return a.Rows, err
	}
	first, err := stripRows(ctx, source, p, field, names[:len(names)/2])
	if err != nil {
		return nil, err
	}
	rest, err := stripRows(ctx, source, p, field, names[len(names)/2:])
	return append(first, rest...), err
}

// stripQuery leaves out the nodes that are gone, which would fail the report of the others.
func stripQuery(source timeseries.Source, field string, names []string) (_ report.Query, isAboutAny bool) {
	if field == "monitor" {
		return report.Query{By: report.ByMonitor, Monitor: names[0], AlsoMonitors: names[1:]}, true
	}
	var nodes []futago.FacilityID
	for _, name := range names {
		if source.CheckFacility(futago.FacilityID(name)) == nil {
			nodes = append(nodes, futago.FacilityID(name))
		}
	}
	if nodes == nil {
		return report.Query{}, false
	}
	return report.Query{By: report.ByNode, On: nodes[0], Also: nodes[1:]}, true
}
