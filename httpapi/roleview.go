package httpapi

import (
	"net/http"

	"github.com/futago/futago/httpapi/console"
	"github.com/futago/futago/httpapi/internal/jobapi"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// roleView has the services as a custom role sees them. Its permissions decide which routes reach
// them. A console page shows several kinds, so lists of a kind that is not granted are empty.
type roleView struct {
	rest.Limits
	services service.Services
	// allJobs finds the units that the limits are checked against.
	allJobs service.Jobs
	// union returns the view of an account's several roles for one permission. It is nil for one role.
	union func(rest.Permission) *roleView
	// each has a view for each of several roles.
	each []console.Options
	// console has its own caches, which must not be shared between roles.
	console func() http.Handler
}

// EachRole returns a view for each of the account's roles.
func (v *roleView) EachRole() []console.Options {
	if v.each == nil {
		return []console.Options{v.consoleOptions()}
	}
	return v.each
}

// RoleName is shown by the console.
func (v *roleView) RoleName() futago.Role { return futago.Role(v.Role.Name) }

// Shows reports whether the console links to a page that needs a permission.
func (v *roleView) Shows(p rest.Permission) bool {
	_, err := caller{custom: v}.permit("", p)
	return err == nil
}

// Writes reports whether the console offers to change a kind.
func (v *roleView) Writes(kind string) bool {
	return v.needing(rest.Writes(kind).Permission).Role.Grants(kind, access.Write)
}

// needing returns the view for one permission.
func (v *roleView) needing(p rest.Permission) *roleView {
	known := p.Kind == "" || access.Grantable(p.Kind)
	if v.union == nil || !known {
		return v
	}
	return v.union(rest.Permission{Kind: p.Kind, Level: p.Level})
}

// consoleOptions returns what the console of this role reads.
func (v *roleView) consoleOptions() console.Options {
	return console.Options{Services: v.services, Role: v}
}

// operates decides whether a reply shows controls, and what only operators may read.
func (v *roleView) operates(kind string) bool {
	if kind == "jobs" || kind == "alerts" { // their replies hide nothing from viewers
		v = v.needing(rest.Operates(kind).Permission)
	}
	return v.Role.Grants(kind, access.Operate)
}

// jobRights returns what the account may do to jobs, whichever permission its request has needed.
func (v *roleView) jobRights() jobapi.Rights {
	return jobapi.Rights{
		All:        v.allJobs,
		Operating:  func() rest.Limits { return v.needing(rest.Operates("jobs").Permission).Limits },
		Scheduling: func() rest.Limits { return v.needing(rest.Writes("triggers").Permission).Limits },
	}
}
