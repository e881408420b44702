// Package agentapi has the routes of agent packages, enrolment tokens and WinRM.
package agentapi

import (
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/site/service"
)

type routes = rest.Routes[service.Agents]

// Register adds the operations.
func Register(router rest.Router) {
	r := rest.For(router, func(c rest.Caller) service.Agents { return c.Agents })
	winrmRoutes(r)
	fleetRoutes(r)
}
