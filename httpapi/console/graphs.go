package console

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/internal/site/service"
)

// Limits of a node's page.
const (
	maxCharts      = 24
	maxLines       = 12 // of one chart
	maxMonitors    = 200
	maxItems       = 8 // shown of one monitor
	maxMarkers     = 200
	maxFileSystems = 50
	maxSpan        = 10 * 366 * 24 * time.Hour
	statusLimit    = 2 * time.Second
	graphLimit     = 20 * time.Second
)

// monitorsBody is the latest results of a node's monitors.
type monitorsBody struct {
	Rows        []monitorRow
	FileSystems []fileSystem
	More        bool
	Problem     *futago.Error
}

type monitorRow struct {
	monitoring.Status
	Omitted int // items
}

// monitorsOf returns nil if the reader may not see monitors.
func (c *console) monitorsOf(ctx context.Context, node futago.FacilityID) *monitorsBody {
	reader := c.o.Services.Monitors
	if _, err := reader.MetricHistory(ctx); err != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, statusLimit)
	defer cancel()
	page, err := reader.MonitorStatus(ctx, monitoring.Query{On: string(node), Limit: maxMonitors})
	b := &monitorsBody{More: page.Next != "", FileSystems: fileSystemsOf(page.Statuses)}
	if err != nil {
		b.Problem = asError(err)
	}
	for _, s := range page.Statuses {
		slices.SortStableFunc(s.Items, func(a, b monitoring.Verdict) int { return cmp.Compare(b.Priority.Rank(), a.Priority.Rank()) })
		omitted := max(len(s.Items)-maxItems, 0)
		s.Items = s.Items[:len(s.Items)-omitted]
		b.Rows = append(b.Rows, monitorRow{s, omitted})
	}
	slices.SortStableFunc(b.Rows, func(a, b monitorRow) int { return b.Worst().Rank() - a.Worst().Rank() })
	return b
}

// graphs is what graphs.js draws. Times are seconds since 1970.
type graphs struct {
	From    int64    `json:"from"`
	To      int64    `json:"to"`
	Period  int64    `json:"period"`
	Charts  []*chart `json:"charts"`
	Omitted int      `json:"omitted"` // series
	Alerts  []marker `json:"alerts"`
}

// chart is one metric of one monitor.
type chart struct {
	Monitor   string               `json:"monitor"`
	Metric    string               `json:"metric"`
	Label     string               `json:"label"`
	Editable  bool                 `json:"editable"` // its monitor checks the node, and can have a threshold for it
	Every     float64              `json:"every"`
	Threshold monitoring.Threshold `json:"threshold"`
	OfNode    monitoring.Threshold `json:"of_node"` // that of the items without their own
	Lines     []*graphLine         `json:"lines"`

	// Minor says that it is shown only on request.
	Minor bool `json:"minor,omitempty"`

	check   string // the type
	derived bool   // from whether the check succeeded
}

type graphLine struct {
	Key       string               `json:"key"`
	Threshold monitoring.Threshold `json:"threshold,omitzero"`
	// Points are time, mean, minimum and maximum.
	Points [][4]float64 `json:"points"`
}

type marker struct {
	ID       uint64         `json:"id"`
	Monitor  string         `json:"monitor"`
	Key      string         `json:"key"`
	Priority alert.Priority `json:"priority"`
	From     int64          `json:"from"`
	To       int64          `json:"to"`
}

// spanOf reads from and to, or else a range that ends now.
func spanOf(v url.Values, now time.Time) (from, to time.Time, err error) {
	if v.Has("from") {
		a, err1 := strconv.ParseUint(v.Get("from"), 10, 33)
		b, err2 := strconv.ParseUint(v.Get("to"), 10, 33)
		from, to, err = time.Unix(int64(a), 0), time.Unix(int64(b), 0), errors.Join(err1, err2)
	} else {
		var d time.Duration
		d, err = time.ParseDuration(cmp.Or(v.Get("range"), "1h"))
		from, to = now.Add(-d), now
	}
	if err != nil || !from.Before(to) || to.Sub(from) > maxSpan {
		return from, to, futago.Errorf(futago.CodeInvalid, "the time range is not valid").WithAction("use range=6h, or from and to in seconds since 1970")
	}
	return from, to, nil
}

// importance ranks a series from 0, for those that describe a host's load.
func importance(s samples.Series) int {
	switch {
	case s.Type == monitoring.UpType:
		return 3
	case s.Metric == "used_percent":
		return 0
	case slices.Contains([]string{"latency_ms", "loss_percent", "in_bps", "out_bps", "busy_percent", "load_per_cpu", "value"}, s.Metric):
		return 1
	}
	return 2
}

// chooseSeries applies the parameters monitor, key and metric, and puts the important series first.
func chooseSeries(all []samples.Series, v url.Values, siteMonitor string) []samples.Series {
	monitor, key := v.Get("monitor"), v.Get("key")
	all = slices.DeleteFunc(withoutHostUp(all), func(s samples.Series) bool {
		return shownAsBar(s, siteMonitor) || monitor != "" && s.Monitor != monitor || key != "" && s.Key != key || v.Has("metric") && !slices.Contains(v["metric"], s.Metric)
	})
	slices.SortStableFunc(all, func(a, b samples.Series) int { return importance(a) - importance(b) })
	return all
}

// arrange groups sorted series into charts, and returns the series of all lines in their order.
func (g *graphs) arrange(all []samples.Series) (shown []samples.Series, lines []*graphLine) {
	var last *chart
	for _, s := range all {
		same := last != nil && last.Monitor == s.Monitor && last.Metric == s.Metric && last.derived == (s.Type == monitoring.UpType)
		if same && len(last.Lines) == maxLines || !same && len(g.Charts) == maxCharts {
			g.Omitted++
			continue
		}
		if !same {
			last = &chart{Monitor: s.Monitor, Metric: s.Metric, check: s.Type, derived: s.Type == monitoring.UpType}
			g.Charts = append(g.Charts, last)
		}
		l := &graphLine{Key: s.Key, Points: [][4]float64{}}
		last.Lines, shown, lines = append(last.Lines, l), append(shown, s), append(lines, l)
	}
	return shown, lines
}

// describe adds what the monitor's definition says, if it still exists.
func (ch *chart) describe(ctx context.Context, reader service.Objects, nodes *node.Index, node futago.FacilityID) {
	var m monitoring.Monitor
	if o, err := reader.GetObject(ctx, monitoring.Monitors, ch.Monitor); err != nil || json.Unmarshal(o.Value, &m) != nil {
		return
	}
	m, err := m.UsedBy(node)
	if err != nil {
		return
	}
	policy, enabled := monitoring.NewPolicy(&m).ForNode(nodes, node)
	ch.Editable = enabled && !ch.derived
	for _, l := range ch.Lines {
		l.Threshold = policy.ThresholdsOf(l.Key)[ch.Metric]
	}
	key := ""
	if len(ch.Lines) == 1 {
		key = ch.Lines[0].Key
	}
	ch.Every, ch.Threshold = m.Interval().Seconds(), policy.ThresholdsOf(key)[ch.Metric]
	ch.OfNode = policy.ThresholdsOf("")[ch.Metric]
}

func (c *console) markers(ctx context.Context, node futago.FacilityID, g *graphs) error {
	reader := c.o.Services.Alerts
	for _, q := range []alert.Query{{Cursor: beforeFirstAlert}, {Resolved: true}} {
		if len(g.Charts) == 0 {
			break
		}
		q.On, q.Limit = string(node), maxMarkers
		page, err := reader.Alerts(ctx, q)
		if err != nil {
			return err
		}
		for _, a := range page.Alerts {
			m := marker{a.ID, a.Name, a.Key, a.LastProblem().Priority, a.Since.Unix(), g.To}
			if q.Resolved {
				m.To = a.ChangedAt.Unix()
			}
			if a.Source == alert.FromMonitor && m.From <= g.To && m.To >= g.From {
				g.Alerts = append(g.Alerts, m)
			}
		}
	}
	return nil
}

func (c *console) nodeGraphs(w http.ResponseWriter, r *http.Request, _ Caller) error {
	reader := c.o.Services.Monitors
	ctx, cancel := context.WithTimeout(r.Context(), graphLimit)
	defer cancel()
	node := futago.FacilityID(chi.URLParam(r, "id"))
	from, to, err1 := spanOf(r.URL.Query(), c.o.Now())
	source, err2 := reader.MetricHistory(ctx)
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	all, err := source.SeriesOf(ctx, node, from)
	if err != nil {
		return err
	}
	g := graphs{From: from.Unix(), To: to.Unix(), Charts: []*chart{}, Alerts: []marker{}}
	shown, lines := g.arrange(chooseSeries(all, r.URL.Query(), c.siteMonitor(ctx, node)))
	summaries, period, err := source.Graph(ctx, shown, from, to)
	if err = cmp.Or(err, c.markers(ctx, node, &g)); err != nil {
		return err
	}
	g.Period = period / 1000
	for i, list := range summaries {
		for _, s := range list {
			mean := s.Sum / s.Count
			if math.IsInf(mean, 0) || math.IsNaN(mean) { // the sum has overflowed
				mean = s.Max
			}
			lines[i].Points = append(lines[i].Points, [4]float64{float64(s.T / 1000), mean, s.Min, s.Max})
		}
	}
	for _, ch := range g.Charts {
		ch.Label = formatterOf(w)(metricLabel(ch.Metric))
		ch.describe(ctx, c.o.Services.Objects, source.Nodes, node)
	}
	exported, err := g.exporterCharts(ctx, source, node, r.URL.Query())
	if err != nil {
		return err
	}
	for _, ch := range exported {
		ch.Label = formatterOf(w)(ch.Label)
	}
	// They say more than the duration of their scrape, and less than Futago's own checks of the host.
	first := slices.IndexFunc(g.Charts, func(ch *chart) bool { return ch.Metric != "used_percent" })
	g.Charts = slices.Insert(g.Charts, max(first, 0), exported...)
	g.dropConstantUp()
	if !r.URL.Query().Has("monitor") && !r.URL.Query().Has("metric") {
		g.foldMinor()
	}
	return writeJSON(w, g)
}
