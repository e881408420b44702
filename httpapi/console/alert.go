package console

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/eventrule/packs"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/event/community"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/timeline"
)

// alertBody is one alert, with as much of its context as the reader may see.
type alertBody struct {
	*alert.Alert
	Row     *alertRow
	Host    futago.Node
	Others  []*alertRow // of the node
	Owed    []owedRow   // the work of a job alert
	Cause   string      // the text of its event
	Runbook string
	Advice  *futago.Fact
	Origin  string // the page of its monitor or rule
	Graphs  string // the query of its graphs
	// Bars are those of a web site.
	Bars []availabilityBar
	// Timeline has its history and the hour around its start, with the important rows first.
	Timeline *timelineList
	// TakesComments says that it is open, or has ended only lately.
	TakesComments bool
	// NoChannel says that nobody was notified, and that the site has no channel.
	NoChannel bool
}

// RunbookIsLink reports whether the runbook is only a web address.
func (b *alertBody) RunbookIsLink() bool {
	return (strings.HasPrefix(b.Runbook, "https://") || strings.HasPrefix(b.Runbook, "http://")) && !strings.ContainsAny(b.Runbook, " \n{")
}

// Said returns the problem that the page leads with. For a resolved alert, that is its last.
func (b *alertBody) Said() *futago.Fact { return alert.Said(b.Source, b.Row.Message, b.Row.Fact) }

// End says how an alert has ended, and is nil while it is open.
func (b *alertBody) End() *futago.Fact {
	if b.Problem == nil {
		return nil
	}
	return alert.Said(b.Source, b.Message, b.Fact)
}

func alertID(text string) (uint64, error) {
	id, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0, futago.Errorf(futago.CodeNotFound, "alert %q does not exist", text)
	}
	return id, nil
}

func (c *console) alertPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	reader := c.o.Services.Alerts
	id, err := alertID(chi.URLParam(r, "id"))
	if err != nil {
		return err
	}
	a, err := reader.Alert(r.Context(), id)
	if err != nil {
		return err
	}
	x, err := c.o.Services.Nodes.Repository(r.Context())
	if err != nil {
		return err
	}
	host, registered := x.Node(futago.FacilityID(a.Node))
	b := &alertBody{Alert: &a, Row: c.withLatestValues(r.Context(), []*alertRow{alertRowOf(&a, registered)})[0], Host: host}
	open, err := c.alerts.get(r.Context())
	if err != nil {
		return err
	}
	b.Others = open.where(func(o *alertRow) bool { return o.Node == a.Node && a.Node != "" && o.ID != id })
	b.Others = c.withLatestOfFirst(r.Context(), b.Others, briefRows)
	if a.Event != 0 && a.Source == alert.FromRule && c.reads("events") {
		if e, err := c.o.Services.Events.Event(r.Context(), a.Event); err == nil { // it may have expired
			e = community.Event(who.Role, e)
			b.Cause = trapview.Line(&e.Trap)
		}
	}
	c.findOrigin(r.Context(), b)
	b.TakesComments = a.Open() || c.o.Now().Sub(a.ChangedAt) < alert.CommentPeriod
	if b.Row.Unrouted && c.reads("channels") {
		channels, err := c.o.Services.Objects.ListObjects(r.Context(), notify.Channels, record.Range{Limit: 1})
		b.NoChannel = err == nil && len(channels) == 0
	}
	if a.Open() && a.Source == alert.FromSystem && b.NextStep() == nil {
		b.Advice = alert.BuiltInAdvice(a.Name, a.Fact)
	}
	if b.Owed, err = c.workOfAlert(r.Context(), &a); err != nil {
		return err
	}
	part := r.Header.Get(partHeader)
	aboutSite := registered && a.Source == alert.FromMonitor && a.Name == c.siteMonitor(r.Context(), host.ID)
	if aboutSite && (part == "" || part == "bars") {
		b.Bars = c.availabilityBars(r, host.ID)
	}
	if part == "" || part == "timeline" {
		b.Timeline = c.readTimeline(r, timeline.Query{Alert: id, Related: true, Parents: c.topologyOf(r.Context(), x, host.ID).Parents})
		b.Timeline.On = host.ID
	}
	return c.show(w, r, "alert", page{Title: "Alert", Name: fmt.Sprint(id), Nav: "/alerts", Caller: who, Body: b})
}

// findOrigin adds what the alert's monitor or rule contributes, if that still exists.
func (c *console) findOrigin(ctx context.Context, b *alertBody) {
	kind := map[alert.Source]resource.Kind{alert.FromMonitor: monitoring.Monitors, alert.FromRule: eventrule.Rules}[b.Source]
	reader := c.o.Services.Objects
	if kind == nil || !c.reads(kind.Describe().Plural) {
		return
	}
	var origin struct{ Runbook string }
	o, err := reader.GetObject(ctx, kind, b.Name)
	if futago.CodeOf(err) == futago.CodeNotFound && b.Source == alert.FromRule && c.reads("monitors") { // a log monitor's own alert
		kind = monitoring.Monitors
		o, err = reader.GetObject(ctx, kind, b.Name)
	}
	if err != nil || json.Unmarshal(o.Value, &origin) != nil {
		return
	}
	b.Runbook, b.Origin = origin.Runbook, objectSuggestion(kind.Describe().Plural, b.Name).URL
	var rule eventrule.Rule
	if b.Source == alert.FromRule && b.Open() && json.Unmarshal(o.Value, &rule) == nil {
		b.Advice = packs.Advice(&rule)
	}
	var m monitoring.Monitor
	if b.Source == alert.FromMonitor && b.Open() && json.Unmarshal(o.Value, &m) == nil {
		b.Runbook = m.OwnRunbook()
		b.Advice = m.Advice(monitoring.Problem{Key: b.Key, Fact: b.Fact, NoData: b.NoData})
	}
	if b.Source == alert.FromMonitor && b.Node != "" {
		b.Graphs = graphQuery(b.Alert, c.o.Now()).Encode()
	}
}

// graphQuery selects the alert's item and metrics, over a period that shows how it began.
func graphQuery(a *alert.Alert, now time.Time) url.Values {
	v := url.Values{"monitor": {a.Name}, "key": {a.Key}, "metric": a.Exceeded}
	if !a.Open() {
		margin := max(a.ChangedAt.Sub(a.Since)/2, 15*time.Minute)
		v.Set("from", fmt.Sprint(a.Since.Add(-margin).Unix()))
		v.Set("to", fmt.Sprint(min(a.ChangedAt.Add(margin).Unix(), now.Unix())))
		return v
	}
	for _, hours := range []float64{1, 6, 24, 168, 720, 8760} {
		v.Set("range", fmt.Sprint(hours, "h"))
		if now.Sub(a.Since).Hours() < hours*0.8 {
			break
		}
	}
	return v
}

// LastChange returns the newest request that affects the alert in the half hour before it began, or nil.
func (b *alertBody) LastChange() (last *timelineRow) {
	if b.Timeline == nil {
		return nil
	}
	for _, e := range b.Timeline.Rows {
		if e.Affects && !e.At.After(b.Since) && (last == nil || e.At.After(last.At)) {
			last = e
		}
	}
	return last
}
