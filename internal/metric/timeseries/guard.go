package timeseries

import (
	"math"
	"slices"
	"sync"

	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/util/annotations"
)

// guard watches the input of an operator whose number of series depends on the samples. The
// engine evaluates all of an input before the operator, so the guard can stop it in time.
type guard struct {
	grouping []string
	without  bool
	// copied are the labels that tell the variants of a group apart. Without any, values do.
	copied []string

	key      *parser.StringLiteral
	seen     map[[2]uint64]bool
	variants map[uint64]int
	// total and most are estimates of all variants, and of those in one group. They stay a
	// quarter ahead, so that the query is rarely estimated again.
	total, most float64
	grown       func() error
}

// guardFunction passes its vector on. The parser does not know it, so no query can call it.
var guardFunction = &parser.Function{Name: "futago_guard", ArgTypes: []parser.ValueType{parser.ValueTypeVector, parser.ValueTypeString}, ReturnType: parser.ValueTypeVector}

// running has the guards of queries in progress, by their key, which is the function's second argument.
var running sync.Map

func init() {
	promql.FunctionCalls[guardFunction.Name] = func(in []promql.Vector, _ promql.Matrix, args parser.Expressions, h *promql.EvalNodeHelper) (promql.Vector, annotations.Annotations) {
		found, _ := running.Load(args[1])
		if g, ok := found.(*guard); ok {
			if err := g.see(in[0]); err != nil {
				panic(err) // as the engine's own functions fail
			}
		}
		return append(h.Out, in[0]...), nil
	}
}

// guard returns the guard of an operator, and first puts it around the input.
func (e *estimate) guard(operator parser.Expr, input *parser.Expr, g guard) *guard {
	if e.guards[operator] == nil {
		g.grouping, g.copied = slices.Sorted(slices.Values(g.grouping)), slices.Sorted(slices.Values(g.copied))
		g.key, g.seen, g.variants, g.total, g.most = new(parser.StringLiteral), map[[2]uint64]bool{}, map[uint64]int{}, 1, 1
		*input = &parser.Call{Func: guardFunction, Args: parser.Expressions{*input, g.key}}
		e.guards[operator] = &g
	}
	return e.guards[operator]
}

// watch has the guards call grown when the estimate has changed, until stop.
func (e *estimate) watch(grown func() error) (stop func()) {
	for _, g := range e.guards {
		g.grown = grown
		running.Store(parser.Expr(g.key), g)
	}
	return func() {
		for _, g := range e.guards {
			running.Delete(parser.Expr(g.key))
		}
	}
}

func (g *guard) see(v promql.Vector) error {
	var buf []byte
	most := 0
	for _, s := range v {
		group, variant := uint64(0), math.Float64bits(s.F)
		if g.without {
			group, buf = s.Metric.HashWithoutLabels(buf, g.grouping...)
		} else {
			group, buf = s.Metric.HashForLabels(buf, g.grouping...)
		}
		if len(g.copied) > 0 {
			variant, buf = s.Metric.HashForLabels(buf, g.copied...)
		}
		if key := [2]uint64{group, variant}; !g.seen[key] {
			g.seen[key] = true
			g.variants[group]++
			most = max(most, g.variants[group])
		}
	}
	if float64(len(g.seen)) <= g.total && float64(most) <= g.most {
		return nil
	}
	g.total, g.most = max(g.total, float64(len(g.seen)*5/4)), max(g.most, float64(most*5/4))
	return g.grown()
}
