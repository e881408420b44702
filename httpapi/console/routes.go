package console

import (
	"net/http"
	"sync"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// route is a page, a part of one or a form, with the permission that a custom role needs for it.
type route struct {
	method, pattern string
	permission      rest.Permission
	serve           handler
}

// pages lists everything that needs a sign-in. Each built-in role reaches the handler.
func (c *console) pages() []route {
	var builtInRoles rest.Permission
	anyRole := rest.Anyone.Permission
	reads := func(kind string) rest.Permission { return rest.Reads(kind).Permission }
	operates := func(kind string) rest.Permission { return rest.Operates(kind).Permission }
	writes := func(kind string) rest.Permission { return rest.Writes(kind).Permission }
	withControls := func(p rest.Permission, kind string) rest.Permission {
		p.Controls = kind
		return p
	}
	return []route{
		{http.MethodGet, "/", withControls(anyRole, "alerts"), c.home},
		{http.MethodGet, "/add", anyRole, c.addPage},
		{http.MethodGet, "/add/{flow}", anyRole, c.addPage},
		{http.MethodGet, "/agents", reads("agents"), c.agentsPage},
		{http.MethodGet, "/alerts", reads("alerts"), c.alertsPage},
		{http.MethodPost, "/alerts", operates("alerts"), c.operateAlerts},
		{http.MethodGet, "/alerts/{id}", reads("alerts"), c.alertPage},
		{http.MethodGet, "/audit", builtInRoles, c.auditPage},
		{http.MethodGet, "/calendars", reads("calendars"), c.calendarsPage},
		{http.MethodGet, "/calendars/{name}", reads("calendars"), c.calendarPage},
		{http.MethodGet, "/cluster", reads("status"), c.clusterPage},
		{http.MethodPost, "/cluster", builtInRoles, c.operateCluster},
		{http.MethodGet, "/config", anyRole, c.configPage},
		{http.MethodPost, "/config/yaml", anyRole, convertYAML},
		{http.MethodGet, "/dashboards", reads("dashboards"), c.dashboardsPage},
		{http.MethodGet, "/dashboards/{name}", reads("dashboards"), c.dashboardPage},
		{http.MethodGet, "/docs", anyRole, c.manualPage},
		{http.MethodGet, "/docs/{page}", anyRole, c.manualPage},
		{http.MethodGet, "/editor", writes("jobs"), c.editorPage},
		{http.MethodPost, "/editor/preview", writes("jobs"), c.previewUnit},
		{http.MethodGet, "/events", reads("events"), c.live},
		{http.MethodPost, "/events", operates("events"), c.noteEvents},
		{http.MethodGet, "/events.csv", reads("events"), c.eventsCSV},
		{http.MethodGet, "/event-senders", reads("events"), c.sendersPage},
		{http.MethodGet, "/events/{id}", reads("events"), c.event},
		{http.MethodGet, "/explore", reads("monitors"), c.explorePage},
		{http.MethodGet, "/explore/top", reads("monitors"), c.topSeries},
		{http.MethodGet, "/groups", reads("groups"), c.groupsPage},
		{http.MethodGet, "/groups/{name}", reads("groups"), c.groupPage},
		{http.MethodPost, "/groups/{name}", operates("groups"), c.operateGroup},
		{http.MethodGet, "/guests", builtInRoles, c.guestsPage},
		{http.MethodGet, "/jobs", reads("jobs"), c.unitsPage},
		{http.MethodGet, "/jobs/{id}", reads("jobs"), c.unitPage},
		{http.MethodPost, "/jobs/{id}", operates("jobs"), c.start},
		{http.MethodGet, "/lb", reads("groups"), c.balancerPage},
		{http.MethodGet, "/live", anyRole, c.changes},
		{http.MethodGet, "/monitors", reads("monitors"), c.monitorsPage},
		{http.MethodGet, "/monitors/{name}", reads("monitors"), c.monitorPage},
		{http.MethodGet, "/nodes", reads("nodes"), c.nodesPage},
		{http.MethodGet, "/nodes/{id}", reads("nodes"), c.nodePage},
		{http.MethodGet, "/nodes/{id}/exception", reads("monitors"), c.planException},
		{http.MethodGet, "/nodes/{id}/exceptions", reads("monitors"), c.nodeExceptions},
		{http.MethodGet, "/nodes/{id}/thresholds", reads("monitors"), c.itemThresholds},
		{http.MethodGet, "/nodes/{id}/graphs", reads("monitors"), c.nodeGraphs},
		{http.MethodGet, "/part/alarm", anyRole, c.alarmPart},
		{http.MethodGet, "/part/availability", reads("monitors"), c.availabilityPart},
		{http.MethodGet, "/part/checklist", anyRole, c.checklistPart},
		{http.MethodGet, "/part/cluster", reads("status"), c.clusterLine},
		{http.MethodGet, "/part/events", reads("events"), c.eventsPart},
		{http.MethodGet, "/part/histogram", reads("events"), c.histogramPart},
		{http.MethodGet, "/part/names", anyRole, c.namesPart},
		{http.MethodGet, "/part/picked", anyRole, c.pickedPart},
		{http.MethodGet, "/part/status", anyRole, c.statusPart},
		{http.MethodPost, "/part/translate", anyRole, c.translatePart},
		{http.MethodGet, "/part/unhandled", reads("alerts"), c.unhandledPart},
		{http.MethodGet, "/profile", anyRole, c.profilePage},
		{http.MethodGet, "/reports", reads("monitors"), c.availabilityPage},
		{http.MethodGet, "/reports/jobs", reads("jobs"), c.jobReportPage},
		{http.MethodGet, "/runs/{name}", reads("runs"), c.runPage},
		{http.MethodGet, "/schedule", withControls(reads("triggers"), "jobs"), c.schedulePage},
		{http.MethodGet, "/schedule/edit", writes("triggers"), c.triggerPage},
		{http.MethodGet, "/schedule/preview", writes("triggers"), c.previewSchedule},
		{http.MethodGet, "/sessions", reads("jobs"), c.sessionsPage},
		{http.MethodGet, "/sessions/{id}", reads("jobs"), c.sessionPage},
		{http.MethodPost, "/sessions/{id}", operates("jobs"), c.operate},
		{http.MethodGet, "/sessions/{id}/failures", reads("jobs"), c.failuresPart},
		{http.MethodGet, "/sessions/{id}/jobs/{job}", reads("jobs"), c.jobPage},
		{http.MethodGet, "/silences", reads("silences"), c.silencesPage},
		{http.MethodGet, "/timeline", anyRole, c.timelinePage},
		{http.MethodGet, "/tokens", builtInRoles, c.tokensPage},
		{http.MethodGet, "/wall", reads("alerts"), c.overviewPage},
		{http.MethodGet, "/work", reads("jobs"), c.owedPage},
		{http.MethodPost, "/work/{id}", operates("jobs"), c.operateWork},
	}
}

// permissions indexes the pages by METHOD:pattern, on first use.
var permissions struct {
	once    sync.Once
	byRoute map[string]rest.Permission
}

// PermissionOf returns what a custom role needs for METHOD:pattern. An unknown route admits none.
func PermissionOf(route string) rest.Permission {
	permissions.once.Do(func() {
		permissions.byRoute = map[string]rest.Permission{"GET:/sign-in": rest.Anyone.Permission}
		for _, p := range new(console).pages() {
			permissions.byRoute[p.method+":"+p.pattern] = p.permission
		}
	})
	return permissions.byRoute[route]
}

// requireOperator refuses viewers. A custom role is an operator on the pages of kinds that it may write.
func requireOperator(who Caller) error {
	if who.Role.Allows(futago.RoleOperator) {
		return nil
	}
	return futago.Errorf(futago.CodeForbidden, "this page needs the role operator")
}

// actor admits the sender of a form that calls a service.
func (c *console) actor(r *http.Request) (service.Actor, error) {
	return c.o.Actor(r, r.PostForm.Get("key"), futago.RoleOperator)
}
