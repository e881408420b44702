package httpapi

import (
	"context"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

const silenceRemovalsPath = "/api/v1/silences/removals"

func (a *API) silenceRemovalOperation(api huma.API) {
	type input struct {
		WithCalendar bool     `query:"with_calendar" doc:"Also remove each silence's calendar, if that has the same name and nothing else uses it."`
		Body         []string `minItems:"1" maxItems:"1000" nullable:"false"`
	}
	op := huma.Operation{
		OperationID: "remove-silences", Method: http.MethodPost, Path: silenceRemovalsPath, Tags: []string{"alerts"}, Summary: "Remove several silences",
		Description: "Removes all of them or none. A name that does not exist is skipped.",
	}
	change(a, api, op, declared(alert.Silences).writers, func(ctx context.Context, who service.Actor, in *input) (*nothing, error) {
		return nil, removeSilences(ctx, write{API: a, to: a.services(ctx), who: who}, slices.Compact(slices.Sorted(slices.Values(in.Body))), in.WithCalendar)
	})
}

func removeSilences(ctx context.Context, w write, names []string, withCalendars bool) error {
	return w.amendVerified(ctx, w.revisionOfAll(alert.Silences, names), func(ctx context.Context) error {
		var found, calendars []resource.Target
		for _, name := range names {
			stored, err := w.to.Objects.GetObject(ctx, alert.Silences, name) // a limited role reads only those that it may remove
			if err == nil {
				found = append(found, resource.Target{Class: alert.Silences.Class, Name: name})
			} else if futago.CodeOf(err) != futago.CodeNotFound {
				return err
			}
			if withCalendars && calendarOf(stored.Value) == name {
				calendars = append(calendars, resource.Target{Class: kinds.Calendars.Class, Name: name})
			}
		}
		var c resource.Change
		request := w.who.Request
		request.RemovedToo = nil // of an earlier attempt
		if len(found) > 0 {
			c.Remove, request.RemovedToo = found[0].Name, slices.Concat(found[1:], calendars)
		}
		_, err := w.apply(ctx, alert.Silences, c)
		return err
	})
}
