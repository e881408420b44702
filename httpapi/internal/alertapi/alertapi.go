// Package alertapi has the routes of alerts, channel tests, event rules and notes on events.
package alertapi

import (
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/site/service"
)

type routes = rest.Routes[service.Alerts]

// Register adds the operations.
func Register(router rest.Router) {
	r := rest.For(router, func(c rest.Caller) service.Alerts { return c.Alerts })
	noteRoutes(r)
	ruleRoutes(r)
	alertRoutes(r)
	amRoutes(r)
	channelTestRoutes(r)
}
