package manual

import "cmp"

// kindPages has the page about each kind of object, by its plural.
var kindPages = map[string]string{
	"nodes": "nodes", "scopes": "nodes", "discoveries": "discovery", "credentials": "devices", "profiles": "devices",
	"monitors": "monitors", "templates": "templates", "rules": "rules", "destinations": "metrics",
	"routes": "alerts", "silences": "alerts", "dependencies": "alerts", "channels": "channels",
	"triggers": "schedules", "calendars": "schedules", "groups": "groups", "guests": "guests", "fence-devices": "failover",
	"users": "access", "roles": "access", "directories": "access", "certificates": "access",
	"backup-schedules": "backup", "retention-policies": "backup",
}

// About returns the address of the page about a kind of object.
func About(plural string) string { return Path + "/" + cmp.Or(kindPages[plural], "fields") }
