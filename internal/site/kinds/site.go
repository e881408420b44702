package kinds

import (
	"context"
	"fmt"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// Nodes and Scopes change together, through a node.Edit, which validates them.
var (
	Nodes = resource.Declare(resource.Declaration[futago.Node]{
		Info: facilityInfo("node"),
		References: func(n *futago.Node) []resource.Ref {
			return append(monitoring.CredentialRefs(n.Credentials), monitoring.ViaRef(n.Via))
		},
	})
	Scopes = resource.Declare(resource.Declaration[futago.Scope]{
		Info: facilityInfo("scope"),
		References: func(s *futago.Scope) []resource.Ref {
			return append(monitoring.CredentialRefs(s.Credentials), monitoring.ViaRef(s.Via))
		},
	})
)

func facilityInfo(name string) resource.Info {
	return resource.Info{
		Name: name, Plural: name + "s", Class: name, Write: futago.RoleOperator, Limit: limits.Nodes,
		Alias: resource.ClassFacility, OwnRoutes: true, Key: "id",
	}
}

func settingsInfo(name string) resource.Info {
	return resource.Info{Name: "settings", Plural: "settings/" + name, Class: "settings", Write: futago.RoleOperator, OwnRoutes: true, Only: name}
}

// IntakeSettings declares the settings of trap intake. A change has the revision that was read.
var IntakeSettings = resource.Declare(resource.Declaration[futago.IntakeSettings]{
	Info: settingsInfo("intake"),
	Check: func(_ context.Context, _ record.Reader, old, next *futago.IntakeSettings) error {
		return checkSettings(old, next, func(s *futago.IntakeSettings) uint64 { return s.Revision })
	},
})

// Registration declares the rules that register agents' hosts. A change has the revision that was read.
var Registration = resource.Declare(resource.Declaration[futago.Registration]{
	Info: settingsInfo("registration"),
	References: func(r *futago.Registration) (refs []resource.Ref) {
		for i := range r.Rules {
			refs = append(refs, resource.Members(resource.Ref{Field: fmt.Sprintf("rules[%d].scopes", i), Class: resource.ClassFacility}, &r.Rules[i].Scopes)...)
		}
		return refs
	},
	Check: func(_ context.Context, _ record.Reader, old, next *futago.Registration) error {
		return checkSettings(old, next, func(r *futago.Registration) uint64 { return r.Revision })
	},
})

// checkSettings is checkRevision for settings, whose revision is never optional.
func checkSettings[T any](old, next *T, revision func(*T) uint64) error {
	if old == nil {
		old = new(T)
	}
	if next == nil || revision(next) == revision(old) {
		return nil
	}
	return futago.Errorf(futago.CodeConflict, "they are at revision %d, and the change was made from revision %d", revision(old), revision(next)).
		WithAction("read them again and repeat the change")
}
