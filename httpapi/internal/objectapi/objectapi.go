// Package objectapi has the routes of references, and the limits of custom roles on configuration.
package objectapi

import (
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/site/service"
)

type routes = rest.Routes[service.Objects]

// Register adds the operations.
func Register(router rest.Router) {
	r := rest.For(router, func(c rest.Caller) service.Objects { return c.Objects })
	referenceRoutes(r)
}
