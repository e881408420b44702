package console

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// usageLimit is how long a page waits to learn what its menu can leave out.
const usageLimit = 200 * time.Millisecond

// unusedNow returns the paths of the pages that have nothing to show. In doubt, there are none.
func (c *console) unusedNow() map[string]bool {
	if c.unused == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), usageLimit)
	defer cancel()
	unused, _ := c.unused.get(ctx)
	return unused
}

func (c *console) unusedPages(ctx context.Context) (map[string]bool, error) {
	unused := map[string]bool{}
	for path, plural := range map[string]string{"/dashboards": "dashboards", "/calendars": "calendars", "/guests": "guests", "/config?kind=displays": "displays"} {
		list, err := c.o.Services.Objects.ListObjects(ctx, kindOf(plural), record.Range{Limit: 1})
		unused[path] = err == nil && len(list) == 0
	}
	groups, err := c.o.Services.Groups.Groups(ctx)
	balances := func(r futago.GroupResource) bool { return r.VirtualService != nil }
	unused["/groups"] = err == nil && !slices.ContainsFunc(groups, func(g futago.GroupStatus) bool { return !g.BuiltIn })
	unused["/lb"] = err == nil && !slices.ContainsFunc(groups, func(g futago.GroupStatus) bool { return slices.ContainsFunc(g.Resources, balances) })
	return unused, nil
}

// otherAddition is a link of the page Add to something that has no short form.
type otherAddition struct{ Title, Link, plural string }

var otherAdditions = []otherAddition{
	{"Status page", "/config?kind=displays&new", "displays"},
	{"Dashboard", "/explore", "dashboards"},
	{"Rule", "/config?kind=rules&new", "rules"},
	{"Job unit", "/editor", "jobs"},
	{"Calendar", "/config?kind=calendars&new&next=/calendars", "calendars"},
	{"Failover group or load balancer", "/config?kind=groups&new&next=/groups", "groups"},
	{"Guest", "/config?kind=guests&new&next=/guests", "guests"},
}

// OtherAdditions returns those that the reader may add.
func (p page) OtherAdditions() []otherAddition {
	return slices.DeleteFunc(slices.Clone(otherAdditions), func(a otherAddition) bool { return !p.console.mayChange(p.Caller, a.plural) })
}
