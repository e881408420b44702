// Package access decides what a caller may do and records what callers did: custom roles,
// binding approvals, directory sign-in, the site's certificates and the audit trail.
package access

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

// Level is what a role may do with a kind of object. Each level includes the lower ones.
type Level string

// The levels, lowest first.
const (
	Read    Level = "read"
	Operate Level = "operate"
	Write   Level = "write"
)

func (l Level) rank() int { return slices.Index([]Level{Read, Operate, Write}, l) }

// ceilings has the highest level of each kind, without and with limits. A limited role
// gets no level through which it could act outside its limits.
var ceilings = map[string]struct{ unlimited, limited Level }{
	"status": {Read, Read}, "events": {Operate, Operate}, "alerts": {Operate, Operate}, "runs": {Operate, Operate},
	"jobs": {Write, Write}, "triggers": {Write, Write},
	"nodes": {Write, Read}, "agents": {Write, Read}, "monitors": {Write, Read}, "calendars": {Write, Read}, "job-queues": {Write, Read},
	"groups": {Operate, Operate}, "settings": {Write, ""}, "channels": {Write, ""}, "routes": {Write, ""},
	"silences": {Write, Write}, "dependencies": {Write, ""}, "rules": {Write, ""}, "mibs": {Write, ""}, "profiles": {Write, ""},
	"templates": {Write, ""}, "prometheus": {Write, ""}, "credentials": {Write, ""}, "dashboards": {Write, Read},
}

// MaxCutOff is how long a manager that knows no leader still grants admin rights over the
// network. It cannot learn that an account was removed.
const MaxCutOff = 10 * time.Second

// maxListed bounds each list of a role or directory.
const maxListed = 100

// Role is a custom role. An omitted list sets no limit.
type Role struct {
	Name        string              `json:"name"`
	Description string              `json:"description,omitempty"`
	Permissions map[string]Level    `json:"permissions" doc:"read, operate or write, by kind of object."`
	Scopes      []futago.FacilityID `json:"scopes,omitzero" doc:"Only these nodes and scopes."`
	Units       []string            `json:"units,omitzero" doc:"Only these job units; * and ? are wildcards."`
	RunAs       []string            `json:"run_as,omitzero" doc:"Commands must name one of these OS users."`

	parts []*Role // of a [Union]
}

// Roles declares the kind.
var Roles = resource.Declare(resource.Declaration[Role]{
	Name: "role", Plural: "roles", Class: "role", Write: futago.RoleAdmin, Limit: 1000,
	Doc:      "A custom role grants permissions by kind of object, within scopes and job units.",
	Example:  "name: web-team\npermissions: {alerts: operate, nodes: read, runs: operate, jobs: write}\nscopes: [SHOP]\nunits: [web-*]\nrun_as: [deploy]",
	Validate: (*Role).validate,
	References: func(r *Role) []resource.Ref {
		return append(resource.Each(resource.Ref{Field: "scopes", Class: resource.ClassFacility}, &r.Scopes), resource.Patterns("units", resource.ClassJobUnit, r.Units)...)
	},
	Columns: []string{"scopes", "units", "run as", "description"},
	Row: func(r *Role) []string {
		return []string{strings.Trim(fmt.Sprint(r.Scopes), "[]"), strings.Join(r.Units, " "), strings.Join(r.RunAs, " "), r.Description}
	},
})

// RoleRefs returns the references to custom roles. One that does not exist allows nothing.
func RoleRefs(field string, r futago.Role) (refs []resource.Ref) {
	if BuiltIn(r) {
		return nil
	}
	for _, name := range Names(r) {
		refs = append(refs, resource.Ref{Field: field, Class: Roles.Class, Name: name})
	}
	return refs
}

// BuiltIn reports whether a role is admin, operator or viewer.
func BuiltIn(r futago.Role) bool { return r.Allows(futago.RoleViewer) }

func (r *Role) validate() error {
	if BuiltIn(futago.Role(strings.ToLower(r.Name))) {
		return fmt.Errorf("name: %s is a built-in role", r.Name)
	}
	if err := errors.Join(checkLimit("scopes", r.Scopes), checkLimit("units", r.Units), checkLimit("run_as", r.RunAs)); err != nil {
		return err
	}
	for _, kind := range slices.Sorted(maps.Keys(r.Permissions)) {
		switch level, c := r.Permissions[kind], ceilings[kind]; {
		case c.unlimited == "":
			return inputfact.Unlisted("permissions", kind, slices.Sorted(maps.Keys(ceilings)))
		case level.rank() < 0:
			return fmt.Errorf("permissions.%s: %q is not read, operate or write", kind, level)
		case level.rank() > c.unlimited.rank():
			return fmt.Errorf("permissions.%s: the highest level is %s", kind, c.unlimited)
		case r.Limited() && level.rank() > c.limited.rank():
			return fmt.Errorf("permissions.%s: %s cannot be limited by scopes, units or run_as", kind, level)
		}
	}
	if r.Scopes != nil && r.Units == nil && (r.Grants("jobs", Read) || r.Grants("triggers", Read)) {
		return errors.New(`units: required with scopes, because a job unit can span scopes; ["*"] shows all`)
	}
	for _, pattern := range r.Units {
		if _, err := path.Match(pattern, ""); err != nil {
			return fmt.Errorf("units: %q: %w", pattern, err)
		}
	}
	return nil
}

// checkLimit refuses an empty list, which could be meant as "none" or as "all".
func checkLimit[T ~string](field string, list []T) error {
	if list != nil && len(list) == 0 || len(list) > maxListed || slices.Contains(list, "") {
		return fmt.Errorf("%s: list 1 to %d names, or omit it for no limit", field, maxListed)
	}
	return nil
}

// Limited reports whether the role names scopes, job units or OS users.
func (r *Role) Limited() bool {
	return r.Scopes != nil || r.Units != nil || r.RunAs != nil || len(r.parts) > 1
}

// Grants reports whether the role has at least this level for a kind.
func (r *Role) Grants(kind string, want Level) bool {
	return want.rank() >= 0 && r.Permissions[kind].rank() >= want.rank()
}

// Deny returns a CodeForbidden error. The format completes "role NAME may not".
func (r *Role) Deny(format string, args ...any) error {
	return futago.Errorf(futago.CodeForbidden, "role %s may not %s", r.Name, fmt.Sprintf(format, args...)).WithAction("ask an admin, or use other credentials")
}

// Grantable reports whether custom roles can name a kind.
func Grantable(kind string) bool { return ceilings[kind].unlimited != "" }

// Levels returns the levels that a role without limits can have, by kind.
func Levels() map[string][]string {
	all := map[string][]string{}
	for kind, c := range ceilings {
		all[kind] = []string{string(Read), string(Operate), string(Write)}[:c.unlimited.rank()+1]
	}
	return all
}
