// Package kinds lists the declared kinds of configuration objects.
package kinds

import (
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/destination"
	"github.com/futago/futago/internal/eventrule"
	"github.com/futago/futago/internal/mib"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/notify"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/retention"
	"github.com/futago/futago/internal/tzdata"
)

// All is in dependency order: a kind follows those that it refers to.
var All = []resource.Kind{
	access.Roles,
	access.Directories,
	access.Certificates,
	tzdata.Releases,
	retention.Policies,
	Calendars,
	monitoring.Monitors,
	notify.Channels,
	alert.Routes,
	alert.Silences,
	alert.Dependencies,
	mib.Modules,
	eventrule.Rules,
	Guests,
	destination.Destinations,
}

// Of returns the declaration of the kind whose objects are of type T.
func Of[T any]() *resource.Declaration[T] {
	for _, k := range All {
		if d, ok := k.(*resource.Declaration[T]); ok {
			return d
		}
	}
	panic("the type is not in kinds.All")
}
