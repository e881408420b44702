package hinemos

import (
	"cmp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
)

func (c *converter) usersOf(role string) (users []string) {
	for _, e := range groupBy(c.items("AccountRoleUser", "RoleUserInfo"), "roleId")[role] {
		users = append(users, e.word("userId"))
	}
	slices.Sort(users)
	return users
}

func roleName(id string) string {
	if access.BuiltIn(futago.Role(strings.ToLower(id))) {
		return derive(id)
	}
	return objectName(id)
}

func (c *converter) convertAccounts() {
	roles := c.byID("role", "roleId", c.items("Role", "RoleInfo"))
	privileges := groupBy(c.items("SystemPrivilege", "SystemPrivilegeInfo"), "roleId")
	grants := groupBy(c.items("ObjectPrivilege", "ObjectPrivilegeInfo"), "roleId")
	imported := map[string]*access.Role{}
	c.each(roles, func(id string, e *element) {
		for _, p := range slices.Concat(privileges[id], grants[id]) {
			p.ignore("systemFunction", "systemPrivilege", "object*")
		}
		if slices.Contains([]string{"ADMINISTRATORS", "ALL_USERS", "INTERNAL", "HINEMOS_MODULE"}, id) {
			c.fail("it is one of Hinemos's built-in roles")
			return
		}
		r := access.Role{Name: c.named(id, roleName(id)), Description: join(": ", e.word("roleName"), e.word("description"))}
		r.Permissions = c.permissions(slices.Concat(privileges[id], privileges["ALL_USERS"]))
		c.limit(&r, id, slices.Concat(grants[id], grants["ALL_USERS"]))
		if c.ok(access.Roles.Validate(&r)) {
			c.Roles, imported[id] = append(c.Roles, r), &r
		}
	})
	memberships := groupBy(c.items("AccountRoleUser", "RoleUserInfo"), "userId")
	c.each(c.byID("user", "userId", c.items("User", "UserInfo")), func(id string, _ *element) {
		var names []string
		for _, m := range memberships[id] {
			if r := imported[m.word("roleId")]; r != nil {
				names = append(names, r.Name)
			}
		}
		if slices.Contains(c.usersOf("ADMINISTRATORS"), id) {
			names = []string{string(futago.RoleAdmin)}
		}
		c.fail("an export has no passwords; run futago user add %s --role %s", objectName(id), cmp.Or(strings.Join(names, ","), "ROLE"))
	})
}

var levels = []access.Level{access.Read, access.Operate, access.Write}

// privilegeLevel returns a position in levels.
func privilegeLevel(name string) int {
	return map[string]int{"EXEC": 1, "APPROVAL": 1, "ADD": 2, "MODIFY": 2}[name]
}

func (c *converter) permissions(privileges []*element) map[string]access.Level {
	granted := map[string]access.Level{}
	for _, p := range privileges {
		function, privilege := p.word("systemFunction"), p.word("systemPrivilege")
		kinds := map[string]string{
			"Repository": "nodes agents", "JobManagement": "jobs triggers job-queues runs", "MonitorResult": "alerts events",
			"MonitorSetting": "monitors rules", "Calendar": "calendars", "Notify": "channels routes",
		}[function]
		switch {
		case kinds == "":
			c.leaveOut("its privileges for %s", function)
		case privilege == "APPROVAL":
			c.approximate("approving needs jobs: operate, which also starts and stops jobs")
		case privilege == "ADD":
			c.approximate("who may add objects may also change them")
		}
		for kind := range strings.FieldsSeq(kinds) {
			level := privilegeLevel(privilege)
			if function == "MonitorResult" {
				level = min(level, 1)
			} else if kind == "runs" || level == 1 && kind != "jobs" { // operating runs would allow any command
				level = 0
			}
			granted[kind] = levels[max(level, slices.Index(levels, granted[kind]))]
		}
	}
	return granted
}

// limit confines a role to the units and places that it owns, that all users own, or that it was granted.
func (c *converter) limit(r *access.Role, id string, grants []*element) {
	units, places := map[string]bool{}, map[futago.FacilityID]bool{}
	own := func(owner string) bool { return owner == id || owner == "ALL_USERS" || owner == "" }
	c.lowerToGrants(r, grants, own)
	for _, g := range grants {
		switch kind, object, level := g.word("objectType"), g.word("objectId"), privilegeLevel(g.word("objectPrivilege")); kind {
		case "JOB":
			units[object] = units[object] || level >= slices.Index(levels, r.Permissions["jobs"])
		case "PLT_REP":
			places[placeID(object)] = true
		default:
			c.leaveOut("its privilege for %s %s", kind, object)
		}
	}
	for _, name := range sortedKeys(c.units) {
		if enough, granted := units[name]; enough || own(c.units[name].owner) {
			r.Units = append(r.Units, string(jobID(name)))
		} else if granted {
			c.leaveOut("its privilege for job unit %s, which is lower than that for its other units", name)
		}
	}
	for place, owner := range c.placeOwners {
		places[place] = places[place] || own(owner)
	}
	hidden := false
	for _, place := range sortedKeys(places) {
		if covered := slices.ContainsFunc(c.index.ScopesOf(place), func(s futago.FacilityID) bool { return places[s] }); !covered && places[place] && c.exists(place) {
			r.Scopes = append(r.Scopes, place)
		} else if _, node := c.index.Node(place); node && !covered {
			hidden = true
		}
	}
	c.confine(r, hidden)
}

// lowerToGrants gives a role that owns no unit no more than its highest privilege for one.
func (c *converter) lowerToGrants(r *access.Role, grants []*element, own func(string) bool) {
	for _, u := range c.units {
		if own(u.owner) {
			return
		}
	}
	highest := 0
	for _, g := range grants {
		if g.word("objectType") == "JOB" && c.units[g.word("objectId")] != nil {
			highest = max(highest, privilegeLevel(g.word("objectPrivilege")))
		}
	}
	if highest < slices.Index(levels, r.Permissions["jobs"]) {
		r.Permissions["jobs"], r.Permissions["triggers"] = levels[highest], access.Read
	}
}

// confine drops the limits that exclude nothing, and the permissions that the others rule out.
func (c *converter) confine(r *access.Role, hiddenNodes bool) {
	if !hiddenNodes {
		r.Scopes = nil
		c.approximate("it covers every node of the export, so it also gets those that only Futago has; set its scopes to prevent that")
	} else if r.Scopes == nil {
		c.fail("it has access to no node")
	}
	switch {
	case r.Permissions["jobs"] == "":
		r.Units = nil
	case len(r.Units) == len(c.units) && r.Scopes == nil:
		r.Units = nil
		c.approximate("it covers every job unit of the export, so it also gets those that only Futago has; set its units to prevent that")
	case r.Units == nil:
		delete(r.Permissions, "jobs")
		delete(r.Permissions, "triggers")
		delete(r.Permissions, "runs")
		c.leaveOut("its privileges for jobs, because it has access to no imported job unit")
	}
	for _, kind := range sortedKeys(r.Permissions) {
		if ceiling := access.LimitedCeiling(kind); r.Limited() && slices.Index(levels, r.Permissions[kind]) > slices.Index(levels, ceiling) {
			c.leaveOut("the permission to %s %s, which a role with scopes or units cannot have", r.Permissions[kind], kind)
			r.Permissions[kind] = ceiling
			if ceiling == "" {
				delete(r.Permissions, kind)
			}
		}
	}
}

// convertMaintenance only advises, because a changed retention deletes data.
func (c *converter) convertMaintenance() {
	c.each(c.byID("maintenance", "maintenanceId", c.items("maintenance", "maintenanceInfo")), func(_ string, e *element) {
		kind := e.word("typeId")
		for prefix, field := range map[string]string{
			"DELETE_EVENT_LOG": "alerts.days and events.days", "DELETE_JOB_HISTORY": "runs.session_days", "DELETE_COLLECT_DATA": "metrics.days", "DELETE_SUMMARY": "metrics.summary_days",
		} {
			if strings.HasPrefix(kind, prefix) {
				c.fail("the import never changes how long data is kept; set %s to %d in futago retention", field, e.number("dataRetentionPeriod", 0))
			}
		}
		c.fail("Futago has no counterpart of %s", kind)
	})
}
