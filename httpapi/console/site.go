package console

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/replica/samples"
)

// siteMonitor returns the name of the monitor that checks a node as a web site. It is empty for
// any other node, and if the reader may not see monitors.
func (c *console) siteMonitor(ctx context.Context, node futago.FacilityID) string {
	if !c.reads("monitors") {
		return ""
	}
	survey, _ := c.o.Services.Monitors.TemplateOwners(ctx) // without it, the page is that of any node
	return survey.SiteMonitor(node)
}

// availabilityBar is the availability of one node over a period that ends now.
type availabilityBar struct {
	reportForm
	Node                futago.FacilityID
	Name, Title, Begins string
	Row                 report.Row
}

// availabilityBars returns those of a day and of 90 days, or nil if the reader may not see the history.
func (c *console) availabilityBars(r *http.Request, node futago.FacilityID) []availabilityBar {
	ctx, cancel := context.WithTimeout(r.Context(), graphLimit)
	defer cancel()
	source, err := c.metricSource(ctx)
	if err != nil {
		return nil
	}
	bars := []availabilityBar{
		{Node: node, Name: "24h", Title: "Last 24 hours", Begins: "24 hours ago"},
		{Node: node, Name: "90d", Title: "Last 90 days", Begins: "90 days ago"},
	}
	now := c.localNow(r)
	for i := range bars {
		bar := &bars[i]
		var result report.Availability
		bar.Period, err = report.ParsePeriod(bar.Name, "", "", now)
		if err == nil {
			result, err = report.Available(ctx, source, bar.Period, report.Query{On: node})
		}
		bar.Row, bar.Problem = result.Total, shownError(err)
	}
	return bars
}

// siteReadings are from the latest check of a web site. A check that fails has none.
type siteReadings struct {
	Response, CertificateDays *monitoring.Value
	CertificateEnd            time.Time
	// ResponseLook and CertificateLook are empty unless a threshold is exceeded.
	ResponseLook, CertificateLook string
}

// Readings returns those of the node's web site.
func (b nodeBody) Readings() (s siteReadings) {
	i := slices.IndexFunc(b.Monitors.Rows, func(r monitorRow) bool { return r.Monitor == b.SiteMonitor && len(r.Items) > 0 })
	if i < 0 {
		return s
	}
	row := &b.Monitors.Rows[i]
	for _, v := range row.Items[0].Values {
		switch v.Metric {
		case "latency_ms":
			s.Response, s.ResponseLook = &v, b.lookOf(row.Monitor, v.Metric)
		case "certificate_days":
			s.CertificateDays, s.CertificateLook = &v, b.lookOf(row.Monitor, v.Metric)
			s.CertificateEnd = row.At.Add(time.Duration(v.Value * float64(24*time.Hour)))
		}
	}
	return s
}

// lookOf returns the colour of the open alert about a metric's threshold, or "".
func (b nodeBody) lookOf(monitor, metric string) string {
	for _, a := range b.Alerts {
		if a.Source == alert.FromMonitor && a.Name == monitor && slices.Contains(a.Exceeded, metric) {
			return priorityLook(a.Priority)
		}
	}
	return ""
}

// OnlySite reports whether the node is nothing but a web site, so that its Edit is the site's.
func (b nodeBody) OnlySite() bool {
	return b.URL != "" && b.Monitors != nil && len(b.Addresses)+len(b.HostNames)+len(b.Agents) == 0
}

// HasOwnEdit reports whether a monitor's row needs its own link to a form.
func (b nodeBody) HasOwnEdit(monitor string) bool {
	return !b.OnlySite() || monitor != b.SiteMonitor
}

// shownAsBar reports whether a series says only what a web site's availability bars show.
func shownAsBar(s samples.Series, siteMonitor string) bool {
	return s.Monitor == siteMonitor && (s.Type == monitoring.UpType || s.Metric == "status")
}
