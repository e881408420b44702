package console

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/report"
)

func (c *console) metricSource(ctx context.Context) (timeseries.Source, error) {
	reader := c.o.Services.Monitors
	return reader.MetricHistory(ctx)
}

// reportForm is what both reports have.
type reportForm struct {
	Path    string
	Values  url.Values
	Period  report.Period
	Problem *futago.Error

	now time.Time // in the site's zone
}

func (c *console) reportForm(r *http.Request) (f reportForm, err error) {
	f = reportForm{Path: r.URL.Path, Values: url.Values{}, now: c.siteNow(r)}
	for key := range strings.FieldsSeq("period from to by on monitor sort print") {
		if value := typed(r.URL.Query().Get(key)); value != "" {
			f.Values.Set(key, value)
		}
	}
	if f.Values.Has("from") || f.Values.Has("to") {
		f.Values.Del("period")
	} else if !f.Values.Has("period") {
		f.Values.Set("period", "30d")
	}
	f.Period, err = report.ParsePeriod(f.Values.Get("period"), f.Values.Get("from"), f.Values.Get("to"), f.now)
	return f, err
}

// refuse keeps an error in the reader's input on the page, and returns any other.
func (f *reportForm) refuse(r *http.Request, err error) (status int, _ error) {
	code := futago.CodeOf(err)
	if err == nil || wantsCSV(r) || code != futago.CodeInvalid && code != futago.CodeNotFound {
		return 0, err
	}
	f.Problem = asError(err)
	return statusOf[code], nil
}

// With links to the report with other parameters. An empty value removes one.
func (f reportForm) With(pairs ...string) string {
	v := maps.Clone(f.Values)
	v.Del("print")
	for i := 0; i+1 < len(pairs); i += 2 {
		v.Del(pairs[i])
		if pairs[i+1] != "" {
			v.Set(pairs[i], pairs[i+1])
		}
	}
	return link(f.Path, v)
}

// CSV links to the file of the very period that the page shows.
func (f reportForm) CSV() string {
	if f.Problem != nil {
		return f.With("format", "csv")
	}
	return f.With("format", "csv", "period", "", "from", f.Period.From.Format(time.RFC3339Nano), "to", f.Period.To.Format(time.RFC3339Nano))
}

// At links to another report of the same period.
func (f reportForm) At(path string) string {
	f.Path = path
	return f.With("by", "", "on", "", "monitor", "", "sort", "")
}

type reportOption struct {
	Title, Link string
	Current     bool
}

// Periods are those that one click chooses.
func (f reportForm) Periods() []reportOption {
	named := func(period, title string) reportOption {
		return reportOption{title, f.With("period", period, "from", "", "to", ""), f.Values.Get("period") == period}
	}
	return []reportOption{
		named("24h", "1 day"), named("7d", "7 days"), named("30d", "30 days"),
		f.lastWeek(), named("this-month", "This month"), named("last-month", "Last month"),
	}
}

// lastWeek is from Monday to Sunday.
func (f reportForm) lastWeek() reportOption {
	sinceMonday := (int(f.now.Weekday()) + 6) % 7
	from := f.now.AddDate(0, 0, -sinceMonday-7).Format(time.DateOnly)
	to := f.now.AddDate(0, 0, -sinceMonday-1).Format(time.DateOnly)
	return reportOption{"Last week", f.With("period", "", "from", from, "to", to), f.Values.Get("from") == from && f.Values.Get("to") == to}
}

// Percent formats a share. It has three decimals only from 99%, where they tell service levels apart.
func (reportForm) Percent(p *float64) string {
	if p == nil {
		return "–"
	}
	if *p < 99 {
		return fmt.Sprint(min(math.Round(*p*10), 989)/10, "%")
	}
	return strings.TrimSuffix(report.Decimal(p), ".000") + "%"
}

// Time formats seconds with their two largest units.
func (reportForm) Time(seconds float64) string {
	d := time.Duration(seconds * float64(time.Second)).Round(time.Millisecond)
	if seconds >= 60 {
		d = time.Duration(seconds * float64(time.Second)).Round(time.Second) // as futago report does
	}
	switch hours := int(d.Hours()); {
	case d == 0:
		return "0"
	case d < time.Second:
		return "< 1 s"
	case hours >= 48:
		return fmt.Sprintf("%d d %d h", hours/24, hours%24)
	}
	return span(d)
}

// stripPart is a run of equal slices in a timeline.
type stripPart struct {
	X, Width     int
	State, Title string
}

// Strip merges equal neighbours, which keeps long tables small.
func (f reportForm) Strip(timeline []string) (parts []stripPart) {
	for i, state := range timeline {
		if i == 0 || state != timeline[i-1] {
			parts = append(parts, stripPart{X: i, State: state})
		}
		parts[len(parts)-1].Width++
	}
	for i, p := range parts {
		parts[i].Title = f.Period.Slice(p.X).From.Format("01-02 15:04 – ") + f.Period.Slice(p.X+p.Width-1).To.Format("01-02 15:04")
	}
	return parts
}

func sendReport(w http.ResponseWriter, name string, p report.Period, file []byte) {
	w.Header().Set("Content-Disposition", `attachment; filename="`+name+p.From.Format("-2006-01-02")+`.csv"`)
	sendBody(w, http.StatusOK, "text/csv; charset=utf-8", file)
}

func figureColumn[T any](key, title string, of func(T) *float64) column[T] {
	return column[T]{Key: key, Title: title, Class: "n", Number: func(x T) float64 { return *cmp.Or(of(x), new(math.NaN())) }}
}

type availabilityBody struct {
	reportForm
	Report report.Availability
	T      *table[report.Row]
}

// Groupings are what a row can stand for.
func (b availabilityBody) Groupings() (list []reportOption) {
	for _, by := range [][2]string{{report.ByScope, "By scope"}, {report.ByNode, "By node"}, {report.ByMonitor, "By monitor"}, {report.ByCheck, "By node and monitor"}} {
		list = append(list, reportOption{by[1], b.With("by", by[0]), b.Report.By == by[0]})
	}
	return list
}

func (c *console) availability(r *http.Request, by string) (b availabilityBody, err error) {
	if b.reportForm, err = c.reportForm(r); err != nil {
		return b, err
	}
	source, err := c.metricSource(r.Context())
	if err != nil {
		return b, err
	}
	q := report.Query{By: by, Monitor: b.Values.Get("monitor")}
	places := placesIn(b.Values.Get("on"))
	if len(places) > 0 {
		q.On, q.Also = places[0], places[1:]
	}
	if _, node := source.Nodes.Node(q.On); node && by == "" && len(q.Also) == 0 {
		q.By = report.ByCheck
	}
	b.Report, err = report.Available(r.Context(), source, b.Period, q)
	return b, err
}

func (c *console) availabilityPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	b, err := c.availability(r, typed(r.URL.Query().Get("by")))
	status, err := b.refuse(r, err)
	if err != nil {
		return err
	}
	if wantsCSV(r) {
		sendReport(w, "availability", b.Period, b.Report.CSV())
		return nil
	}
	b.T = newTable(r, b.Report.Rows, "",
		column[report.Row]{Key: "name", Title: "Name", Text: func(x report.Row) string { return string(x.Scope+x.Node) + " " + x.Monitor }},
		column[report.Row]{Title: "Timeline"},
		figureColumn("available", "Availability", func(x report.Row) *float64 { return x.Available }),
		figureColumn("measured", "When measured", func(x report.Row) *float64 { return x.WhenMeasured }),
		figureColumn("down", "Downtime", func(x report.Row) *float64 { return &x.Down }),
		figureColumn("maintenance", "Maintenance", func(x report.Row) *float64 { return &x.Maintenance }),
		figureColumn("no_data", "No data", func(x report.Row) *float64 { return &x.NoData }),
		figureColumn("outages", "Outages", func(x report.Row) *float64 { return new(float64(x.Outages)) }))
	if b.Values.Has("print") {
		b.T.Rows = b.T.Matching
	}
	return c.show(w, r, "availability", page{Title: "Availability", Nav: "/reports", Caller: who, Status: status, Body: b})
}

type jobReportBody struct {
	reportForm
	T   *table[report.UnitRow]
	Gap *futago.Fact
}

func (c *console) jobReportPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	var jobs report.Jobs
	f, err := c.reportForm(r)
	if err == nil {
		jobs, err = report.JobResults(r.Context(), c.o.Services.Jobs, c.o.Services.Jobs, f.Period, "")
	}
	status, err := f.refuse(r, err)
	if err != nil {
		return err
	}
	if wantsCSV(r) {
		sendReport(w, "jobs", f.Period, jobs.CSV())
		return nil
	}
	count := func(key, title string, of func(report.UnitRow) int) column[report.UnitRow] {
		return figureColumn(key, title, func(x report.UnitRow) *float64 { return new(float64(of(x))) })
	}
	t := newTable(r, jobs.Rows, "",
		column[report.UnitRow]{Key: "unit", Title: "Unit", Text: func(x report.UnitRow) string { return string(x.Unit) }},
		figureColumn("success", "Success rate", func(x report.UnitRow) *float64 { return x.Success }),
		count("sessions", "Sessions", func(x report.UnitRow) int { return x.Sessions }),
		count("succeeded", "Succeeded", func(x report.UnitRow) int { return x.Succeeded }),
		count("warned", "With a warning", func(x report.UnitRow) int { return x.Warned }),
		count("failed", "Failed", func(x report.UnitRow) int { return x.Failed }),
		count("not_run", "Did not run", func(x report.UnitRow) int { return x.NotRun }),
		count("open", "Not ended", func(x report.UnitRow) int { return x.Open }),
		count("repaired", "Repaired", func(x report.UnitRow) int { return x.Repaired }),
		count("not_repaired", "Not repaired", func(x report.UnitRow) int { return x.NotRepaired }),
		figureColumn("median", "Median duration", func(x report.UnitRow) *float64 { return x.Median }),
		figureColumn("longest", "Longest", func(x report.UnitRow) *float64 { return x.Longest }))
	if f.Values.Has("print") {
		t.Rows = t.Matching
	}
	return c.show(w, r, "jobreport", page{Title: "Job results", Nav: "/reports", Caller: who, Status: status, Body: jobReportBody{f, t, jobs.Gap}})
}
