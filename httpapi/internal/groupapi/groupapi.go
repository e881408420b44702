// Package groupapi has the routes of the load balancer and guest probes.
package groupapi

import (
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/site/service"
)

type routes = rest.Routes[service.Groups]

// Register adds the operations.
func Register(router rest.Router) {
	r := rest.For(router, func(c rest.Caller) service.Groups { return c.Groups })
	guestRoutes(r)
	balancerRoutes(r)
}
