// Package outage records when the cluster had no leader, or a paused one. Nothing is measured or
// reported in such a time, so what is missing afterwards is no evidence.
package outage

import (
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

const (
	// Stored has one document, Name. Apply writes it from cluster version 5, and the leader adds its pauses from version 6.
	Stored record.Class[List] = "outages"
	// Name is that of the document.
	Name = "cluster"

	// Apply depends on these limits.
	shortest = 5 * time.Second
	kept     = 20
)

// List has the latest outages, oldest first. One between two terms lasts from the last log entry
// before it to the first after it, so it is longer than the true one in an idle cluster.
type List []futago.Period

// Counts reports whether a gap is an outage.
func Counts(gap futago.Period) bool { return gap.Until.Sub(gap.From) >= shortest }

// With returns the list with a new outage.
func (l List) With(gap futago.Period) List { return append(l[max(0, len(l)+1-kept):], gap) }

// Including returns the list with those gaps that are outages, and later than all that it has.
func (l List) Including(gaps ...futago.Period) List {
	for _, gap := range gaps {
		if Counts(gap) && (len(l) == 0 || gap.Until.After(l[len(l)-1].Until)) {
			l = l.With(gap)
		}
	}
	return l
}

// Source is an engine.World that knows the outages.
type Source interface {
	Outages() List
}
