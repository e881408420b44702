package console

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
)

const (
	// latestLimit bounds the time that one list spends on the latest values.
	latestLimit = 500 * time.Millisecond
	// askedByNode is how many alerts of a monitor are looked up one by one.
	askedByNode = 12
)

// withLatestValues returns the rows with the latest message of each exceeded threshold. An alert
// stores only that of its last change of priority, which it keeps here if no newer one can be read.
func (c *console) withLatestValues(ctx context.Context, rows []*alertRow) []*alertRow {
	if !c.reads("monitors") {
		return rows
	}
	byMonitor := map[string][]*alertRow{}
	rows = slices.Clone(rows)
	for i, a := range rows {
		if a.measures {
			rows[i] = new(*a) // other pages share it
			byMonitor[a.Name] = append(byMonitor[a.Name], rows[i])
		}
	}
	ctx, cancel := context.WithTimeout(ctx, latestLimit)
	defer cancel()
	for monitor, own := range byMonitor {
		if len(own) > askedByNode {
			c.updateValues(ctx, monitoring.Query{Monitor: monitor, Limit: maxResultRows}, own)
			continue
		}
		for _, a := range own {
			c.updateValues(ctx, monitoring.Query{Monitor: monitor, On: a.Node, Limit: 1}, []*alertRow{a})
		}
	}
	return rows
}

func (c *console) updateValues(ctx context.Context, q monitoring.Query, rows []*alertRow) {
	page, _ := c.o.Services.Monitors.MonitorStatus(ctx, q) // the rows keep their own messages
	items := make(map[string][]monitoring.Verdict, len(page.Statuses))
	for i := range page.Statuses {
		items[string(page.Statuses[i].Node)] = page.Statuses[i].Items
	}
	for _, a := range rows {
		for _, item := range items[a.Node] {
			if item.Key == a.Key && !item.NoData && fact.Find(item.Fact, alertfact.Breaches...) != nil {
				a.Message, a.Fact = item.Message, item.Fact
			}
		}
	}
}

// withLatestOfFirst is withLatestValues for a list of which a page shows only the first n.
func (c *console) withLatestOfFirst(ctx context.Context, rows []*alertRow, n int) []*alertRow {
	n = min(n, len(rows))
	return slices.Concat(c.withLatestValues(ctx, rows[:n]), rows[n:])
}

// briefRows is the most that the template alert-brief shows.
const briefRows = 12
