package monitorapi

import (
	"context"
	"slices"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next service.Monitors // not embedded: a new method must state its limits to compile
}

// Limited returns the service within the limits of a custom role.
func Limited(next service.Monitors, limits rest.Limits) service.Monitors {
	return limited{limits, next}
}

func (v limited) MonitorStatus(ctx context.Context, q monitoring.Query) (monitoring.Page, error) {
	r, err := v.Reach(ctx)
	if err != nil {
		return monitoring.Page{}, err
	}
	if q.Summary {
		p, err := v.next.MonitorStatus(ctx, q)
		p.Summary.Nodes = slices.DeleteFunc(p.Summary.Nodes, func(n monitoring.NodeSummary) bool { return !r.Covers(n.Node) })
		return p, err
	}
	list, err := rest.FillPage(&q.After, func() ([]monitoring.Status, string, error) {
		p, err := v.next.MonitorStatus(ctx, q)
		return p.Statuses, p.Next, err
	}, func(s monitoring.Status) bool { return r.Covers(s.Node) })
	return monitoring.Page{Statuses: list, Next: q.After}, err
}

func (v limited) MetricHistory(ctx context.Context) (timeseries.Source, error) {
	r, err := v.Reach(ctx)
	if err != nil {
		return timeseries.Source{}, err
	}
	if !v.Reads("monitors") {
		return timeseries.Source{}, v.Role.Deny("read monitors")
	}
	source, err := v.next.MetricHistory(ctx)
	source.Visible = r.Covers
	return source, err
}

// TemplateOwners shows no template to a role that may not read monitors.
func (v limited) TemplateOwners(ctx context.Context) (templates.Survey, error) {
	if !v.Reads("monitors") {
		return templates.Survey{}, nil
	}
	return v.next.TemplateOwners(ctx)
}

func (v limited) FoundOn(ctx context.Context, node futago.FacilityID) (monitoring.Found, error) {
	r, err := v.Reach(ctx)
	if err != nil {
		return monitoring.Found{}, err
	}
	if !r.Covers(node) {
		return monitoring.Found{}, futago.Errorf(futago.CodeNotFound, "there is no node %q", node)
	}
	return v.next.FoundOn(ctx, node)
}

// Only a role without limits can be granted the routes of these methods.

func (v limited) TestMonitor(ctx context.Context, m monitoring.Monitor) ([]monitoring.Status, error) {
	return v.next.TestMonitor(ctx, m)
}

func (v limited) UseTemplate(ctx context.Context, a service.Actor, in templates.TemplateIntent) (templates.TemplateOutcome, error) {
	return v.next.UseTemplate(ctx, a, in)
}

func (v limited) DismissOffer(ctx context.Context, a service.Actor, d discovery.OfferDismissal) error {
	return v.next.DismissOffer(ctx, a, d)
}

func (v limited) UpdateTemplate(ctx context.Context, a service.Actor, in templates.TemplateUpdate) (templates.UpdateOutcome, error) {
	return v.next.UpdateTemplate(ctx, a, in)
}

func (v limited) IssueCallURL(ctx context.Context, name string, req monitoring.CallURLRequest) (string, error) {
	return v.next.IssueCallURL(ctx, name, req)
}

func (v limited) WalkSNMP(ctx context.Context, q device.WalkRequest) (device.WalkPage, error) {
	return v.next.WalkSNMP(ctx, q)
}

func (v limited) PrometheusReceiver() (promalert.Receiver, error) {
	return v.next.PrometheusReceiver()
}

func (v limited) DestinationStatus(context.Context) ([]destination.Status, error) {
	return nil, v.Closed("DestinationStatus")
}

func (v limited) SeriesCensus(context.Context) (timeseries.Census, error) {
	return timeseries.Census{}, v.Closed("SeriesCensus")
}

func (v limited) ScanRecords() (record.Reader, error) {
	return nil, v.Closed("ScanRecords")
}

func (v limited) WriteScans(context.Context, service.Actor, func(record.Reader, *record.Batch) error) error {
	return v.Closed("WriteScans")
}

func (v limited) MonitorPlan(context.Context, futago.Agent) (monitoring.Plan, error) {
	return monitoring.Plan{}, v.Closed("MonitorPlan")
}

func (v limited) MonitorReport(context.Context, futago.Agent, monitoring.Report) error {
	return v.Closed("MonitorReport")
}

func (v limited) TakeCall(context.Context, monitoring.CallRequest) error { return v.Closed("TakeCall") }
