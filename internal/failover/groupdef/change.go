// Package groupdef derives from a failover group's definition what the leader and the hosts must
// agree on: what a change restarts, and how a failure escalates. It is pure.
package groupdef

import (
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Same reports whether a running resource can take another definition without being touched.
func Same(a, b futago.GroupResource) bool {
	return reflect.DeepEqual(started(a), started(b))
}

// started returns the part of a definition that decides what a start does.
func started(r futago.GroupResource) futago.GroupResource {
	r.After = nil
	r.MayOverlap = false
	r.StartTimeout, r.StopTimeout = 0, 0
	r.StartRetries, r.Moves, r.Final = 0, nil, futago.FinalNone
	if r.Exec != nil {
		r.Exec = new(*r.Exec)
		r.Exec.Stop, r.Exec.Status = "", ""
	}
	if r.OCF != nil {
		r.OCF = new(*r.OCF)
		r.OCF.Agent = withoutClass(r.OCF.Agent)
		r.OCF.Interval, r.OCF.Timeout = 0, 0
	}
	return r
}

// withoutClass returns the same for both spellings of an OCF agent.
func withoutClass(agent string) string { return strings.TrimPrefix(agent, "ocf:") }

// sameService reports whether both are one virtual service, whose table is updated in place.
func sameService(a, b futago.GroupResource) bool {
	if a.VirtualService == nil || b.VirtualService == nil {
		return false
	}
	x, y := a.VirtualService.Defaults(), b.VirtualService.Defaults()
	return x.Address == y.Address && x.Port == y.Port && x.Protocol == y.Protocol && x.FirewallMark == y.FirewallMark
}

// Resource returns a group's resource, or nil.
func Resource(g *futago.Group, name string) *futago.GroupResource {
	i := slices.IndexFunc(g.Resources, func(r futago.GroupResource) bool { return r.Name == name })
	if i < 0 {
		return nil
	}
	return &g.Resources[i]
}

// Interrupted names the running resources that a new definition restarts, and those that it stops.
func Interrupted(old, next *futago.Group) (restarted, stopped []string) {
	affected := map[string]bool{}
	for _, r := range old.Resources {
		to := Resource(next, r.Name)
		affected[r.Name] = to == nil || !Same(r, *to) && !sameService(r, *to)
	}
	for range old.Resources { // no chain of dependencies is longer
		for _, r := range old.Resources {
			if slices.ContainsFunc(r.After, func(name string) bool { return affected[name] }) {
				affected[r.Name] = true
			}
		}
	}
	for _, r := range old.Resources {
		switch {
		case Resource(next, r.Name) == nil:
			stopped = append(stopped, r.Name)
		case affected[r.Name]:
			restarted = append(restarted, r.Name)
		}
	}
	return restarted, stopped
}

// Apart reports whether two groups must not share a host.
func Apart(a, b *futago.Group) bool {
	return slices.Contains(a.Apart, b.Name) || slices.Contains(b.Apart, a.Name)
}
