package httpapi

import (
	"strings"
	"sync"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/site/kinds"
)

// permission is what a custom role needs for a route. An empty kind needs nothing.
type permission struct {
	kind  string
	level access.Level
}

// permissions has the routes that custom roles can use, by operation ID or, for the
// console, by METHOD:pattern. All others are denied. A route that a limited role can be
// granted must read and write through [API.backend].
var permissions = sync.OnceValue(func() map[string]permission {
	all := map[string]permission{}
	grant := func(kind string, level access.Level, routes string) {
		for route := range strings.FieldsSeq(routes) {
			all[route] = permission{kind, level}
		}
	}
	for _, k := range kinds.Generic {
		i := k.Describe()
		grant(i.Plural, access.Read, "list-"+i.Plural+" get-"+i.Name)
		grant(i.Plural, access.Write, "set-"+i.Plural+" put-"+i.Name+" delete-"+i.Name)
	}
	grant("", access.Read, "whoami GET:/ GET:/live GET:/part/alarm GET:/part/status GET:/sign-in GET:/config")
	grant("", access.Read, "GET:/part/names POST:/part/translate GET:/docs GET:/docs/{page}")
	grant("", access.Read, "get-timeline GET:/timeline") // each kind of entry needs its own
	grant("status", access.Read, "status what-if list-switches get-switch GET:/cluster GET:/part/cluster")
	grant("events", access.Read, "list-events get-event follow-events list-event-notes GET:/events GET:/events/{id} GET:/part/events GET:/part/histogram GET:/events.csv")
	grant("events", access.Operate, "note-events POST:/events")
	grant("alerts", access.Read, "list-alerts get-alert GET:/alerts GET:/alerts/{id} GET:/part/unhandled GET:/wall")
	grant("alerts", access.Read, "am-list-alerts")
	grant("silences", access.Read, "GET:/silences am-list-silences am-get-silence")
	grant("silences", access.Write, "am-post-silence am-expire-silence")
	grant("monitors", access.Read, "GET:/monitors GET:/monitors/{name}")
	grant("alerts", access.Operate, "operate-alerts POST:/alerts")
	grant("nodes", access.Read, "list-nodes get-node list-scopes get-scope get-repository GET:/nodes GET:/nodes/{id}")
	grant("nodes", access.Write, "put-node delete-node put-scope delete-scope put-repository remove-facilities")
	grant("agents", access.Read, "list-agents GET:/agents")
	grant("agents", access.Write, "delete-agent create-agent-token delete-agent-token get-agent-setup")
	grant("runs", access.Read, "list-runs get-run follow-run GET:/runs/{name}")
	grant("runs", access.Operate, "order-runs stop-runs")
	grant("jobs", access.Read, "list-jobs get-jobs plan-jobs list-sessions list-work GET:/work export-sessions get-session GET:/jobs GET:/jobs/{id} GET:/sessions GET:/sessions/{id} GET:/sessions/{id}/jobs/{job}")
	grant("jobs", access.Operate, "start-session start-days operate-work POST:/work/{id} operate-session change-planned-run POST:/jobs/{id} POST:/sessions/{id}")
	grant("jobs", access.Write, "put-jobs delete-jobs set-units")
	grant("jobs", access.Read, "report-jobs report-jobs-csv GET:/reports/jobs GET:/sessions/{id}/failures")
	grant("jobs", access.Write, "GET:/editor POST:/editor/preview")
	grant("triggers", access.Write, "GET:/schedule/edit GET:/schedule/preview")
	grant("dashboards", access.Read, "GET:/dashboards GET:/dashboards/{name}")
	grant("monitors", access.Read, "report-availability report-availability-csv GET:/reports GET:/part/availability GET:/explore GET:/explore/top")
	grant("job-queues", access.Read, "list-job-queues get-job-queue")
	grant("job-queues", access.Write, "put-job-queue delete-job-queue")
	grant("triggers", access.Read, "list-triggers get-trigger plan-triggers GET:/schedule")
	grant("triggers", access.Write, "put-trigger delete-trigger set-triggers")
	grant("groups", access.Read, "list-groups get-group list-group-hosts GET:/groups GET:/groups/{name}")
	grant("groups", access.Operate, "operate-group put-group-host POST:/groups/{name}")
	grant("groups", access.Read, "list-virtual-services GET:/lb")
	grant("groups", access.Operate, "diagnose-virtual-services operate-real-server")
	grant("settings", access.Read, "get-intake-settings get-registration")
	grant("settings", access.Write, "put-intake-settings put-registration")
	grant("calendars", access.Read, "list-calendar-days GET:/calendars GET:/calendars/{name}")
	grant("monitors", access.Read, "list-monitor-status GET:/nodes/{id}/graphs "+promQLRoute)
	grant("monitors", access.Write, "test-monitor walk-snmp list-available-templates plan-template")
	grant("prometheus", access.Write, remoteWriteRoute+" "+postAlertsRoute)
	grant("channels", access.Operate, "test-channel")
	grant("channels", access.Write, "test-draft-channel")
	grant("", access.Read, "change-own-password create-login GET:/profile GET:/add GET:/add/{flow} GET:/part/checklist POST:/config/yaml")
	grant("rules", access.Write, "test-rules")
	grant("mibs", access.Write, "upload-mibs")
	return all
})

// permit gives a caller with a custom role the built-in role that it has on one route.
// Without that, its role allows nothing.
func (c caller) permit(route string) (caller, error) {
	if c.custom == nil {
		return c, nil
	}
	p, listed := permissions()[route]
	c.custom = c.custom.needing(p)
	role := c.custom.role
	switch {
	case !listed:
		return c, role.Deny("use %s, which needs a built-in role", route)
	case p.kind != "" && !role.Grants(p.kind, p.level):
		return c, role.Deny("%s %s", p.level, p.kind)
	case c.custom.operates(p.kind), route == "GET:/schedule" && c.custom.operates("jobs"), route == "GET:/" && c.custom.operates("alerts"):
		c.role = futago.RoleOperator
	default:
		c.role = futago.RoleViewer
	}
	return c, nil
}
