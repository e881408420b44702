package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

const withRoute = "with_route"

// offeringRoute lets the setter of a channel create its route in the same change.
func offeringRoute(plain setter) setter {
	s := plain
	s.choices = []*huma.Param{{
		Name: withRoute, Schema: &huma.Schema{Type: huma.TypeBoolean},
		Description: "Also create a route that sends it all alerts, unless a route names it. Both are stored, or neither.",
	}}
	s.write = func(ctx context.Context, w write, doc json.RawMessage) (reply shown, _ error) {
		if !flagOf(ctx, withRoute) {
			return plain.write(ctx, w, doc)
		}
		err := w.to.Objects.InTurn(ctx, w.who, func(ctx context.Context) (err error) {
			if w.who.Request.Along, err = routeFor(ctx, w.o.Services.Objects, w.name); err != nil {
				return err
			}
			reply, err = plain.write(ctx, w, doc)
			return err
		})
		return reply, err
	}
	return s
}

// routeFor returns a route for all alerts under a free name, or nothing if a route names the channel.
func routeFor(ctx context.Context, objects service.Objects, channel string) ([]resource.Objects, error) {
	routes, err := service.All(ctx, objects, alert.Routes)
	if err != nil || slices.ContainsFunc(routes, func(r alert.Route) bool { return r.Names(channel) }) {
		return nil, err
	}
	const maxStem = 60 // leaves space for a number
	route := alert.Route{Name: channel, Channels: []string{channel}}
	for n := 2; slices.ContainsFunc(routes, func(r alert.Route) bool { return r.Name == route.Name }); n++ {
		route.Name = fmt.Sprintf("%.*s-%d", maxStem, channel, n)
	}
	doc, err := json.Marshal(route)
	return []resource.Objects{{Kind: alert.Routes, Set: []json.RawMessage{doc}}}, err
}
