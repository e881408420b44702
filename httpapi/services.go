package httpapi

import (
	"context"

	"github.com/futago/futago/httpapi/internal/accessapi"
	"github.com/futago/futago/httpapi/internal/agentapi"
	"github.com/futago/futago/httpapi/internal/alertapi"
	"github.com/futago/futago/httpapi/internal/calendarapi"
	"github.com/futago/futago/httpapi/internal/clusterapi"
	"github.com/futago/futago/httpapi/internal/eventapi"
	"github.com/futago/futago/httpapi/internal/groupapi"
	"github.com/futago/futago/httpapi/internal/jobapi"
	"github.com/futago/futago/httpapi/internal/monitorapi"
	"github.com/futago/futago/httpapi/internal/nodeapi"
	"github.com/futago/futago/httpapi/internal/objectapi"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/httpapi/internal/runapi"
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

// limitServices returns the services of a custom role.
func limitServices(all service.Services, limits rest.Limits, jobs jobapi.Rights) service.Services {
	return service.Services{
		Accounts:  accessapi.Limited(all.Accounts, limits),
		Agents:    agentapi.Limited(all.Agents, limits),
		Alerts:    alertapi.Limited(all.Alerts, limits, jobs),
		Calendars: calendarapi.Limited(all.Calendars, limits),
		Cluster:   clusterapi.Limited(all.Cluster, limits),
		Events:    eventapi.Limited(all.Events, limits),
		Groups:    groupapi.Limited(all.Groups, limits),
		Jobs:      jobapi.Limited(all.Jobs, limits, jobs),
		Monitors:  monitorapi.Limited(all.Monitors, limits),
		Nodes:     nodeapi.Limited(all.Nodes, limits),
		Objects:   objectapi.Limited(all.Objects, limits, jobs),
		Runs:      runapi.Limited(all.Runs, limits, all.Jobs),
	}
}

// servicesOf returns the services within the limits of a custom role, or without limits for nil.
func (a *API) servicesOf(role *roleView) service.Services {
	if role == nil {
		return a.o.Services
	}
	return role.services
}

// services returns the services within the limits of the caller's role.
func (a *API) services(ctx context.Context) service.Services {
	return a.servicesOf(callerOf(ctx).custom)
}
