package timeseries

import (
	"slices"

	"github.com/prometheus/prometheus/promql/parser"

	"github.com/futago/futago/internal/metric/exposition"
)

// Adapted is a query that was written for Prometheus, where series have no label node.
type Adapted struct {
	Query string
	// Metrics are those that it selects by name, and Labels those that it selects, groups or matches by.
	Metrics, Labels []string
	// SetsInstance says that it computes the label instance, which the label node does not follow.
	SetsInstance bool
}

// Adapt adds node to each aggregation by instance, so that a rule's alerts and series keep their node.
func Adapt(query string) (Adapted, error) {
	a, changed := Adapted{Query: query}, false
	expr, err := parse(query, 0, new(patternCost))
	if err != nil {
		return a, err
	}
	parser.Inspect(expr, func(node parser.Node, _ []parser.Node) error {
		switch n := node.(type) {
		case *parser.AggregateExpr:
			a.Labels = append(a.Labels, n.Grouping...)
			if onlyInstance(n.Grouping) {
				n.Grouping, changed = append(n.Grouping, labelNode), true
			}
		case *parser.BinaryExpr:
			if m := n.VectorMatching; m != nil {
				a.Labels = slices.Concat(a.Labels, m.MatchingLabels, m.Include)
			}
		case *parser.Call:
			if n.Func.Name == "label_replace" || n.Func.Name == "label_join" {
				a.SetsInstance, a.Labels = a.SetsInstance || text(n.Args[1]) == exposition.Instance, append(a.Labels, text(n.Args[1]))
			}
		case *parser.VectorSelector:
			a.Metrics = append(a.Metrics, n.Name)
			for _, m := range n.LabelMatchers {
				a.Labels = append(a.Labels, m.Name)
			}
		}
		return nil
	})
	if changed {
		a.Query = expr.String()
	}
	return a, nil
}

// hideNode keeps the label node from changing the result of a query that handles instance but
// not node, as a dashboard for Prometheus does. It reports whether it has changed the query.
func hideNode(expr parser.Expr) (changed bool) {
	// visit reports whether a result may have an instance without its node.
	var visit func(parser.Node) bool
	visit = func(node parser.Node) (bare bool) {
		for _, child := range parser.Children(node) {
			bare = visit(child) || bare
		}
		switch n := node.(type) {
		case *parser.AggregateExpr:
			if n.Without && onlyInstance(n.Grouping) {
				n.Grouping, changed = append(n.Grouping, labelNode), true
			} else if !n.Without && n.Op != parser.TOPK && n.Op != parser.BOTTOMK {
				return onlyInstance(n.Grouping)
			}
		case *parser.BinaryExpr:
			switch m := n.VectorMatching; {
			case m == nil:
			case m.On:
				return bare || onlyInstance(m.MatchingLabels)
			case onlyInstance(m.MatchingLabels), bare && !slices.Contains(m.MatchingLabels, labelNode):
				m.MatchingLabels, changed = append(m.MatchingLabels, labelNode), true
			}
		}
		return bare
	}
	visit(expr)
	return changed
}

func onlyInstance(labels []string) bool {
	return slices.Contains(labels, exposition.Instance) && !slices.Contains(labels, labelNode)
}
