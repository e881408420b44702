// Package units judges a host's systemd units: one that a monitor names, or all of them.
//
// The properties are those of org.freedesktop.systemd1(5). They show only a unit's current run,
// so how the earlier ones have ended comes from the journal.
package units

import (
	"context"
	"time"

	"github.com/futago/futago/internal/failover/owned"
	"github.com/futago/futago/internal/failover/unitgraph"
)

// Host is what the checks read. Its times are those of the monotonic clock.
type Host interface {
	// Show returns the properties of units.
	Show(ctx context.Context, names ...string) ([]unitgraph.Unit, error)
	// Unsettled returns the names of the units that have failed or are starting.
	Unsettled(ctx context.Context) ([]string, error)
	// Invocations identifies the current run of each running service.
	Invocations(ctx context.Context) (map[string]string, error)
	// Runs returns the latest runs of a unit since the boot, oldest first. It returns none if the journal is unreadable.
	Runs(ctx context.Context, unit string) []Run
	// Boot returns when systemd began, and when it finished the boot. That is 0 until it has.
	Boot(ctx context.Context) (began, finished time.Duration, err error)
	// Owned returns what belongs to failover groups.
	Owned() owned.Resources
	Now() time.Duration
}
