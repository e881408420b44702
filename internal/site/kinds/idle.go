package kinds

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

func init() {
	monitoring.Monitors.Idle = idleMonitor
	Triggers.Idle = ignoredFiles
	notify.Channels.Idle = idleChannel
}

// idleChannel warns of a channel on a site without routes.
func idleChannel(ctx context.Context, c resource.Catalog, channel *notify.Channel) string {
	routes, err := c.Reader.Scan(ctx, alert.Routes.Class, record.Range{Limit: 1})
	expectsRoute := slices.ContainsFunc(c.Request.Assumed, func(t resource.Target) bool { return t.Class == alert.Routes.Class })
	getsRoute := slices.ContainsFunc(c.Request.Along, func(o resource.Objects) bool { return o.Kind == alert.Routes })
	if err != nil || len(routes) > 0 || expectsRoute || getsRoute || channel.Heartbeat != nil {
		return ""
	}
	return "no alert reaches it until a route names it (futago route set)"
}

// ignoredFiles tells the operator who enables a trigger which files have arrived meanwhile.
func ignoredFiles(ctx context.Context, c resource.Catalog, t *futago.Trigger) string {
	if t.Disabled || t.File == nil {
		return ""
	}
	stored, _, err := Triggers.Records().Get(ctx, c.Reader, t.Name)
	if err == nil && !stored.Disabled {
		return ""
	}
	waiting, errWaiting := work.Waiting.Scan(ctx, c.Reader, record.Range{})
	unrecorded, found, errUnrecorded := batch.IgnoredFiles.Get(ctx, c.Reader, t.Name) // below cluster version 6
	if err := cmp.Or(err, errWaiting, errUnrecorded); err != nil {
		return fact.Text(workfact.FilesUnread.New(fact.Of(err)))
	}
	var files batch.Ignored
	for i := range waiting {
		a := work.ArrivalOf(waiting[i].Cause)
		if a.Trigger == t.Name {
			files.Add(fmt.Sprintf("%s:%.200s", a.Node, a.Path))
		}
	}
	if files.Files != nil {
		return fact.Text(workfact.ArrivedMeanwhile.New(t.Start.Unit, files.String()))
	}
	if !found {
		return ""
	}
	return "these files arrived while it was disabled, and start nothing unless you move them away and back: " + unrecorded.String()
}

// idleMonitor warns of a monitor that looks healthy and can raise nothing.
func idleMonitor(ctx context.Context, c resource.Catalog, m *monitoring.Monitor) string {
	switch {
	case m.Disabled:
		return ""
	case c.Empty != nil && c.Empty(m.On):
		return fmt.Sprintf("scope %s has no node, so nothing is checked", m.On)
	case !m.Type().ReadsRecords():
		return ""
	}
	rules, err := eventrule.Rules.All(ctx, c.Reader)
	if m.RecordAlert() != nil {
		if slices.ContainsFunc(rules, func(r eventrule.Rule) bool { return r.Name == m.Name }) {
			return fact.Text(inputfact.RuleReplacesAlert.New(m.Name))
		}
		return ""
	}
	selects := func(r eventrule.Rule) bool {
		ofLogs := r.Event.Trap == "" && (len(r.Event.Kinds) == 0 || slices.Contains(r.Event.Kinds, futago.KindCustomTrap))
		return ofLogs && !r.Disabled && !r.Ignore && !r.Discard && r.Event.SelectsTag(m.Name)
	}
	if err != nil || slices.ContainsFunc(rules, selects) {
		return ""
	}
	return fmt.Sprintf("no rule selects its records, so they raise no alert; set alert in its check, or add one with event: {tag: %s}", m.Name)
}
