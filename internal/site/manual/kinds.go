package manual

import "cmp"

// kindPages has the page about each kind of object, by its plural.
var kindPages = map[string]string{
	"nodes": "repository", "scopes": "repository", "discoveries": "discovery", "credentials": "discovery", "profiles": "devices",
	"monitors": "monitors", "templates": "templates", "rules": "rules", "destinations": "destinations",
	"routes": "alerts", "silences": "alerts", "dependencies": "alerts", "channels": "channels",
	"triggers": "triggers", "calendars": "calendars", "groups": "groups", "pairs": "groups", "guests": "guests", "fence-devices": "third-vote",
	"displays": "console", "users": "access", "roles": "access", "directories": "single-sign-on", "certificates": "access",
	"backup-schedules": "backup", "retention-policies": "backup", "endpoints": "networks",
}

// About returns the address of the page about a kind of object.
func About(plural string) string { return Path + "/" + cmp.Or(kindPages[plural], "fields") }
