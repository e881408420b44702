// Package kinds lists the declared kinds of configuration objects.
package kinds

import (
	"slices"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/metric/dashboard"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/resource/tzdata"
	"github.com/futago/futago/internal/site/display"
)

// All is in dependency order: a kind follows those that it requires.
var All = []resource.Kind{
	monitoring.Credentials,
	Nodes,
	Scopes,
	access.Roles,
	Users,
	Tokens,
	access.Directories,
	sso.Providers,
	access.Certificates,
	access.Endpoints,
	tzdata.Releases,
	Sites,
	retention.Policies,
	retention.BackupSchedules,
	Pairs,
	fence.Devices,
	Calendars,
	monitoring.Monitors,
	templates.Templates,
	discovery.Discoveries,
	dashboard.Dashboards,
	display.Displays,
	JobQueues,
	Groups,
	JobUnits,
	notify.Channels,
	alert.Routes,
	alert.Silences,
	alert.Dependencies,
	mib.Modules,
	device.Profiles,
	eventrule.Rules,
	Guests,
	destination.Destinations,
	Triggers,
	IntakeSettings,
	Registration,
}

// Generic are the kinds whose routes and commands derive from their declaration.
var Generic = slices.DeleteFunc(slices.Clone(All), func(k resource.Kind) bool { return k.Describe().OwnRoutes })

// At returns the kind whose collection has a REST path, or nil.
func At(path string) resource.Kind {
	if i := slices.IndexFunc(All, func(k resource.Kind) bool { return k.Describe().Path() == path }); i >= 0 {
		return All[i]
	}
	return nil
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

// ListsStatus reports whether the API lists a kind's statuses, unless it is asked for definitions.
func ListsStatus(k resource.Kind) bool {
	return k == JobUnits || k == Triggers || k == Groups || k == Calendars
}
