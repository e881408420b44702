package alertapi

import (
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/subject"
	"github.com/futago/futago/internal/trap/mib"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next subject.Alerts // not embedded: a new method must state its limits to compile
}

// Limited returns the service within the limits of a custom role.
func Limited(next subject.Alerts, limits rest.Limits) subject.Alerts { return limited{limits, next} }

func seesAlert(r access.Reach, a alert.Alert) bool {
	id := futago.FacilityID(a.Node)
	if _, registered := r.Index.Node(id); !registered {
		id = futago.ScopeUnregistered
	}
	return r.SeesCluster() || a.Node != "" && r.Covers(id)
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
		list[i].HideParents(r.Covers)
		list[i] = v.withoutOutput(list[i])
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
	a.HideParents(r.Covers)
	return v.withoutOutput(a), err
}

// withoutOutput removes a job's last lines, unless the role could read them in its session, and
// the labels that may be a node's variables, unless it reads nodes.
func (v limited) withoutOutput(a alert.Alert) alert.Alert {
	if a.Source != alert.FromPrometheus && !v.Reads("nodes") {
		a.HideLabels()
	}
	if a.Unit == "" && a.Source != alert.FromSystem || v.Reads("jobs") && v.Reads("runs") && v.Role.HasUnit(futago.JobID(a.Unit)) && len(v.Role.Scopes) == 0 {
		return a
	}
	a.Detail, a.Earlier = "", slices.Clone(a.Earlier)
	for i := range a.Earlier {
		a.Earlier[i].Detail = ""
	}
	return a
}

func (v limited) OperateAlerts(ctx context.Context, a subject.Actor, op alert.Operation) error {
	if err := op.Validate(); err != nil {
		return err
	}
	for _, id := range op.IDs {
		if _, err := v.Alert(ctx, id); err != nil {
			return err
		}
	}
	return v.next.OperateAlerts(ctx, a, op)
}

func (v limited) NoteEvents(ctx context.Context, a subject.Actor, op eventnote.Operation) error {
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

// EventNotes needs no limit, because the caller has read the events within its own.
func (v limited) EventNotes(ctx context.Context, events []futago.Event) ([]eventnote.View, error) {
	return v.next.EventNotes(ctx, events)
}

// Channels and MIBs are granted whole or not at all.

func (v limited) TestChannel(ctx context.Context, name string, draft json.RawMessage) error {
	return v.next.TestChannel(ctx, name, draft)
}

func (v limited) UploadMIBs(ctx context.Context, a subject.Actor, files []mib.File, dryRun bool) ([]mib.Report, error) {
	return v.next.UploadMIBs(ctx, a, files, dryRun)
}

func (v limited) AcknowledgeByLink(context.Context, subject.Actor, uint64, string) error {
	return v.Closed("AcknowledgeByLink")
}

func (v limited) ListEventNotes(context.Context, record.Range) ([]eventnote.Note, error) {
	return nil, v.Closed("ListEventNotes")
}
