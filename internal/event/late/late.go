// Package late finds the events that a search of a period misses, because they arrived after its end.
package late

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
)

// budget bounds [First], because the search that it accompanies waits for it.
const budget = 500 * time.Millisecond

// First returns when the first event arrived that a search of a period misses because it came late.
// It returns zero if it finds none in time, and for a page after the first.
func First(ctx context.Context, q futago.EventQuery, search func(context.Context, futago.EventQuery) (futago.EventPage, error)) time.Time {
	if q.To.IsZero() || q.Late || q.Before != 0 {
		return time.Time{}
	}
	ctx, cancel := context.WithTimeout(ctx, budget)
	defer cancel()
	q.Late, q.Ascending, q.Limit = true, true, 1
	page, err := search(ctx, q)
	if err != nil || len(page.Events) == 0 || page.Events[0].At.Before(q.To) { // an earlier release does not know Late
		return time.Time{}
	}
	return page.Events[0].At
}
