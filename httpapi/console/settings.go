package console

import (
	"net/http"

	"github.com/futago/futago/internal/futago"
)

// setting presents a kind that has a form. Nav is its entry in the sidebar, unless that is Settings.
type setting struct{ Group, Plural, Title, About, Nav string }

var settings = []setting{
	{"Notifications", "channels", "Channels", "Where messages go: mail, chat, a pager or a command.", "/config?kind=channels"},
	{"Notifications", "routes", "Routes", "Which alerts go to which channels, with reminders and escalation.", "/config?kind=routes"},
	{"Notifications", "silences", "Silences", "Withhold notifications for a period, or on a calendar.", "/silences"},
	{"Notifications", "dependencies", "Dependencies", "Withhold the notifications of nodes whose parents are down.", ""},
	{"Access", "users", "Users", "Who may sign in, and with which role.", ""},
	{"Access", "roles", "Roles", "Custom permissions, within scopes and job units.", ""},
	{"Access", "directories", "Directories", "Sign-in through LDAP or Active Directory.", ""},
	{"Access", "oidc-providers", "Single sign-on", "Sign-in through an OpenID Connect provider.", ""},
	{"Access", "certificates", "Certificates", "Further DNS names and certificates of the console and the API.", ""},
	{"Access", "endpoints", "Endpoint", "Outside addresses and trusted proxies.", ""},
	{"Access", "displays", "Status pages", "A status page tells customers whether your sites are up. It opens by its link, without a sign-in.", "/config?kind=displays"},
	{"System", "pairs", "Pairs", "Two nodes that run failover groups.", ""},
	{"System", "fence-devices", "Fence devices", "BMCs, hypervisors and cloud APIs that can power off a host.", ""},
	{"System", "backup-schedules", "Backup schedules", "Regular backups to a directory of the leader's host.", ""},
	{"System", "sites", "Time zone", "The time zone of whatever names none.", ""},
	{"System", "retention-policies", "Retention", "The age and size limits of the history.", ""},
	{"System", "destinations", "Destinations", "External stores that receive all samples or events.", ""},
	{"Monitoring", "monitors", "Monitors", "One check at an interval, on a node or on each node of a scope.", "/monitors"},
	{"Monitoring", "rules", "Rules", "Raise and clear alerts from syslog messages, traps and log lines.", "/config?kind=rules"},
	{"Monitoring", "templates", "Templates", "Your own sets of monitors, besides the shipped ones.", ""},
	{"Monitoring", "profiles", "Device profiles", "Where SNMP devices keep their CPU, memory and sensors.", ""},
	{"Inventory", "nodes", "Nodes", "The hosts and devices that Futago monitors or runs jobs on.", "/nodes"},
	{"Inventory", "scopes", "Scopes", "Groups of nodes.", ""},
	{"Inventory", "credentials", "Credentials", "SNMP communities and database users that nodes share.", ""},
	{"Inventory", "discoveries", "Scheduled scans", "Scan address ranges at an interval, and report new hosts.", ""},
	{"Jobs and failover", "triggers", "Triggers", "Start a job unit by schedule, event or file.", "/schedule"},
	{"Jobs and failover", "calendars", "Calendars", "Business days, holidays and operating hours.", "/calendars"},
	{"Jobs and failover", "groups", "Failover groups", "Addresses and services that run on one of two hosts at a time. A new group starts when you save it.", "/groups"},
	{"Jobs and failover", "guests", "Guests", "Kernel probes in virtual machines.", "/guests"},
}

func (c *console) showsSetting(who Caller, s setting) bool {
	return c.reads(permissionOf(s.Plural)) && (s.Plural != "users" || who.Role == futago.RoleAdmin)
}

func (c *console) settingsPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	var groups [][]setting
	for _, s := range settings {
		if !c.showsSetting(who, s) {
			continue
		}
		if groups == nil || groups[len(groups)-1][0].Group != s.Group {
			groups = append(groups, nil)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], s)
	}
	return c.show(w, r, "settings", page{Title: "Settings", Nav: "/config", Caller: who, Body: groups})
}

func (c *console) tokensPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	if who.Role != futago.RoleAdmin {
		return futago.Errorf(futago.CodeForbidden, "your role may not add this")
	}
	return c.show(w, r, "tokens", page{Title: "API tokens", Nav: "/tokens", Caller: who, Body: formBody{Scripts: formScripts("tokens.js")}})
}
