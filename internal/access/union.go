package access

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// MaxRoles bounds the custom roles of one account.
const MaxRoles = 10

// Names returns the roles of an account, which are separated by commas.
func Names(r futago.Role) []string { return strings.Split(string(r), ",") }

// LimitedCeiling is the highest level of a kind for a role with limits, or "".
func LimitedCeiling(kind string) Level { return ceilings[kind].limited }

// Union returns what several roles allow in a request that needs one permission. Only the roles
// with that permission widen the limits, and a further permission must hold within all of those.
func Union(roles []*Role, kind string, level Level) *Role {
	u := &Role{Permissions: map[string]Level{}, Scopes: []futago.FacilityID{}, Units: []string{}, RunAs: []string{}}
	for _, r := range roles {
		u.Name = strings.TrimPrefix(u.Name+","+r.Name, ",")
		if r.Grants(kind, level) && !slices.ContainsFunc(u.parts, r.within) {
			u.parts = append(slices.DeleteFunc(u.parts, func(p *Role) bool { return p.within(r) }), r)
			u.Scopes, u.Units, u.RunAs = unite(u.Scopes, r.Scopes), unite(u.Units, r.Units), unite(u.RunAs, r.RunAs)
		}
	}
	wider := map[*Role][]*Role{}
	for _, p := range u.parts {
		wider[p] = Filter(roles, p.within)
	}
	for other := range ceilings {
		for _, l := range []Level{Read, Operate, Write} {
			if u.parts != nil && !slices.ContainsFunc(u.parts, func(p *Role) bool {
				return !slices.ContainsFunc(wider[p], func(r *Role) bool { return r.Grants(other, l) })
			}) {
				u.Permissions[other] = l
			}
		}
	}
	// A session or alert of one role's unit must not quote output from another role's nodes.
	if (kind == "jobs" || kind == "alerts") && slices.ContainsFunc(u.parts, func(p *Role) bool { return !subset(u.Scopes, p.Scopes) }) {
		delete(u.Permissions, "runs")
		delete(u.Permissions, "events")
	}
	return u
}

// Parts returns the roles of a union, or the role itself. One of them must allow all of an action.
func (r *Role) Parts() []*Role {
	if r.parts == nil {
		return []*Role{r}
	}
	return r.parts
}

// Any returns nil if one of the parts passes a check, and otherwise the last refusal.
func (r Reach) Any(check func(Reach) error) (err error) {
	for _, r.Role = range r.Parts() {
		if err = check(r); err == nil {
			break
		}
	}
	return err
}

func (r *Role) within(other *Role) bool {
	return subset(r.Scopes, other.Scopes) && subset(r.Units, other.Units) && subset(r.RunAs, other.RunAs)
}

// subset and unite take nil for everything.
func subset[T comparable](a, b []T) bool {
	return b == nil || a != nil && !slices.ContainsFunc(a, absentFrom(b))
}

func unite[T comparable](a, b []T) []T {
	if a == nil || b == nil {
		return nil
	}
	return append(a, Filter(b, absentFrom(a))...)
}

func absentFrom[T comparable](list []T) func(T) bool {
	set := make(map[T]bool, len(list))
	for _, v := range list {
		set[v] = true
	}
	return func(v T) bool { return !set[v] }
}
