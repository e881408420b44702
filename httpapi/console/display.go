package console

import (
	"cmp"
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/futago/futago/httpapi/internal/encoding"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/site/service"
)

// displayPage serves a display whose link has been verified. The console's backend has its role.
func (c *console) displayPage(w http.ResponseWriter, r *http.Request) {
	visit := display.VisitOf(r.Context())
	if visit == nil {
		http.NotFound(w, r)
		return
	}
	chooseLanguage(w, r)
	if encoding.AcceptsGzip(r) {
		w = compressible{w}
	}
	if visit.Public() {
		c.statusPage(w, r, visit)
	} else {
		c.wallPage(w, r, visit)
	}
}

// wantsRenewal reports whether display.js asks for the content only.
func wantsRenewal(r *http.Request) bool { return r.URL.Query().Has("renew") }

func (c *console) wallPage(w http.ResponseWriter, r *http.Request, visit *display.Visit) {
	r.Header.Set(partHeader, "overview") // visitors share one reading of the alerts
	b, err := c.overview(r)
	status := http.StatusOK
	if err != nil || !visit.Current {
		status, b = http.StatusServiceUnavailable, &overviewBody{}
	}
	b.Wall, b.Display, b.Stale = true, &visit.Display, status != http.StatusOK
	p := page{Title: "Overview", Name: visit.Title, Body: b}
	c.addReaders(&p, r)
	if wantsRenewal(r) {
		c.write(w, status, templatesOf("overview"), "wall", p)
		return
	}
	b.Managers = strings.Join(visit.Managers(), " ")
	const policy = "Content-Security-Policy"
	w.Header().Set(policy, w.Header().Get(policy)+"; connect-src 'self' "+b.Managers)
	c.render(w, status, "overview", p)
}

// statusPageBody is a status page. It has nothing of the site but [display.Status].
type statusPageBody struct {
	display.Status
	Title, Note string

	zone *time.Location
}

// Time formats a time in the display's zone, until display.js shows it in the reader's.
func (b *statusPageBody) Time(t time.Time) string { return t.In(b.zone).Format("2006-01-02 15:04 MST") }

// Look is the colour of a state.
func (*statusPageBody) Look(s display.State) string {
	return cmp.Or(map[display.State]string{display.Operational: "good", display.PartialOutage: "poor", display.Outage: "bad", display.Maintenance: "busy"}[s], "dim")
}

// DayLook is the colour of a part of a service's history.
func (*statusPageBody) DayLook(state string) string {
	return cmp.Or(map[string]string{"up": "good", "partial": "partly", "dip": "poor", "down": "bad", "maintenance": "busy"}[state], "dim")
}

// DayStates has one state for each colour of the bar.
func (*statusPageBody) DayStates() []string {
	return []string{"up", "dip", "down", "maintenance", "partial", "none"}
}

// DayWord explains the colour of a part of a service's history.
func (*statusPageBody) DayWord(state string) string {
	return cmp.Or(map[string]string{"up": "operational", "partial": "partly measured", "dip": "minor outage", "down": "outage", "maintenance": "in maintenance"}[state], "no data")
}

// Percent formats an availability.
func (*statusPageBody) Percent(p *float64) string { return reportForm{}.Percent(p) }

// Day returns the date of a part of a service's history.
func (b *statusPageBody) Day(h display.History, i int) string {
	return h.Period.Slice(i).From.Add(12 * time.Hour).In(b.zone).Format(time.DateOnly)
}

func (c *console) statusPage(w http.ResponseWriter, r *http.Request, visit *display.Visit) {
	source := display.Source{
		Nodes: c.o.Services.Nodes.Repository, Statuses: c.o.Services.Monitors.MonitorStatus, Calendars: c.o.Services.Calendars.Calendars, Now: c.o.Now,
		Silences: func(ctx context.Context) ([]alert.Silence, error) {
			return service.All(ctx, c.o.Services.Objects, alert.Silences)
		},
		Monitors: func(ctx context.Context) ([]monitoring.Monitor, error) {
			return service.All(ctx, c.o.Services.Objects, monitoring.Monitors)
		},
		Availability: func(ctx context.Context, p report.Period, q report.Query) (report.Availability, error) {
			history, err := c.o.Services.Monitors.MetricHistory(ctx)
			if err != nil {
				return report.Availability{}, err
			}
			return report.Available(ctx, history, p, q)
		},
	}
	site, _ := c.o.Services.Calendars.TimeZone(r.Context()) // the page reports a replica that cannot be read
	visit.TimeZone = site.Or(visit.TimeZone)
	b := &statusPageBody{Status: c.board.Get(r.Context(), visit, source), Title: visit.Title, Note: visit.Note, zone: visit.Location()}
	name := "status-page"
	if wantsRenewal(r) {
		name = "services"
	}
	c.write(w, http.StatusOK, templatesOf("statuspage"), name, b)
}
