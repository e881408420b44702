package timeseries

import (
	"cmp"
	"maps"
	"strings"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/compiled"
)

const (
	// maxLabelBytes limits the labels of one series, and maxPatternMemory the patterns of one query.
	maxLabelBytes    = 64 << 10
	maxPatternMemory = 16 << 20
	// maxReplaceSteps limits one call of label_replace, which the engine does not interrupt.
	maxReplaceSteps = 2e9

	seriesBytes = 256 // in the engine, besides labels and points
	pointBytes  = 16
	// preallocated is up to how many points the engine allocates for a series before it has any.
	preallocated = 5000
	// numberBytes is the longest number that count_values writes.
	numberBytes = 330
)

// patternCost sums the memory of a query's regular expressions.
type patternCost int64

func (sum *patternCost) add(pattern string) error {
	c, _ := compiled.Estimate("^(?s:" + pattern + ")$") // the engine reports syntax errors
	*sum += patternCost(c.Bytes + c.OnePass + c.Running)
	if *sum > maxPatternMemory {
		return futago.Errorf(futago.CodeInvalid, "the regular expressions of the query need more than %d MiB of memory", maxPatternMemory>>20)
	}
	// A list of names, as dashboards write it, is matched without a regular expression.
	if c.Steps > compiled.MaxSteps && strings.ContainsAny(pattern, "{*+?") {
		return futago.Errorf(futago.CodeInvalid, "the regular expression %.40q needs %d steps for each character, and the limit is %d", pattern, c.Steps, compiled.MaxSteps)
	}
	return nil
}

// addMatchers works on the text, because the parser compiles them.
func (sum *patternCost) addMatchers(query string) error {
	for _, pattern := range patternsOf(query) {
		if err := sum.add(pattern); err != nil {
			return err
		}
	}
	return nil
}

// shape is an upper bound for the result of an expression. The numbers can exceed any integer.
type shape struct {
	series float64
	labels map[string]float64 // the longest value of each; shared, so copy it to change it
	// bytes is the memory of the result, and peak the most that is needed on the way to it.
	bytes, peak float64
}

func (s shape) with(name string, length float64) shape {
	grown := map[string]float64{}
	maps.Copy(grown, s.labels)
	grown[name], s.labels = max(grown[name], length), grown
	return s
}

func (s shape) labelBytes() (sum float64) {
	for name, length := range s.labels {
		sum += float64(len(name)+4) + length
	}
	return sum
}

// grid is the times at which an expression is evaluated.
type grid struct{ seconds, steps float64 }

func (g grid) within(sub *parser.SubqueryExpr) grid {
	seconds := g.seconds + sub.Range.Seconds()
	return grid{seconds, seconds/cmp.Or(sub.Step, time.Minute).Seconds() + 1}
}

// estimate bounds the memory of a query before the engine allocates it. The engine itself
// counts only samples, and neither labels nor the space that it reserves for points.
type estimate struct {
	root       parser.Expr
	grid       grid
	maxSamples float64
	// selected has what each selector found, by its first matcher.
	selected map[*labels.Matcher]shape
	// guards count the series that depend on the values of samples.
	guards map[parser.Expr]*guard
	// children are as first seen, because the engine replaces subqueries with their results.
	children map[parser.Expr][]parser.Expr
	err      error
}

func (e *estimate) peak() (float64, error) {
	s := e.of(e.root, e.grid)
	return s.peak, e.err
}

func (e *estimate) childrenOf(node parser.Expr) []parser.Expr {
	list, known := e.children[node]
	if !known {
		for _, child := range parser.Children(node) {
			if expr, ok := child.(parser.Expr); ok {
				list = append(list, expr)
			}
		}
		e.children[node] = list
	}
	return list
}

func text(e parser.Expr) string {
	switch e := e.(type) {
	case *parser.StringLiteral:
		return e.Val
	case *parser.ParenExpr:
		return text(e.Expr)
	case *parser.StepInvariantExpr:
		return text(e.Expr)
	}
	return ""
}

func (e *estimate) of(node parser.Expr, g grid) shape {
	inner := g
	switch n := node.(type) {
	case *parser.StringLiteral:
		return shape{}
	case *parser.ParenExpr:
		return e.of(n.Expr, g)
	case *parser.MatrixSelector:
		return e.of(n.VectorSelector, grid{}) // its points are read one series at a time
	case *parser.StepInvariantExpr:
		inner = grid{steps: 1}
	case *parser.SubqueryExpr:
		inner = g.within(n)
	}
	var inputs []shape
	var held, peak float64
	for _, child := range e.childrenOf(node) {
		s := e.of(child, inner)
		inputs, held, peak = append(inputs, s), held+s.bytes, max(peak, held+s.peak)
	}
	if e.guards[node] != nil { // which copies an input
		held *= 2
	}
	if _, ok := node.(*parser.SubqueryExpr); ok {
		s := inputs[0]
		s.peak += inner.steps * pointBytes // its statistics
		return s
	}
	s := e.result(node, inputs, g)
	size := s.labelBytes()
	if size > maxLabelBytes {
		e.err, s.labels = futago.Errorf(futago.CodeInvalid, "the query can build labels of more than %d KiB for one series", maxLabelBytes>>10), nil
	}
	s.series = min(s.series, e.maxSamples)
	s.bytes = s.series * (seriesBytes + 2*size + pointBytes*min(g.steps, preallocated))
	if g.steps > preallocated {
		s.bytes += 2 * pointBytes * min(s.series*g.steps, e.maxSamples)
	}
	s.peak = max(peak, held+s.bytes)
	return s
}

// result returns the series and labels of a node.
func (e *estimate) result(node parser.Expr, inputs []shape, g grid) shape {
	if node.Type() == parser.ValueTypeScalar {
		return shape{series: 1}
	}
	switch n := node.(type) {
	case *parser.VectorSelector:
		s := e.selected[n.LabelMatchers[0]]
		for _, m := range n.LabelMatchers { // absent returns them
			if m.Type == labels.MatchEqual && s.series == 0 {
				s = s.with(m.Name, float64(len(m.Value)))
			}
		}
		return s
	case *parser.Call:
		if n.Func.Name == "label_replace" {
			c, _ := compiled.Estimate(text(n.Args[4])) // the engine reports syntax errors
			if inputs[0].series*inputs[0].labels[text(n.Args[3])]*float64(c.Worst) > maxReplaceSteps {
				e.err = futago.Errorf(futago.CodeInvalid, "the regular expression of label_replace is too costly for so many or so long labels")
			}
		}
		return call(n, inputs)
	case *parser.AggregateExpr:
		return e.aggregate(n, inputs[0], g)
	case *parser.BinaryExpr:
		return e.binary(n, inputs[0], inputs[1], g)
	}
	return inputs[0]
}

func call(n *parser.Call, inputs []shape) shape {
	s := shape{series: 1}
	for i, arg := range n.Args {
		if t := arg.Type(); t == parser.ValueTypeVector || t == parser.ValueTypeMatrix {
			s = inputs[i]
			break
		}
	}
	switch n.Func.Name {
	case "absent", "absent_over_time":
		s.series = 1
	case "label_join":
		var length float64
		for _, source := range n.Args[3:] {
			length += s.labels[text(source)] + float64(len(text(n.Args[2])))
		}
		return s.with(text(n.Args[1]), length)
	case "label_replace":
		replacement := text(n.Args[2])
		return s.with(text(n.Args[1]), float64(len(replacement))+float64(strings.Count(replacement, "$"))*s.labels[text(n.Args[3])])
	}
	return s
}

func (e *estimate) aggregate(n *parser.AggregateExpr, s shape, g grid) shape {
	switch {
	case n.Op == parser.COUNT_VALUES:
		if g.steps > 1 {
			s.series = e.guard(n, &n.Expr, guard{grouping: n.Grouping, without: n.Without}).total
		}
		return s.with(text(n.Param), numberBytes)
	case n.Op == parser.TOPK || n.Op == parser.BOTTOMK || n.Without:
	case len(n.Grouping) == 0:
		return shape{series: 1}
	}
	return s
}

func (e *estimate) binary(n *parser.BinaryExpr, many, one shape, g grid) shape {
	m, side := n.VectorMatching, &n.RHS
	if n.LHS.Type() == parser.ValueTypeScalar || m != nil && m.Card == parser.CardOneToMany {
		many, one, side = one, many, &n.LHS
	}
	switch {
	case n.Op == parser.LOR:
		many.series, many.labels = many.series+one.series, maps.Collect(maps.All(many.labels))
		for name, length := range one.labels {
			many.labels[name] = max(many.labels[name], length)
		}
	case m != nil && len(m.Include) > 0:
		many.labels = maps.Collect(maps.All(many.labels))
		for _, name := range m.Include {
			many.labels[name] = max(many.labels[name], one.labels[name])
		}
		if g.steps > 1 { // each change of the copied labels starts new series
			many.series *= e.guard(n, side, guard{grouping: m.MatchingLabels, without: !m.On, copied: m.Include}).most
		}
	}
	return many
}
