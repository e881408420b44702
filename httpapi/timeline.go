package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/timeline"
)

func (a *API) timelineOperation(api huma.API) {
	type input struct {
		Consistent
		timeline.Query
	}
	op := huma.Operation{
		OperationID: "get-timeline", Path: timeline.Path, Tags: []string{tagOf(alert.Silences.Info)}, Summary: "List what happened in a period",
		Description: "Alerts, notes, silences, changes, jobs, failovers and log lines, newest first, each within the caller's role.",
	}
	errorsOf(&op, http.StatusNotFound)
	read(a, api, op, futago.RoleViewer, func(ctx context.Context, in *input) (*body[timeline.Page], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		page, err := a.timeline(ctx, callerOf(ctx), in.Query, time.UTC)
		return &body[timeline.Page]{page}, err
	})
}

// notedBackend lists the notes of all events, whatever the caller's role.
type notedBackend interface {
	ListEventNotes(ctx context.Context, within record.Range) ([]eventnote.Note, error)
}

// readerOf returns the backend through which a caller reads a kind, or nil if it may not.
func (a *API) readerOf(c caller, kind string) Backend {
	if c.custom == nil {
		return a.o.Backend
	}
	v := c.custom.needing(permission{kind, access.Read})
	if !v.reads(kind) {
		return nil
	}
	return v
}

// timeline reads a page for a caller, whose times are in a zone.
func (a *API) timeline(ctx context.Context, c caller, q timeline.Query, zone *time.Location) (timeline.Page, error) {
	nodes, err := a.o.Backend.Repository(ctx)
	if err != nil {
		return timeline.Page{}, err
	}
	s := timeline.Source{Nodes: nodes, Reader: c.name, Now: a.o.Now().In(zone)}
	if b, ok := a.readerOf(c, "alerts").(alertBackend); ok {
		s.Alerts, s.Alert = b.Alerts, b.Alert
	}
	if b, ok := a.readerOf(c, "silences").(objectBackend); ok {
		s.Silences = func(ctx context.Context) ([]alert.Silence, error) { return listSilences(ctx, b) }
	}
	if b, ok := a.o.Backend.(auditBackend); ok {
		s.Audit = b.AuditTrail
		s.Shown = func(change access.Change) (access.Change, bool) { return shownChange(ctx, c, change) }
	}
	if b := a.readerOf(c, "jobs"); b != nil {
		s.Sessions = b.Sessions
	}
	if b := a.readerOf(c, "runs"); b != nil {
		s.Runs = b.Runs
	}
	if b := a.readerOf(c, "status"); b != nil {
		s.Switches = b.Switches
	}
	if b := a.readerOf(c, "events"); b != nil {
		s.Events, s.Event = b.Events, b.Event
		notes, ok := a.o.Backend.(notedBackend)
		if ok {
			s.Notes = notes.ListEventNotes
		}
	}
	return timeline.Read(ctx, s, q)
}

func listSilences(ctx context.Context, b objectBackend) ([]alert.Silence, error) {
	objects, err := b.ListObjects(ctx, alert.Silences, record.Range{})
	list := make([]alert.Silence, len(objects))
	for i := range objects {
		err = cmp.Or(err, json.Unmarshal(objects[i].Value, &list[i]))
	}
	return list, err
}

// shownChange returns a change as a caller may see it: an operator or a custom role, as far as it
// may read the object. Only admins see accounts and settings, and viewers only silences.
func shownChange(ctx context.Context, c caller, change access.Change) (access.Change, bool) {
	k, name := timeline.KindOf(change)
	adminsOnly := k == nil || k == kinds.Users || k == kinds.Tokens || k.Describe().Only != ""
	switch {
	case c.custom == nil:
		return change, c.role == futago.RoleAdmin || c.role == futago.RoleOperator && !adminsOnly || k == alert.Silences
	case adminsOnly:
		return change, false
	}
	kind := k.Describe().Plural
	if k == kinds.Scopes {
		kind = "nodes"
	}
	v := c.custom.needing(permission{kind, access.Read})
	r, err := v.reach(ctx)
	switch {
	case err != nil || !v.reads(kind):
		return change, false
	case !v.role.Limited():
		return change, true
	case k == kinds.Nodes: // a node lists all its scopes, so the diff is left out
		return access.Change{Object: change.Object, Truncated: true}, r.Covers(futago.FacilityID(name))
	case k == kinds.JobUnits:
		return change, r.HasUnit(futago.JobID(name))
	case k != monitoring.Monitors && k != alert.Silences || change.Truncated:
		return change, false
	}
	for _, side := range []*json.RawMessage{&change.Before, &change.After} {
		if *side == nil {
			continue
		}
		o := resource.Object{Value: *side}
		own, err := withOwnOverrides(r, k, o)
		*side = nil // for this role, it was added or removed
		if err == nil && seesObject(r, k, o) {
			*side = own.Value
		}
	}
	return change, timeline.Diff(change) != nil
}
