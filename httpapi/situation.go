package httpapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/readonly"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/site/situation"
)

// situationSource returns what the situations of a caller are read from.
func (a *API) situationSource(ctx context.Context, c caller) situation.Source {
	site := a.o.Services
	s := situation.Source{Now: a.o.Now, Whole: c.custom == nil, Nodes: site.Nodes.Repository, Calendars: site.Calendars.Calendars, Hosts: site.Groups.GroupHosts}
	s.OwnNodes = func(context.Context) (*node.Index, error) { return node.New(nil, nil), nil }
	if b := a.readerOf(c, "nodes").Nodes; b != nil {
		s.OwnNodes = b.Repository
	}
	if b := a.readerOf(c, "groups").Groups; b != nil {
		s.OwnHosts = b.GroupHosts
	}
	s.Silences = allOf(site.Objects, alert.Silences)
	s.OwnSilences = allOf(a.readerOf(c, "silences").Objects, alert.Silences)
	if own := a.readerOf(c, "monitors"); own.Monitors != nil {
		s.Monitors, s.Results = allOf(own.Objects, monitoring.Monitors), own.Monitors.MonitorStatus
	}
	if b := a.readerOf(c, "alerts").Alerts; b != nil {
		s.Alerts = b.Alerts
		if c.custom == nil || !c.custom.needing(rest.Reads("alerts").Permission).Role.Limited() {
			s.Delivered = site.Alerts.Delivered
		}
	}
	s.Channels = allOf(a.readerOf(c, "channels").Objects, notify.Channels)
	if a.readerOf(c, "routes").Objects != nil {
		s.Routes = allOf(site.Objects, alert.Routes) // another team's route uses a channel too
	}
	if b := a.readerOf(c, "triggers").Jobs; b != nil {
		s.Triggers = b.Triggers
	}
	if b := a.readerOf(c, "jobs").Jobs; b != nil {
		s.Units, s.Unit, s.Sessions, s.Session = b.JobUnits, b.JobUnit, b.Sessions, b.Session
	}
	if b := a.readerOf(c, "runs").Runs; b != nil {
		s.Run = b.Run
	}
	b := a.o.Services.Accounts
	s.Audit = b.AuditTrail
	s.Shown = func(change access.Change) (access.Change, bool) { return shownChange(ctx, c, change) }
	return s
}

// allOf returns what reads the objects of a kind, or nil without a service.
func allOf[T any](from service.Objects, k *resource.Declaration[T]) func(context.Context, record.Range) ([]T, error) {
	if from == nil {
		return nil
	}
	return func(ctx context.Context, within record.Range) ([]T, error) {
		return service.Within(ctx, from, k, within)
	}
}

// displayViewKey has the [roleView] through which a display reads.
type displayViewKey struct{}

func (a *API) situationsForPage(ctx context.Context) situation.Source {
	if view, ofDisplay := ctx.Value(displayViewKey{}).(*roleView); ofDisplay {
		return a.situationSource(ctx, caller{custom: view})
	}
	v, _ := ctx.Value(visitorKey{}).(visitor)
	return a.situationSource(ctx, v.caller)
}

// situationField is a further field of an object, and the query parameter that asks for it.
// No other reply has it, because released clients copy all the fields of an object into exports and
// compare them with files, and because an ETag stands for the whole reply.
const situationField = readonly.FieldSituation

// describeSituations adds the field to the schemas of the objects that can have it.
func describeSituations(registry huma.Registry) {
	schemaOf := func(t reflect.Type) *huma.Schema { return registry.SchemaFromRef(registry.Schema(t, true, "").Ref) }
	field := registry.Schema(reflect.TypeFor[situation.Situation](), true, "")
	for _, t := range []reflect.Type{reflect.TypeFor[situation.Situation](), reflect.TypeFor[situation.Condition]()} {
		schemaOf(t).AdditionalProperties = nil // replies may grow
	}
	field.ReadOnly = true
	field.Description = "Only in the reply to a GET with situation=true. A request that has it is read without it."
	for _, k := range kinds.All {
		if !slices.Contains(situation.Kinds, situation.Kind(k.Describe().Plural)) {
			continue
		}
		c := collectionFor(k)
		for _, reply := range []reflect.Type{c.get.object, cmp.Or(c.list.item, c.get.object)} {
			schemaOf(reply).Properties[situationField] = field
		}
	}
}

// situationOption returns that parameter, or nil if the kind's objects have no situation.
func (r kindRoutes) situationOption() *huma.Param {
	if !slices.Contains(situation.Kinds, situation.Kind(r.Plural)) {
		return nil
	}
	return &huma.Param{
		Name: situationField, Schema: &huma.Schema{Type: huma.TypeBoolean},
		Description: "Add the read-only field situation: the state, and the conditions silenced, paused, unmanaged, maintenance, waiting and failing.",
	}
}

// addSituations gives each object its situation, if the request asks for that.
func (r kindRoutes) addSituations(ctx context.Context, objects []shown) error {
	if !flagOf(ctx, situationField) {
		return nil
	}
	names := make([]string, len(objects))
	for i := range objects {
		names[i] = objects[i].name
	}
	found, err := situation.Describe(ctx, r.a.situationSource(ctx, callerOf(ctx)), situation.Kind(r.Plural), names)
	for i := 0; err == nil && i < len(objects); i++ {
		var doc []byte
		if doc, err = json.Marshal(objects[i].value); err == nil {
			objects[i].value, err = withSituation(doc, found[i])
		}
	}
	return err
}

// withSituation appends the field to an object, which has at least its name.
func withSituation(object []byte, s situation.Situation) (json.RawMessage, error) {
	field, err := json.Marshal(s)
	return fmt.Appendf(nil, "%s,%q:%s}", bytes.TrimSuffix(object, []byte("}")), situationField, field), err
}
