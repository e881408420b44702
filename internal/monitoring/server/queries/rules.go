package queries

import (
	"context"
	"fmt"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/node"
)

// rule evaluates an alerting or recording rule.
func (q *query) rule() monitoring.Checker {
	c := q.Query
	rule, err := promalert.Compile(c)
	if err != nil {
		return monitoring.Constant(err)
	}
	state := &ruleState{query: q}
	return func(ctx context.Context) monitoring.Result {
		var unfed bool
		now := time.Now()
		elements, err := q.run(ctx, &unfed)
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		if c.Record != "" {
			return recorded(c, elements, unfed)
		}
		if len(elements) > monitoring.MaxItems {
			return monitoring.Unknown(fmt.Sprintf("the query returned %d series; the limit is %d", len(elements), monitoring.MaxItems))
		}
		nodes, found := q.o.Nodes(), make([]promalert.Firing, len(elements))
		for i, el := range elements {
			if ctx.Err() != nil {
				return monitoring.Unknown("the templates of labels and annotations took longer than the timeout")
			}
			found[i] = rule.Expand(el.All, el.Value, func(labels exposition.Labels) futago.FacilityID {
				if !q.OnOtherNodes {
					return ""
				}
				return nodeOfAlert(nodes, el, labels)
			})
			if el.Own.Get(exposition.Node)+c.Labels[exposition.Node] == "" {
				delete(found[i].Labels, exposition.Node) // only Futago has added it
			}
		}
		r := state.update(ctx, found, now)
		if len(r) == 0 && unfed {
			return r.OrUnknown("the query's selectors found no samples")
		} else if len(q.Policy.Select(append(monitoring.Result{}, r...))) == 0 { //nolint:contextcheck // it has its own time limit
			return monitoring.Result{{Message: "the query matches nothing"}}
		}
		return r
	}
}

// nodeOfAlert returns the node of an alert's series, unless the rule's labels name another.
func nodeOfAlert(nodes *node.Index, el timeseries.Element, labels exposition.Labels) futago.FacilityID {
	_, registered := nodes.Node(el.Node)
	if registered && labels.Get(exposition.Node) == el.All.Get(exposition.Node) {
		return el.Node
	}
	return promalert.Registered(nodes, labels)
}

// recorded packs the result of a recording rule. Each series stays with the node that it came from.
func recorded(c *monitoring.PromQL, elements []timeseries.Element, unfed bool) monitoring.Result {
	var p exposition.Packer
	nodes := map[string]futago.FacilityID{}
	for _, el := range elements {
		for name, value := range c.Labels {
			el.Own = el.Own.Set(name, value)
		}
		instance := el.Own.Get(exposition.Instance)
		if node, seen := nodes[instance]; instance == "" || (seen && node != el.Node) {
			el.Node = "" // its labels must tell
		}
		nodes[instance] = el.Node
		if err := p.Add(&exposition.Sample{Name: c.Record, Labels: el.Own, Value: el.Value}); err != nil {
			return monitoring.Unknown(err.Error())
		}
	}
	item := monitoring.Item{Message: fmt.Sprintf("%d series of %s", p.Count, c.Record), Samples: &monitoring.Samples{Series: p.Packed, Nodes: nodes}}
	if p.Count == 0 && unfed {
		item.Outcome, item.Empty, item.Message = monitoring.NoData, true, "the query's selectors found no samples"
	}
	return monitoring.Result{item}
}
