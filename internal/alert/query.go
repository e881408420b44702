package alert

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
)

// Query selects alerts.
type Query struct {
	Resolved bool     `query:"resolved" doc:"List resolved alerts, newest first, instead of open ones, worst first."`
	On       string   `query:"on" doc:"A node or scope."`
	Name     string   `query:"name" doc:"Monitor, rule or built-in alert; * and ? are wildcards."`
	Priority Priority `query:"priority" enum:"critical,warning,unknown,info" doc:"Notifications with info are listed only among resolved alerts, and only with this filter."`
	Cursor   uint64   `query:"cursor" doc:"The previous page's next."`
	Limit    int      `query:"limit" minimum:"1" maximum:"1000" default:"100"`

	From time.Time `query:"from" doc:"Only alerts that were open at this time or later. Of resolved ones, those that began over 35 days earlier may be missing."`
	To   time.Time `query:"to" doc:"Only alerts that began before this time."`
	// History keeps the alerts' histories. It is for the timeline.
	History bool
	// ActiveFrom, if set, selects only alerts whose history has a line from this time until To.
	ActiveFrom time.Time
	// OwnStatus asks only for the status of the node On. It is for the console.
	OwnStatus bool
	// Joined leaves out the alerts that another of the same [PartCondition] stands for. It is for the console.
	Joined bool
	// Label, if set, lets the list skip alerts that lack it before it decodes them. It may still return some.
	Label Label
}

// Label is a label with its value.
type Label struct{ Name, Value string }

// hasStatus reports whether the page has the status of nodes.
func (q Query) hasStatus() bool { return !q.Resolved && q.Cursor == 0 }

// lookBack is how long before a period the search for resolved alerts ends.
const lookBack = 35 * 24 * time.Hour

func (q Query) overlaps(a *Alert) bool {
	return q.beforeEnd(a.Since) && (a.Open() || q.afterStart(a.ChangedAt))
}

func (q Query) afterStart(t time.Time) bool { return !t.Before(q.From) }

func (q Query) beforeEnd(t time.Time) bool { return q.To.IsZero() || t.Before(q.To) }

func (q Query) active(t time.Time) bool { return !t.Before(q.ActiveFrom) && q.beforeEnd(t) }

func (q Query) hides(p Priority) bool { return p == Info && q.Priority != Info }

// Page is one page of alerts, without their history. A caller may replace an alert's fields, but
// must not edit what they refer to, which other pages share.
type Page struct {
	Alerts []Alert `json:"alerts"`
	// Next is the cursor of the next page, 0 after the last.
	Next uint64 `json:"next,omitempty"`
	// Scopes is the status of each scope that has nodes, on the first page of open alerts.
	Scopes []ScopeStatus `json:"scopes,omitempty"`
	// Nodes is the status of each node, for the console. It accompanies Scopes.
	Nodes map[futago.FacilityID]Priority `json:"-"`
}

// NotMonitored is the status of a node that has neither an alert nor a monitor, and the verdict of
// a port that has never been in use. No alert has it.
const NotMonitored Priority = "not monitored"

// Evidence is what the monitors say of each node that has any: OK if all are healthy, otherwise Unknown.
// It is nil if the leader could not be asked.
type Evidence map[futago.FacilityID]Priority

// status returns the status of a node without an open alert.
func (e Evidence) status(node futago.FacilityID) Priority {
	if e == nil {
		return Unknown
	}
	return cmp.Or(e[node], NotMonitored)
}

// ScopeStatus counts the nodes of a scope by their worst open alert. A node without one is
// ok only if its monitors are healthy.
type ScopeStatus struct {
	Scope    futago.FacilityID `json:"scope"`
	Priority Priority          `json:"priority"`
	Nodes    map[Priority]int  `json:"nodes"`
}

// maxScan bounds the resolved alerts that one page adds to the index.
const maxScan = 50_000

const defaultLimit = 100

// List returns a page of alerts. A node counts as ok only if the evidence, which may be nil, says so.
func (x *ArchiveIndex) List(ctx context.Context, r record.Reader, nodes *node.Index, q Query, evidence Evidence) (Page, error) {
	on := futago.FacilityID(q.On)
	if !q.namesUnknown(nodes) {
		return x.list(ctx, r, nodes, q, evidence)
	}
	// A removed node is known by its resolved alerts.
	for search := (Query{On: q.On, Resolved: true, Limit: 1}); q.Resolved && on.Valid(); {
		past, err := x.list(ctx, r, nodes, search, nil)
		if err != nil {
			return Page{}, err
		}
		if len(past.Alerts) > 0 {
			return x.list(ctx, r, nodes, q, evidence)
		}
		if past.Next == 0 {
			break
		}
		search.Cursor = past.Next
	}
	return Page{}, invalidf("on: node or scope %q does not exist", on)
}

// namesUnknown reports whether On is set, and is neither a node nor a scope now.
func (q Query) namesUnknown(nodes *node.Index) bool {
	_, node := nodes.Node(futago.FacilityID(q.On))
	_, scope := nodes.Scope(futago.FacilityID(q.On))
	return q.On != "" && !node && !scope
}

func (x *ArchiveIndex) list(ctx context.Context, r record.Reader, nodes *node.Index, q Query, evidence Evidence) (Page, error) {
	filter, err := q.selector()
	if err != nil {
		return Page{}, err
	}
	config := Config{Nodes: nodes}
	l := listing{query: q, records: r, archive: x, policy: config.at(time.Time{}), filter: filter, worst: map[futago.FacilityID]Priority{}}
	if q.namesUnknown(nodes) {
		l.policy.scopes[q.On] = filter.On
	}
	if err := l.findCandidates(ctx); err != nil {
		return Page{}, err
	}
	page, err := l.readPage(ctx)
	if err != nil {
		return Page{}, err
	}
	switch on := futago.FacilityID(q.On); {
	case !q.hasStatus():
	case q.OwnStatus:
		page.Nodes = map[futago.FacilityID]Priority{on: cmp.Or(l.worst[on], evidence.status(on))}
	default:
		page.Nodes = nodeStatus(nodes, l.worst, evidence)
		page.Scopes = scopeStatus(nodes, page.Nodes)
	}
	return page, nil
}

// cursor sorts by priority, then by ID. It is exact as a JSON number.
func (a *Alert) cursor() uint64 { return uint64(max(a.Priority.Rank(), 0))<<48 | a.ID }

func (q Query) selector() (s Selector, err error) {
	if q.On != "" {
		s.On = append(s.On, futago.FacilityID(q.On))
	}
	if q.Name != "" {
		s.Alerts = []string{q.Name}
	}
	if q.Priority != "" {
		s.Priorities = []Priority{q.Priority}
	}
	return s, s.validate()
}

func nodeStatus(nodes *node.Index, worst map[futago.FacilityID]Priority, evidence Evidence) map[futago.FacilityID]Priority {
	status := map[futago.FacilityID]Priority{}
	for _, node := range nodes.Nodes(futago.ScopeAll) {
		status[node] = cmp.Or(worst[node], evidence.status(node))
	}
	return status
}

// scopeOrder sorts statuses from good to bad. A scope is ok only if all its nodes are.
func scopeOrder(p Priority) int {
	return slices.Index([]Priority{OK, NotMonitored, Unknown, Warning, Critical}, p)
}

func scopeStatus(nodes *node.Index, status map[futago.FacilityID]Priority) (list []ScopeStatus) {
	for _, scope := range nodes.Scopes() {
		s := ScopeStatus{scope.ID, OK, map[Priority]int{}}
		for _, node := range nodes.Nodes(scope.ID) {
			p := status[node]
			s.Nodes[p]++
			if scopeOrder(p) > scopeOrder(s.Priority) {
				s.Priority = p
			}
		}
		if len(s.Nodes) > 0 && scope.ID != futago.ScopeRegistered { // which equals ALL
			list = append(list, s)
		}
	}
	slices.SortStableFunc(list, func(a, b ScopeStatus) int { return scopeOrder(b.Priority) - scopeOrder(a.Priority) })
	return list
}

// Get returns an open or resolved alert.
func Get(ctx context.Context, r record.Reader, id uint64) (Alert, error) {
	a, err := readAlert(ctx, r, id)
	if err != nil {
		return Alert{}, err
	}
	if a == nil {
		return Alert{}, futago.Errorf(futago.CodeNotFound, "alert %d does not exist", id).WithAction("check the ID; retention may have deleted it")
	}
	return *a, nil
}

func firstOf[T any](ctx context.Context, r record.Reader, n uint64, current, finished record.Class[T]) (T, bool, error) {
	if v, found, err := current.Get(ctx, r, DocName(n)); found || err != nil {
		return v, found, err
	}
	return finished.Get(ctx, r, DocName(n))
}
