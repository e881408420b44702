// Package clusterapi has the routes of fencing, safeguards, the secret key and purges. Custom roles have none of them.
package clusterapi

import (
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/site/service"
)

type routes = rest.Routes[service.Cluster]

// Register adds the operations.
func Register(router rest.Router) {
	r := rest.For(router, func(c rest.Caller) service.Cluster { return c.Cluster })
	purgeRoutes(r)
	fenceRoutes(r)
	safeguardRoutes(r)
	secretKeyRoutes(r)
}
