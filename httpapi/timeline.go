package httpapi

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/objectapi"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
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
	read(a, api, op, rest.Anyone, func(ctx context.Context, in *input) (*body[timeline.Page], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		page, err := a.timeline(ctx, callerOf(ctx), in.Query, time.UTC)
		return &body[timeline.Page]{page}, err
	})
}

// readerOf returns the view through which a caller reads a kind. It is empty if the caller may not.
func (a *API) readerOf(c caller, kind string) service.Services {
	if c.custom == nil {
		return a.o.Services
	}
	v := c.custom.needing(rest.Reads(kind).Permission)
	if !v.Reads(kind) {
		return service.Services{}
	}
	return a.servicesOf(v)
}

// timeline reads a page for a caller, whose times are in a zone.
func (a *API) timeline(ctx context.Context, c caller, q timeline.Query, zone *time.Location) (timeline.Page, error) {
	nodes, err := a.o.Services.Nodes.Repository(ctx)
	if err != nil {
		return timeline.Page{}, err
	}
	s := timeline.Source{Nodes: nodes, Reader: c.name, Now: a.o.Now().In(zone)}
	s.Horizons, err = a.servicesOf(c.custom).Objects.Horizons(ctx)
	if err != nil {
		return timeline.Page{}, err
	}
	if b := a.readerOf(c, "alerts").Alerts; b != nil {
		s.Alerts, s.Alert = b.Alerts, b.Alert
	}
	s.Silences = allOf(a.readerOf(c, "silences").Objects, alert.Silences)
	s.Units = a.o.Services.Jobs.JobUnits
	b := a.o.Services.Accounts
	s.Audit = b.AuditTrail
	s.Shown = func(change access.Change) (access.Change, bool) { return shownChange(ctx, c, change) }
	if b := a.readerOf(c, "jobs").Jobs; b != nil {
		s.Sessions = b.Sessions
	}
	if b := a.readerOf(c, "runs").Runs; b != nil {
		s.Runs = b.Runs
	}
	if b := a.readerOf(c, "status").Cluster; b != nil {
		s.Switches = b.Switches
	}
	if b := a.readerOf(c, "events").Events; b != nil {
		s.Events, s.Event = b.Events, b.Event
		notes := a.o.Services.Alerts // the timeline shows a note only with its event
		if notes != nil {
			s.Notes = notes.ListEventNotes
		}
	}
	return timeline.Read(ctx, s, q)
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
	v := c.custom.needing(rest.Reads(kind).Permission)
	r, err := v.Reach(ctx)
	switch {
	case err != nil || !v.Reads(kind):
		return change, false
	case !v.Role.Limited():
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
		own, err := objectapi.WithOwnOverrides(r, k, o)
		*side = nil // for this role, it was added or removed
		if err == nil && objectapi.Sees(r, k, o) {
			*side = own.Value
		}
	}
	return change, timeline.Diff(change) != nil
}
