// Package gap decides what missing samples do to the result of a query. It knows which series the
// query selects, and nothing about its functions, ranges or direction. It is pure.
package gap

import (
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Wait is how long a source that has resumed keeps its alerts from ending.
const Wait = 2 * time.Minute

// Source is the origin of some series. A [Gap] names a monitor, a monitor on a node, or a job and an instance.
type Source struct {
	// Monitor is the scrape that stores the series, or their sender with its prefix.
	Monitor       string
	Node          futago.FacilityID
	Job, Instance string
}

// Input stands for the series of one source that a query selects.
type Input struct {
	Source
	// Report says that they describe the scrape itself, so a failed target still has them.
	Report bool
}

// IsReport reports whether a metric describes a scrape, and does not come from its target.
func IsReport(metric string) bool { return metric == "up" || strings.HasPrefix(metric, "scrape_") }

// Kind is the effect of a gap. If an input has several, the greatest applies.
type Kind int

const (
	// Removed is a target that is no longer scraped. Its alerts end as removed.
	Removed Kind = iota + 1
	// Resumed is a source that is late or has just returned. Its alerts stay as they are.
	Resumed
	// Failed is a target, relay or sender that delivers nothing. Its alerts stay open with no data.
	Failed
	// Dropped says that the history has lost samples in the query's range. Whatever shows no problem has no data.
	Dropped
)

// Gap says that samples are missing. One with the zero Source concerns every alert.
type Gap struct {
	Source Source
	Kind   Kind
	// Period is set for Resumed. The gap holds the alerts that were raised before it, until it ends.
	Period futago.Period
	// Reported says that the scrape still writes its reports, such as up.
	Reported bool
	// Negligible says that at most one sample is missing. A problem that the query does not show is then gone, although its alert is held.
	Negligible bool
	Why        *futago.Fact
}

// ResumedAt returns the gap of a source that has resumed at a time.
func ResumedAt(source Source, at time.Time, why *futago.Fact) Gap {
	return Gap{Source: source, Kind: Resumed, Period: futago.Period{From: at, Until: at.Add(Wait)}, Why: why}
}

// applies reports whether the gap still concerns something that began at a time.
func (g *Gap) applies(began, now time.Time) bool {
	return g.Kind != Resumed || (!began.After(g.Period.From) && now.Before(g.Period.Until))
}
