package alertapi

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/futago/futago/httpapi/internal/jobapi"
	"github.com/futago/futago/httpapi/internal/redact"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/event/volume"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next service.Alerts // not embedded: a new method must state its limits to compile
	jobs jobapi.Rights
}

// Limited returns the service within the limits of a custom role.
func Limited(next service.Alerts, limits rest.Limits, jobs jobapi.Rights) service.Alerts {
	return limited{limits, next, jobs}
}

func seesAlert(r access.Reach, a alert.Alert) bool {
	id := futago.FacilityID(a.Node)
	if _, registered := r.Index.Node(id); !registered {
		id = futago.ScopeUnregistered
	}
	onOwnNode := a.Node != "" && r.Covers(id)
	ofOwnPair := a.Affects.Pair != "" && r.Scopes != nil && r.CheckTargets(a.Affects.Nodes...) == nil
	return r.SeesCluster() || onOwnNode || ofOwnPair || aboutReadableWork(r.Role, &a)
}

// aboutReadableWork reports whether a role reads the unit of a job alert, or one that has failed because of it.
func aboutReadableWork(role *access.Role, a *alert.Alert) bool {
	if a.Source != alert.FromSystem || a.Unit == "" {
		return false
	}
	return role.ReadsUnit(futago.JobID(a.Unit)) || slices.ContainsFunc(a.Affects.Units, role.ReadsUnit)
}

func (v limited) Alerts(ctx context.Context, q alert.Query) (page alert.Page, err error) {
	r, err := v.Reach(ctx)
	if err != nil || !v.Reads("alerts") {
		return page, err
	}
	list, err := rest.FillPage(&q.Cursor, func() ([]alert.Alert, uint64, error) {
		p, err := v.next.Alerts(ctx, q)
		page.Scopes = append(page.Scopes, access.Filter(p.Scopes, func(s alert.ScopeStatus) bool { return r.Covers(s.Scope) })...)
		if p.Nodes != nil {
			maps.DeleteFunc(p.Nodes, func(id futago.FacilityID, _ alert.Priority) bool { return !r.Covers(id) })
			page.Nodes = p.Nodes
		}
		return p.Alerts, p.Next, err
	}, func(a alert.Alert) bool { return seesAlert(r, a) })
	for i := range list {
		list[i] = v.readablePart(ctx, r, list[i])
	}
	page.Alerts, page.Next = list, q.Cursor
	return page, err
}

func (v limited) Alert(ctx context.Context, id uint64) (alert.Alert, error) {
	r, err := v.Reach(ctx)
	if err != nil {
		return alert.Alert{}, err
	}
	a, err := v.next.Alert(ctx, id)
	if err == nil && !seesAlert(r, a) {
		return alert.Alert{}, r.Deny("access alert %d", id)
	}
	return v.readablePart(ctx, r, a), err
}

// readablePart removes from an alert what the role could not read at its source.
func (v limited) readablePart(ctx context.Context, r access.Reach, a alert.Alert) alert.Alert {
	a.HideParents(r.Covers)
	if a.Source != alert.FromPrometheus && !r.Grants("nodes", access.Read) { // they may be a node's variables
		a.HideLabels()
	}
	if a.Unit == "" && a.Source != alert.FromSystem {
		return a
	}
	if !r.SeesCluster() && a.Affects.Units != nil {
		a.Affects.Units = access.Filter(a.Affects.Units, r.HasUnit)
	}
	a = redact.AlertInputs(r.Role, a)
	reads := readsOutput(r, futago.JobID(a.Unit))
	if reads && r.Scopes == nil {
		return a
	}
	if a.Detail != "" && (!reads || !v.ranWithinScopes(ctx, r, &a)) {
		a.Detail = futago.Masked
	}
	a.Earlier = slices.Clone(a.Earlier) // they do not say where they ran
	for i := range a.Earlier {
		a.Earlier[i].Detail = ""
	}
	return a
}

// readsOutput reports whether a role may read a unit's last lines, which can come from any of its nodes
// and from any unit that it starts.
func readsOutput(r access.Reach, unit futago.JobID) bool {
	if !r.Grants("jobs", access.Read) || !r.Grants("runs", access.Read) {
		return false
	}
	unlimited := r.Units == nil && r.Scopes == nil
	return unlimited || forReading(r).CheckStored(unit) == nil
}

// ranWithinScopes reports whether the session of a job alert ran only on the role's nodes. Its unit may have moved since.
func (v limited) ranWithinScopes(ctx context.Context, r access.Reach, a *alert.Alert) bool {
	if a.Session == "" || r.CheckTargets(a.Affects.Nodes...) != nil {
		return false
	}
	unit, err := v.jobs.All.SessionUnit(ctx, a.Session)
	return err == nil && forReading(r).CheckUnit(unit) == nil
}

// forReading drops run_as, which limits no reading.
func forReading(r access.Reach) access.Reach {
	r.Role = &access.Role{Units: r.Units, Scopes: r.Scopes}
	return r
}

func (v limited) OperateAlerts(ctx context.Context, a service.Actor, op alert.Operation) (changed int, _ error) {
	if err := op.Validate(); err != nil {
		return 0, err
	}
	for _, id := range op.IDs {
		if _, err := v.Alert(ctx, id); err != nil {
			return 0, err
		}
	}
	return v.next.OperateAlerts(ctx, a, op)
}

func (v limited) NoteEvents(ctx context.Context, a service.Actor, op eventnote.Operation) error {
	if err := op.Validate(); err != nil {
		return err
	}
	for _, id := range op.IDs {
		if _, err := v.VisibleEvent(ctx, id); err != nil {
			return err
		}
	}
	return v.next.NoteEvents(ctx, a, op)
}

func (v limited) TestRules(ctx context.Context, d eventrule.Draft) (eventrule.Report, error) {
	if !v.Reads("events") { // findings quote events
		return eventrule.Report{}, v.Role.Deny("read events")
	}
	return v.next.TestRules(ctx, d)
}

// DiscardCounts has only the rules that the role may read.
func (v limited) DiscardCounts(ctx context.Context) ([]eventrule.DiscardCount, error) {
	all, err := v.next.DiscardCounts(ctx)
	return access.Filter(all, func(c eventrule.DiscardCount) bool {
		_, err := v.Object(ctx, eventrule.Rules, c.Rule)
		return err == nil
	}), err
}

func (v limited) LargestSenders(ctx context.Context, q volume.Query) (volume.LargestSenders, error) {
	r, err := v.Reach(ctx)
	if err != nil {
		return volume.LargestSenders{}, err
	}
	if !v.Reads("events") {
		return volume.LargestSenders{}, v.Role.Deny("read events")
	}
	if !r.SeesCluster() {
		q.Visible = r.Covers
	}
	return v.next.LargestSenders(ctx, q)
}

// EventNotes needs no limit, because the caller has read the events within its own.
func (v limited) EventNotes(ctx context.Context, events []futago.Event) ([]eventnote.View, error) {
	return v.next.EventNotes(ctx, events)
}

// TestChannel starts the unit of a job channel. A role that writes channels can start any unit through them.
func (v limited) TestChannel(ctx context.Context, a service.Actor, name string, draft json.RawMessage) error {
	if v.Role.Grants("channels", access.Write) {
		return v.next.TestChannel(ctx, a, name, draft)
	}
	stored, err := v.Object(ctx, notify.Channels, name)
	if err != nil {
		return err
	}
	var c notify.Channel
	if err := json.Unmarshal(stored.Value, &c); err != nil {
		return err
	}
	if c.Job != nil {
		if err := v.jobs.MayStart(ctx, c.Job.Unit); err != nil {
			return fmt.Errorf("this would start a job: %w", err)
		}
	}
	return v.next.TestChannel(ctx, a, name, draft)
}

// UploadMIBs needs no limit, because MIBs are granted whole or not at all.
func (v limited) UploadMIBs(ctx context.Context, a service.Actor, files []mib.File, dryRun bool) ([]mib.Report, error) {
	return v.next.UploadMIBs(ctx, a, files, dryRun)
}

func (v limited) AcknowledgeByLink(context.Context, service.Actor, uint64, string) error {
	return v.Closed("AcknowledgeByLink")
}

func (v limited) Delivered(context.Context, []string) (map[string]bool, error) {
	return nil, v.Closed("Delivered")
}

func (v limited) ChannelStatus(context.Context) ([]alert.ChannelStatus, error) {
	return nil, v.Closed("ChannelStatus")
}

func (v limited) ListEventNotes(context.Context, record.Range) ([]eventnote.Note, error) {
	return nil, v.Closed("ListEventNotes")
}
