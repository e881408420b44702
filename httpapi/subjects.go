package httpapi

import (
	"context"

	"github.com/futago/futago/httpapi/internal/agentapi"
	"github.com/futago/futago/httpapi/internal/alertapi"
	"github.com/futago/futago/httpapi/internal/clusterapi"
	"github.com/futago/futago/httpapi/internal/groupapi"
	"github.com/futago/futago/httpapi/internal/jobapi"
	"github.com/futago/futago/httpapi/internal/monitorapi"
	"github.com/futago/futago/httpapi/internal/objectapi"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/site/service"
)

// registerSubjects adds the operations of each subject's service.
func registerSubjects(r rest.Router) {
	objectapi.Register(r)
	alertapi.Register(r)
	monitorapi.Register(r)
	jobapi.Register(r)
	groupapi.Register(r)
	agentapi.Register(r)
	clusterapi.Register(r)
	ssoSessionRoutes(r)
}

// limitServices returns the services of a custom role. A subject without limits of its own is nil.
func limitServices(all service.Services, limits rest.Limits, jobs jobapi.Rights) service.Services {
	return service.Services{
		Objects:  objectapi.Limited(all.Objects, limits, jobs),
		Alerts:   alertapi.Limited(all.Alerts, limits, jobs),
		Monitors: monitorapi.Limited(all.Monitors, limits),
		Jobs:     jobapi.Limited(all.Jobs, limits),
		Groups:   groupapi.Limited(all.Groups, limits),
		Agents:   agentapi.Limited(all.Agents, limits),
	}
}

// view is the Backend and the services within the limits of one caller.
type view struct {
	Backend
	services service.Services
}

func (a *API) viewFor(role *roleView) view {
	if role == nil {
		return view{a.o.Backend, a.o.Services}
	}
	return view{role, role.services}
}

func (a *API) view(ctx context.Context) view { return a.viewFor(callerOf(ctx).custom) }

// backend returns the Backend within the limits of the caller's role.
func (a *API) backend(ctx context.Context) Backend { return a.view(ctx).Backend }

// objects returns the declared kinds. Another program's Backend has only calendars.
func (v view) objects() service.Objects {
	if v.services.Objects == nil {
		calendars, _ := v.Backend.(calendarStore)
		return calendarBackend{calendars}
	}
	return v.services.Objects
}
