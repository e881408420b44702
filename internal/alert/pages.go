package alert

import (
	"context"
	"iter"
)

// Lister returns a page of alerts, with all their labels.
type Lister func(context.Context, Query) (Page, error)

// Pages reads all that a query selects, one page at a time, and ends after an error.
// An alert whose priority changes meanwhile appears at most once.
func (list Lister) Pages(ctx context.Context, q Query) iter.Seq2[Page, error] {
	return func(yield func(Page, error) bool) {
		q.Limit = shortestPage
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

// A page takes about pageBytes once it is decoded. The first is short, because its alerts may be of the largest size.
const (
	pageBytes    = 3 << 20
	shortestPage = 200
)

// nextLimit lets the pages of small alerts be longer, because each page sorts all live alerts.
func nextLimit(page []Alert) int {
	largest := int64(alertBytes)
	for i := range page {
		largest = max(largest, page[i].footprint())
	}
	return max(int(pageBytes/largest), shortestPage)
}
