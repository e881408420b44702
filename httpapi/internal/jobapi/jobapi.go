// Package jobapi has the routes of added jobs, business days, planned runs and unfinished work.
package jobapi

import (
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/site/service"
)

type routes = rest.Routes[service.Jobs]

// Register adds the operations.
func Register(router rest.Router) {
	r := rest.For(router, func(c rest.Caller) service.Jobs { return c.Jobs })
	workRoutes(r)
	batchRoutes(r)
	pauseRoutes(r)
	additionRoute(router)
}

var tags = []string{"jobs"}
