// Package monitorapi has the routes of monitors, metrics, reports, templates and discovery.
package monitorapi

import (
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/site/service"
)

type routes = rest.Routes[service.Monitors]

// Register adds the operations.
func Register(router rest.Router) {
	r := rest.For(router, func(c rest.Caller) service.Monitors { return c.Monitors })
	monitorRoutes(r)
	reportRoutes(r)
	seriesRoutes(r)
	deviceRoutes(r)
	templateRoutes(r)
	offerRoutes(r)
	scanRoutes(r)
}
