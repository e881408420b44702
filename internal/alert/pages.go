package alert

import (
	"context"
	"iter"

	"github.com/futago/futago/internal/futago"
)

// Lister returns a page of alerts, with all their labels.
type Lister func(context.Context, Query) (Page, error)

// Pages reads all that a query selects, one page at a time, and ends after an error.
// An alert whose priority changes meanwhile appears at most once.
func (list Lister) Pages(ctx context.Context, q Query) iter.Seq2[Page, error] {
	return func(yield func(Page, error) bool) {
		q.Limit = futago.MaxPage
		seen := map[uint64]bool{}
		for {
			page, err := list(ctx, q)
			q.Limit = nextLimit(page.Alerts)
			fresh := page.Alerts[:0]
			for i := range page.Alerts {
				if id := page.Alerts[i].ID; !seen[id] {
					seen[id] = true
					fresh = append(fresh, page.Alerts[i])
				}
			}
			page.Alerts, q.Cursor = fresh, page.Next
			if !yield(page, err) || err != nil || q.Cursor == 0 {
				return
			}
		}
	}
}

// nextLimit lets the pages of small alerts be longer, because each page sorts all live alerts.
func nextLimit(page []Alert) int {
	const pageBytes = 12 << 20
	largest := int64(alertBytes)
	for i := range page {
		largest = max(largest, page[i].footprint())
	}
	return max(int(pageBytes/largest), futago.MaxPage)
}
