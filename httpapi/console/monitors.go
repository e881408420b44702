package console

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"net/http"
	"slices"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/site/situation"
)

// Limits of a monitor's page.
const (
	maxResultRows    = 50_000
	maxMetricColumns = 5
)

// monitorEntry is a monitor with the states of its nodes.
type monitorEntry struct {
	*monitoring.Monitor
	Counts stateCounts
}

type monitorListBody struct {
	Table   *table[monitorEntry]
	Problem *futago.Error
}

func (c *console) monitorsPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	stored, err := service.All(r.Context(), c.o.Services.Objects, monitoring.Monitors)
	if err != nil {
		return err
	}
	results, err := c.summary.get(r.Context())
	counts, rows := results.Counts(), make([]monitorEntry, len(stored))
	for i := range stored {
		rows[i] = monitorEntry{&stored[i], counts[stored[i].Name]}
	}
	columns := []column[monitorEntry]{
		{Key: "name", Title: "Monitor", Text: func(m monitorEntry) string { return m.Name }},
		{
			Key: "state", Title: "Nodes by state", Translated: true,
			Text: func(m monitorEntry) string { return string(m.Counts.Worst()) }, Number: func(m monitorEntry) float64 { return float64(m.Counts.Worst().Rank()) },
		},
		{Key: "check", Title: "Check type", Text: func(m monitorEntry) string { return m.Type().Name }},
		{Key: "on", Title: "Node or scope", Text: func(m monitorEntry) string { return string(m.On) }},
		{Key: "every_seconds", Title: "Interval", Class: "n", Number: func(m monitorEntry) float64 { return m.Interval().Seconds() }},
		{Key: "description", Title: "Description", Translated: true, Class: "wide-only", Text: func(m monitorEntry) string { return m.Description }},
		{Title: "Availability, 30 days"},
		situationColumn(c, r, situation.Monitors, func(m monitorEntry) string { return m.Name }),
	}
	for _, p := range worstFirst {
		columns = append(columns, column[monitorEntry]{Key: string(p), Number: func(m monitorEntry) float64 { return float64(m.Counts[p]) }})
	}
	b := monitorListBody{newTable(r, byName(rows, func(m monitorEntry) string { return m.Name }), "-state", columns...), shownError(err)}
	if wantsExport(r) {
		if err != nil {
			return err
		}
		return b.Table.export(w, r, "monitors")
	}
	p := page{Title: "Monitors", Nav: "/monitors", Caller: who, Body: b, console: c}
	if p.Writes("monitors") {
		b.Table.Form = "monitor-form"
	}
	return c.show(w, r, "monitors", p)
}

// resultRow is one item of one node.
type resultRow struct {
	*monitoring.Verdict
	Node futago.FacilityID
	At   time.Time
}

// Value returns a metric of the item, or nil.
func (r resultRow) Value(metric string) *monitoring.Value {
	if i := slices.IndexFunc(r.Values, func(v monitoring.Value) bool { return v.Metric == metric }); i >= 0 {
		return &r.Values[i]
	}
	return nil
}

type monitorBody struct {
	monitorEntry
	Table   *table[resultRow]
	Metrics []string
	Problem *futago.Error
}

// readResults returns what it has read, also with an error.
func (b *monitorBody) readResults(ctx context.Context, reader service.Monitors) (rows []resultRow, _ error) {
	for q := (monitoring.Query{Monitor: b.Name, Limit: maxResultRows}); len(rows) < maxResultRows; {
		page, err := reader.MonitorStatus(ctx, q)
		for _, s := range page.Statuses {
			b.Counts[s.Worst()]++
			if len(s.Items) == 0 {
				s.Items = []monitoring.Verdict{{Priority: alert.Unknown}}
			}
			for i := range s.Items {
				rows = append(rows, resultRow{&s.Items[i], s.Node, s.At})
			}
		}
		q.After = page.Next
		if err != nil || q.After == "" {
			return rows, err
		}
	}
	return rows, futago.Errorf(futago.CodeInvalid, "the monitor has more than %d items", maxResultRows)
}

// columns has the first metrics that occur, those with thresholds before the others.
func (b *monitorBody) columns(rows []resultRow) []column[resultRow] {
	for _, judged := range []bool{true, false} {
		for _, row := range rows {
			for _, v := range row.Values {
				if _, has := b.Thresholds[v.Metric]; has == judged && len(b.Metrics) < maxMetricColumns && !slices.Contains(b.Metrics, v.Metric) {
					b.Metrics = append(b.Metrics, v.Metric)
				}
			}
		}
	}
	list := []column[resultRow]{
		{
			Key: "state", Title: "State", Translated: true,
			Text: func(r resultRow) string { return string(r.Priority) }, Number: func(r resultRow) float64 { return float64(r.Priority.Rank()) },
		},
		{Key: "node", Title: "Node", Text: func(r resultRow) string { return string(r.Node) }},
		{Key: "key", Text: func(r resultRow) string { return r.Key }},
	}
	missing := &monitoring.Value{Value: math.NaN()}
	for _, metric := range b.Metrics {
		list = append(list, column[resultRow]{Key: metric, Title: metricLabel(metric), Class: "n", Number: func(r resultRow) float64 { return cmp.Or(r.Value(metric), missing).Value }})
	}
	return append(list, column[resultRow]{Key: "message", Title: "Message", Text: func(r resultRow) string { return r.Message }, Said: func(r resultRow) *futago.Fact { return verdict(r.Message, r.Fact) }}, column[resultRow]{Title: "Checked", Class: "n"})
}

func (c *console) monitorPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	reader := c.o.Services.Monitors
	b := &monitorBody{monitorEntry: monitorEntry{&monitoring.Monitor{Name: chi.URLParam(r, "name")}, stateCounts{}}}
	if b.Name != monitoring.AgentConnection {
		o, err := c.o.Services.Objects.GetObject(r.Context(), monitoring.Monitors, b.Name)
		if err = cmp.Or(err, json.Unmarshal(o.Value, b.Monitor)); err != nil {
			return err
		}
	}
	if r.Header.Get(partHeader) == "situation" {
		return c.show(w, r, "monitor", page{Caller: who, Body: b})
	}
	ctx, cancel := context.WithTimeout(r.Context(), graphLimit)
	defer cancel()
	rows, err := b.readResults(ctx, reader)
	rows = byName(rows, func(r resultRow) futago.FacilityID { return r.Node })
	b.Table, b.Problem = newTable(r, rows, "-state", b.columns(rows)...), shownError(err)
	if !wantsCSV(r) {
		return c.show(w, r, "monitor", page{Name: b.Name, Nav: "/monitors", Caller: who, Body: b})
	} else if err != nil {
		return err
	}
	return b.Table.writeCSV(w, b.Name)
}
