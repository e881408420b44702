package monitors

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// maxPageItems ends a page early if its monitors have discovered many items.
const maxPageItems = 5000

// Status returns the latest results.
func (e *Engine) Status(ctx context.Context, q monitoring.Query) (monitoring.Page, error) {
	page := monitoring.Page{Statuses: []monitoring.Status{}}
	c, err := e.current(ctx)
	if err != nil {
		return page, err
	}
	nodes := c.nodes.Nodes(futago.FacilityID(q.On))
	if _, scope := c.nodes.Scope(futago.FacilityID(q.On)); q.On != "" && !scope && len(nodes) == 0 {
		return page, futago.Errorf(futago.CodeNotFound, "node or scope %q does not exist", q.On)
	}
	if q.Monitor != "" && q.Monitor != monitoring.AgentConnection && c.monitors[q.Monitor] == nil {
		return page, futago.Errorf(futago.CodeNotFound, "monitor %q does not exist", q.Monitor)
	}
	monitor, node, _ := strings.Cut(q.After, "/")
	last, items := target{monitor, futago.FacilityID(node)}, 0
	for in := range c.selected(q, last) {
		if len(page.Statuses) >= q.Limit || items >= maxPageItems {
			page.Next = last.String()
			break
		}
		if q.Monitor == "" && e.absent(in) {
			continue
		}
		s := e.status(in)
		page.Statuses, last, items = append(page.Statuses, s), in.target, items+len(s.Items)
	}
	return page, nil
}

// maxGathered is up to how many nodes' instances are gathered and sorted, rather than picked from all.
const maxGathered = 200

// selected returns the instances of a query's monitor and nodes that follow a target, in order.
func (c *config) selected(q monitoring.Query, after target) iter.Seq[*instance] {
	list, nodes := c.instances, c.nodes.Nodes(futago.FacilityID(q.On))
	if q.On != "" && len(nodes) <= maxGathered {
		list = nil
		for _, id := range nodes {
			list = append(list, c.byNode[id]...)
		}
		slices.SortFunc(list, byTarget)
	}
	if first := (target{monitor: q.Monitor}); first.compare(after) > 0 {
		after = first
	}
	from, _ := slices.BinarySearchFunc(list, after, (*instance).compare)
	return func(yield func(*instance) bool) {
		for _, in := range list[from:] {
			if q.Monitor != "" && in.monitor != q.Monitor {
				return
			}
			_, within := slices.BinarySearch(nodes, in.node)
			if in.target != after && (within || q.On == "") && !yield(in) {
				return
			}
		}
	}
}

// absent reports whether a node lacks the subject of a check. Only a query for that monitor lists it.
func (e *Engine) absent(in *instance) bool {
	if !in.policy.WatchesHost() {
		return false
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return in.state.Absent()
}

func (e *Engine) status(in *instance) monitoring.Status {
	e.mu.Lock()
	s := monitoring.Status{Monitor: in.monitor, Node: in.node, Via: cmp.Or(e.relay.current()[in.via].node, in.via), At: in.at.UTC(), Items: in.state.Verdicts()}
	s.Host = in.state.Host()
	up := in.state.Up(in.policy)
	// This also holds if the sweep is blocked, or results are not evaluated.
	late := time.Since(in.awaited) >= in.patience()
	var difference monitoring.Difference
	var stranger bool
	if in.reachesNode() {
		difference, stranger = e.strangerAt(in.node)
		s.Device = e.acceptable(in.node)
	}
	e.mu.Unlock()
	var relayProblem string
	if in.via != "" && in.assignment != nil {
		_, relayProblem = e.relayFor(e.config.Load(), in.via)
	}
	switch {
	case in.policy.Calendar != "" && !e.config.Load().operates(in.policy.Calendar, e.env.Now()) && (len(s.Items) == 0 || s.Worst() == alert.OK):
		s.Items = []monitoring.Verdict{{Priority: alert.NotMonitored, Message: "its calendar does not operate now"}}
	case stranger && s.Worst() == alert.OK:
		s.Items = in.policy.Judge(monitoring.Result{difference.Item(in.node, monitoring.Pending)})
	case relayProblem != "":
		s.Items = []monitoring.Verdict{{Priority: alert.Unknown, NoData: true, Message: relayProblem}}
	case in.assignment != nil && in.via == "" && !e.o.Agents.Presence(in.node).Connected:
		s.Items = []monitoring.Verdict{{Priority: alert.Unknown, NoData: true, Message: cmp.Or(e.o.Agents.Presence(in.node).Mismatch, "no agent is connected")}}
	case s.At.IsZero() && (len(s.Items) == 0 || s.Worst() == alert.OK):
		s.Items = []monitoring.Verdict{{Priority: alert.Unknown, NoData: true, Message: "not checked yet"}}
	case late && s.Worst() == alert.OK && in.assignment != nil:
		s.Items = []monitoring.Verdict{{Priority: alert.Unknown, NoData: true, Message: "the agent has sent no result for more than two intervals"}}
	case late && s.Worst() == alert.OK:
		s.Items = []monitoring.Verdict{{Priority: alert.Unknown, NoData: true, Message: stalled}}
	case late: // problems stay, but the other items are no longer known to be healthy
		for i, v := range s.Items {
			if v.Priority == alert.OK {
				s.Items[i] = monitoring.Verdict{Key: v.Key, Priority: alert.Unknown, NoData: true, Message: "no check has completed for more than two intervals"}
			}
		}
	default:
		s.Up = up
	}
	return s
}

// Summary condenses the latest results of a query's monitor and nodes, or of all.
func (e *Engine) Summary(ctx context.Context, q monitoring.Query) (s monitoring.Summary, _ error) {
	c, err := e.current(ctx)
	if err != nil {
		return s, err
	}
	for in := range c.selected(q, target{}) {
		if in.monitor != monitoring.AgentConnection && !e.absent(in) {
			status := e.status(in)
			s.Add(&in.policy.Check, &status)
		}
	}
	return s, nil
}
