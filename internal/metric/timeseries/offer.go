package timeseries

import (
	"slices"
	"sync"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/util/annotations"

	"github.com/futago/futago/internal/metric/exposition"
)

// offerFunction adds the label node to the series of a vector that lack it. The parser does not know it.
var offerFunction = &parser.Function{Name: "futago_node", ArgTypes: []parser.ValueType{parser.ValueTypeVector, parser.ValueTypeString}, ReturnType: parser.ValueTypeVector}

// offering has the origins of queries in progress, by the function's second argument.
var offering sync.Map

func init() {
	promql.FunctionCalls[offerFunction.Name] = func(in []promql.Vector, _ promql.Matrix, args parser.Expressions, h *promql.EvalNodeHelper) (promql.Vector, annotations.Annotations) {
		found, _ := offering.Load(args[1])
		o, _ := found.(*offer)
		out := h.Out
		for _, s := range in[0] {
			s.Metric = o.cached(s.Metric)
			out = append(out, s)
		}
		return out, nil
	}
}

// offer gives the label node to each operator of a query that names it. No other operator sees it,
// so a query for Prometheus has Prometheus's result.
type offer struct {
	*origins
	key *parser.StringLiteral
	// resultOnly says that no operator gets the label, even if it names it.
	resultOnly bool
	// result says what the query has done with the node.
	result nodeUse
	// computesNode says that a function sets the label, which is then the result's own.
	computesNode bool
	// namesAlias says that an operator names exported_node, and dropsAlias that one removes it.
	namesAlias, dropsAlias bool
	// built saves building the same labels at each step.
	built map[uint64][2]labels.Labels
}

// nodeUse is what has become of the node in the result of an expression.
type nodeUse int

const (
	nodeDropped nodeUse = iota // by an aggregation or a match
	nodeImplied                // by the instance
	nodeNamed                  // and so a label
)

func newOffer(root parser.Expr, resultOnly bool) *offer {
	o := &offer{resultOnly: resultOnly, origins: newOrigins(), key: new(parser.StringLiteral), built: map[uint64][2]labels.Labels{}}
	o.result = o.visit(root)
	return o
}

func (o *offer) start() (stop func()) {
	offering.Store(parser.Expr(o.key), o)
	return func() { offering.Delete(parser.Expr(o.key)) }
}

func (o *offer) cached(l labels.Labels) labels.Labels {
	hash := l.Hash()
	pair, found := o.built[hash]
	if !found || !labels.Equal(pair[0], l) {
		pair = [2]labels.Labels{l, o.offer(l)}
		o.built[hash] = pair
	}
	return pair[1]
}

// give has an input carry the node.
func (o *offer) give(input *parser.Expr) {
	*input = &parser.Call{Func: offerFunction, Args: parser.Expressions{*input, o.key}}
}

// names reports whether a list of labels has node. With removes, the operator discards them.
func (o *offer) names(list []string, removes bool) bool {
	if o.resultOnly {
		return false
	}
	if slices.Contains(list, exposition.ExportedNode) {
		o.namesAlias, o.dropsAlias = true, o.dropsAlias || removes
	}
	return slices.Contains(list, labelNode)
}

// aliased gives a series' own node its former name too, or only that if the query removes it.
func (o *offer) aliased(l labels.Labels) labels.Labels {
	if !o.namesAlias || !l.Has(labelNode) || !l.Has(exposition.Instance) || l.Has(exposition.ExportedNode) {
		return l
	}
	b := labels.NewBuilder(l).Set(exposition.ExportedNode, l.Get(labelNode))
	if o.dropsAlias {
		b.Del(labelNode)
	}
	return b.Labels()
}

func (o *offer) visit(node parser.Node) nodeUse {
	switch n := node.(type) {
	case *parser.VectorSelector:
		return nodeImplied
	case *parser.AggregateExpr:
		return o.aggregate(n)
	case *parser.BinaryExpr:
		return o.binary(n)
	}
	use := nodeDropped
	for _, child := range parser.Children(node) {
		use = max(use, o.visit(child))
	}
	if call, ok := node.(*parser.Call); ok {
		return o.call(call, use)
	}
	return use
}

func (o *offer) call(n *parser.Call, input nodeUse) nodeUse {
	var sources parser.Expressions
	switch n.Func.Name {
	case "scalar":
		return nodeDropped
	case "label_replace":
		sources = n.Args[3:4]
	case "label_join":
		sources = n.Args[3:]
	default:
		return input
	}
	o.computesNode = o.computesNode || text(n.Args[1]) == labelNode
	for _, source := range sources {
		if o.names([]string{text(source)}, false) && input != nodeNamed {
			o.give(&n.Args[0])
			input = nodeNamed
		}
	}
	if text(n.Args[1]) == labelNode {
		return nodeNamed
	}
	return input
}

func (o *offer) aggregate(n *parser.AggregateExpr) nodeUse {
	if n.Param != nil {
		o.visit(n.Param)
	}
	input, named := o.visit(n.Expr), o.names(n.Grouping, n.Without)
	keepsSeries := n.Op == parser.TOPK || n.Op == parser.BOTTOMK
	switch {
	case named && !n.Without:
		o.give(&n.Expr)
		return nodeNamed
	case keepsSeries, n.Without && !named:
		return input
	}
	return nodeDropped
}

func (o *offer) binary(n *parser.BinaryExpr) nodeUse {
	many, one, m := o.visit(n.LHS), o.visit(n.RHS), n.VectorMatching
	if n.LHS.Type() == parser.ValueTypeScalar || n.RHS.Type() == parser.ValueTypeScalar {
		return max(many, one)
	}
	listed, copied := o.names(m.MatchingLabels, !m.On), o.names(m.Include, false)
	matched := listed == m.On
	oneSide := &n.RHS
	if m.Card == parser.CardOneToMany {
		many, one, oneSide = one, many, &n.LHS
	}
	switch {
	case matched && (m.On || max(many, one) == nodeNamed):
		o.give(&n.LHS)
		o.give(&n.RHS)
		return nodeNamed
	case copied:
		o.give(oneSide)
		return nodeNamed
	case n.Op == parser.LOR:
		return max(many, one)
	case m.Card != parser.CardOneToOne:
		return many
	case matched:
		return min(many, one)
	}
	return nodeDropped
}

// finish adds the node to a result that has kept it.
func (o *offer) finish(value parser.Value) {
	if o.result == nodeDropped {
		return
	}
	switch v := value.(type) {
	case promql.Vector:
		for i := range v {
			v[i].Metric = o.offer(v[i].Metric)
		}
	case promql.Matrix:
		for i := range v {
			v[i].Metric = o.offer(v[i].Metric)
		}
	}
}

// isOffered reports whether a result has the label node only because its instance implies it.
func (o *offer) isOffered(l labels.Labels) bool {
	node := l.Get(labelNode)
	return !o.computesNode && !o.own[node] && node == string(o.implied(l))
}
