package console

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

// exceptionAction is what a button or the threshold dialog does to a monitor.
type exceptionAction string

const (
	setForNode    exceptionAction = "set"
	setForAll     exceptionAction = "set-all"
	turnOff       exceptionAction = "off"
	ignoreItem    exceptionAction = "ignore"
	undoException exceptionAction = "undo"
	alertOnLink   exceptionAction = "link-alert"
	quietLink     exceptionAction = "link-quiet"
)

// itemActions are the buttons Threshold and Ignore of an item or its alert.
type itemActions struct {
	Monitor, Key string
	// Metrics are those that Threshold offers, and that turnOff applies to.
	Metrics []string
	// Ignore is empty if there is nothing to ignore.
	Ignore exceptionAction
	// Link reverses whether a port's lost link raises an alert. It is empty for other items.
	Link exceptionAction
}

// Any reports whether there is something to offer.
func (a itemActions) Any() bool { return len(a.Metrics) > 0 || a.Ignore != "" }

// Actions ignores an item whole if it has a key, and otherwise the thresholds that it exceeds.
func (r monitorRow) Actions(item monitoring.Verdict) itemActions {
	actions := itemActions{Monitor: r.Monitor, Key: item.Key}
	if r.Monitor == monitoring.AgentConnection {
		return actions
	}
	for _, breach := range fact.FindAll(item.Fact, alertfact.Breaches...) {
		actions.Metrics = append(actions.Metrics, fact.Arg(breach, "metric"))
	}
	if item.Key == "" && actions.Metrics != nil {
		actions.Ignore = turnOff
		return actions
	}
	if item.Key != "" {
		actions.Ignore = ignoreItem
	}
	actions.Link = map[monitoring.LinkAlerts]exceptionAction{monitoring.LinkAlert: quietLink, monitoring.LinkQuiet: alertOnLink}[item.Link]
	for _, v := range item.Values {
		if !slices.Contains(actions.Metrics, v.Metric) {
			actions.Metrics = append(actions.Metrics, v.Metric)
		}
	}
	return actions
}

// Actions ignores only the thresholds of a threshold's alert, so that a failure of its item still alerts.
func (b *alertBody) Actions() itemActions {
	actions := itemActions{Monitor: b.Name, Key: b.Key}
	switch {
	case b.Graphs == "" || !b.Open() || b.SignalledAs() != b.Subject:
	case len(b.Exceeded) > 0 && b.Concern != alert.Failure:
		actions.Metrics, actions.Ignore = b.Exceeded, turnOff
	case b.Key != "":
		actions.Ignore = ignoreItem
	}
	return actions
}

func (c *console) exceptionsOf(ctx context.Context, nodes *node.Index, node futago.FacilityID) ([]monitoring.Exception, error) {
	monitors, err := service.Within(ctx, c.o.Services.Objects, monitoring.Monitors, resource.On(monitoring.Monitors, nodes.Places(node)...))
	list := []monitoring.Exception{}
	for i := range monitors {
		list = append(list, monitoring.Exceptions{Monitor: &monitors[i], Nodes: nodes, Node: node}.List()...)
	}
	return list, err
}

func (c *console) nodeExceptions(w http.ResponseWriter, r *http.Request, _ Caller) error {
	nodes, err := c.o.Services.Nodes.Repository(r.Context())
	if err != nil {
		return err
	}
	list, err := c.exceptionsOf(r.Context(), nodes, futago.FacilityID(chi.URLParam(r, "id")))
	if err != nil {
		return err
	}
	return writeJSON(w, list)
}

// requestedExceptions returns those of a request's node and monitor, and the monitor's revision.
func (c *console) requestedExceptions(r *http.Request) (e monitoring.Exceptions, revision string, err error) {
	e = monitoring.Exceptions{Monitor: &monitoring.Monitor{}, Node: futago.FacilityID(chi.URLParam(r, "id"))}
	e.Nodes, err = c.o.Services.Nodes.Repository(r.Context())
	if err != nil {
		return e, "", err
	}
	stored, err := c.o.Services.Objects.GetObject(r.Context(), monitoring.Monitors, r.URL.Query().Get("monitor"))
	err = cmp.Or(err, json.Unmarshal(stored.Value, e.Monitor))
	if err == nil && !e.Checked() {
		err = futago.Errorf(futago.CodeNotFound, "monitor %s does not check node %s", e.Monitor.Name, e.Node)
	}
	return e, stored.Revision, err
}

// requestedMetrics returns as many of a query's metrics as an item can have.
func requestedMetrics(v url.Values) []string {
	return v["metric"][:min(len(v["metric"]), monitoring.MaxValues)]
}

// itemThresholds answers with a chart without points for each metric of an item, for the threshold dialog.
func (c *console) itemThresholds(w http.ResponseWriter, r *http.Request, _ Caller) error {
	e, _, err := c.requestedExceptions(r)
	if err != nil {
		return err
	}
	charts := []*chart{}
	for _, metric := range requestedMetrics(r.URL.Query()) {
		ch := &chart{Monitor: e.Monitor.Name, Metric: metric, Label: formatterOf(w)(metricLabel(metric)), Lines: []*graphLine{{Key: r.URL.Query().Get("key")}}}
		ch.describe(r.Context(), c.o.Services.Objects, e.Nodes, e.Node)
		charts = append(charts, ch)
	}
	return writeJSON(w, charts)
}

// plannedMonitor is a monitor after an action. The browser stores it through the API, unless its revision has changed.
type plannedMonitor struct {
	Monitor  *monitoring.Monitor `json:"monitor"`
	Revision string              `json:"revision"`
	// Remaining counts the overrides that still replace a threshold that was set for the whole monitor.
	Remaining int `json:"remaining"`
}

func (c *console) planException(w http.ResponseWriter, r *http.Request, _ Caller) error {
	e, revision, err := c.requestedExceptions(r)
	if err != nil {
		return err
	}
	v := r.URL.Query()
	planned := plannedMonitor{Monitor: e.Monitor, Revision: revision}
	action, key, metric := exceptionAction(v.Get("action")), v.Get("key"), v.Get("metric")
	var t monitoring.Threshold
	setsThreshold := metric != "" && json.Unmarshal([]byte(v.Get("threshold")), &t) == nil
	switch {
	case action == ignoreItem && key != "":
		e.Ignore(key)
	case action == alertOnLink && key != "":
		e.SetLink(key, monitoring.LinkAlert)
	case action == quietLink && key != "":
		e.SetLink(key, monitoring.LinkQuiet)
	case action == undoException:
		e.Undo(key, metric)
	case action == turnOff:
		for _, name := range requestedMetrics(v) {
			e.SetThreshold(key, name, monitoring.Threshold{})
		}
	case setsThreshold && (action == setForAll || action == setForNode && key == "" && ownsThreshold(e, metric)):
		planned.Remaining = setMonitorThreshold(e.Monitor, metric, t)
	case setsThreshold && action == setForNode:
		e.SetThreshold(key, metric, t)
	default:
		return futago.Errorf(futago.CodeInvalid, "%.64q is not valid", action)
	}
	return writeJSON(w, planned)
}

// ownsThreshold reports whether a monitor's own threshold is in force for the node, and for no other.
func ownsThreshold(e monitoring.Exceptions, metric string) bool {
	replaces := func(x monitoring.Exception) bool { return x.Key == "" && x.Metric == metric }
	return e.Monitor.On == e.Node && !slices.ContainsFunc(e.List(), replaces)
}

// setMonitorThreshold returns how many overrides replace the new threshold.
func setMonitorThreshold(m *monitoring.Monitor, metric string, t monitoring.Threshold) (remaining int) {
	all := monitoring.Thresholds{}
	maps.Copy(all, m.Thresholds)
	all[metric] = t
	m.Thresholds = all
	for _, o := range m.Overrides {
		_, replaces := o.Thresholds[metric]
		if replaces {
			remaining++
		}
	}
	return remaining
}
