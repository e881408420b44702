package httpapi

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/trap/community"
)

func (v *roleView) Events(ctx context.Context, q futago.EventQuery) (futago.EventPage, error) {
	none := futago.EventPage{Complete: true}
	r, err := v.reach(ctx)
	if err != nil || !v.reads("events") {
		return none, err
	}
	if !r.SeesCluster() {
		q.Facilities = r.Narrow(q.Facilities)
		if len(q.Facilities) == 0 {
			return none, nil
		}
	}
	page, err := v.fullBackend.Events(ctx, q)
	page.Events = community.Events(futago.RoleViewer, page.Events)
	return page, err
}

func (v *roleView) Event(ctx context.Context, id uint64) (futago.Event, error) {
	r, err := v.reach(ctx)
	if err != nil {
		return futago.Event{}, err
	}
	e, err := v.fullBackend.Event(ctx, id)
	if err == nil && (!v.reads("events") || !r.SeesCluster() && !slices.ContainsFunc(e.Facilities, r.Covers)) {
		return futago.Event{}, r.Deny("access event %d", id)
	}
	return community.Event(futago.RoleViewer, e), err
}

func (v *roleView) NoteEvents(ctx context.Context, a Actor, op eventnote.Operation) error {
	if err := op.Validate(); err != nil {
		return err
	}
	for _, id := range op.IDs {
		if _, err := v.Event(ctx, id); err != nil {
			return err
		}
	}
	return v.fullBackend.NoteEvents(ctx, a, op)
}

func seesAlert(r access.Reach, a alert.Alert) bool {
	id := futago.FacilityID(a.Node)
	if _, registered := r.Index.Node(id); !registered {
		id = futago.ScopeUnregistered
	}
	return r.SeesCluster() || a.Node != "" && r.Covers(id)
}

func (v *roleView) Alerts(ctx context.Context, q alert.Query) (page alert.Page, err error) {
	r, err := v.reach(ctx)
	if err != nil || !v.reads("alerts") {
		return page, err
	}
	list, err := fillPage(&q.Cursor, func() ([]alert.Alert, uint64, error) {
		p, err := v.fullBackend.Alerts(ctx, q)
		page.Scopes = append(page.Scopes, access.Filter(p.Scopes, func(s alert.ScopeStatus) bool { return r.Covers(s.Scope) })...)
		if p.Nodes != nil {
			maps.DeleteFunc(p.Nodes, func(id futago.FacilityID, _ alert.Priority) bool { return !r.Covers(id) })
			page.Nodes = p.Nodes
		}
		return p.Alerts, p.Next, err
	}, func(a alert.Alert) bool { return seesAlert(r, a) })
	for i := range list {
		list[i].HideParents(r.Covers)
		list[i] = v.withoutOutput(list[i])
	}
	page.Alerts, page.Next = list, q.Cursor
	return page, err
}

func (v *roleView) Alert(ctx context.Context, id uint64) (alert.Alert, error) {
	r, err := v.reach(ctx)
	if err != nil {
		return alert.Alert{}, err
	}
	a, err := v.fullBackend.Alert(ctx, id)
	if err == nil && !seesAlert(r, a) {
		return alert.Alert{}, r.Deny("access alert %d", id)
	}
	a.HideParents(r.Covers)
	return v.withoutOutput(a), err
}

// withoutOutput removes a job's last lines, unless the role could read them in its session, and
// the labels that may be a node's variables, unless it reads nodes.
func (v *roleView) withoutOutput(a alert.Alert) alert.Alert {
	if a.Source != alert.FromPrometheus && !v.reads("nodes") {
		a.Labels = nil
	}
	if a.Unit == "" && a.Source != alert.FromSystem || v.reads("jobs") && v.reads("runs") && v.role.HasUnit(futago.JobID(a.Unit)) && len(v.role.Scopes) == 0 {
		return a
	}
	a.Detail, a.Earlier = "", slices.Clone(a.Earlier)
	for i := range a.Earlier {
		a.Earlier[i].Detail = ""
	}
	return a
}

func (v *roleView) OperateAlerts(ctx context.Context, a Actor, op alert.Operation) error {
	if err := op.Validate(); err != nil {
		return err
	}
	for _, id := range op.IDs {
		if _, err := v.Alert(ctx, id); err != nil {
			return err
		}
	}
	return v.fullBackend.OperateAlerts(ctx, a, op)
}

func (v *roleView) MonitorStatus(ctx context.Context, q monitoring.Query) (monitoring.Page, error) {
	r, err := v.reach(ctx)
	if err != nil {
		return monitoring.Page{}, err
	}
	if q.Summary {
		p, err := v.fullBackend.MonitorStatus(ctx, q)
		p.Summary.Nodes = slices.DeleteFunc(p.Summary.Nodes, func(n monitoring.NodeSummary) bool { return !r.Covers(n.Node) })
		return p, err
	}
	list, err := fillPage(&q.After, func() ([]monitoring.Status, string, error) {
		p, err := v.fullBackend.MonitorStatus(ctx, q)
		return p.Statuses, p.Next, err
	}, func(s monitoring.Status) bool { return r.Covers(s.Node) })
	return monitoring.Page{Statuses: list, Next: q.After}, err
}

// seesObject hides the monitors that check none of the role's nodes, and the silences of others.
func seesObject(r access.Reach, k resource.Kind, o resource.Object) bool {
	if k == alert.Silences {
		return ownsSilence(r, o.Value)
	}
	var m struct{ On futago.FacilityID }
	return k != monitoring.Monitors || json.Unmarshal(o.Value, &m) == nil && r.Touches(m.On)
}

// withOwnOverrides leaves out a monitor's overrides that apply to none of the role's nodes.
// A role with scopes cannot write monitors, so it never stores the shortened object.
func withOwnOverrides(r access.Reach, k resource.Kind, o resource.Object) (resource.Object, error) {
	if k != monitoring.Monitors || r.Scopes == nil {
		return o, nil
	}
	var m monitoring.Monitor
	if err := json.Unmarshal(o.Value, &m); err != nil {
		return resource.Object{}, err
	}
	own := access.Filter(m.Overrides, func(x monitoring.Override) bool { return x.On == "" || r.Touches(x.On) })
	if len(own) == len(m.Overrides) {
		return o, nil
	}
	var err error
	m.Overrides = own
	o.Value, err = json.Marshal(m)
	return o, err
}

// ListObjects ignores the limit; the caller cuts the page.
func (v *roleView) ListObjects(ctx context.Context, k resource.Kind, within record.Range) ([]resource.Object, error) {
	r, err := v.reach(ctx)
	if err != nil {
		return nil, err
	}
	all, err := v.fullBackend.ListObjects(ctx, k, record.Range{After: within.After})
	list := access.Filter(all, func(o resource.Object) bool { return seesObject(r, k, o) })
	for i := 0; i < len(list) && err == nil; i++ {
		list[i], err = withOwnOverrides(r, k, list[i])
	}
	return list, err
}

func (v *roleView) GetObject(ctx context.Context, k resource.Kind, name string) (resource.Object, error) {
	r, err := v.reach(ctx)
	if err != nil {
		return resource.Object{}, err
	}
	o, err := v.fullBackend.GetObject(ctx, k, name)
	if err != nil {
		return o, err
	}
	if !seesObject(r, k, o) {
		return resource.Object{}, r.Deny("access %s %q", k.Describe().Name, name)
	}
	return withOwnOverrides(r, k, o)
}
