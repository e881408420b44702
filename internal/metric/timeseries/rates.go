package timeseries

import (
	"slices"
	"time"

	"github.com/prometheus/prometheus/promql/parser"
)

// gapTolerant are the functions whose result does not depend on how much of their range has samples.
var gapTolerant = []string{"absent_over_time", "avg_over_time", "deriv", "last_over_time", "max_over_time", "min_over_time", "predict_linear", "present_over_time", "quantile_over_time"}

// RatesOf returns the ranges of a query whose values a gap lowers. inverts says that a lower or
// missing value may raise the query's result, or add a series to it. An invalid query has neither.
func RatesOf(query string) (ranges []time.Duration, inverts bool) {
	expr, err := parse(valueLists{}.shorten(query), 0, new(patternCost))
	if err != nil {
		return nil, false
	}
	parser.Inspect(expr, func(n parser.Node, _ []parser.Node) error {
		inverts = inverts || inverting(n)
		call, isCall := n.(*parser.Call)
		if !isCall || slices.Contains(gapTolerant, call.Func.Name) {
			return nil
		}
		for _, arg := range call.Args {
			selector, hasRange := arg.(*parser.MatrixSelector)
			if hasRange {
				ranges = append(ranges, selector.Range)
			}
		}
		return nil
	})
	return ranges, inverts
}

func inverting(n parser.Node) bool {
	switch n := n.(type) {
	case *parser.Call:
		return n.Func.Name == "absent"
	case *parser.UnaryExpr:
		return n.Op == parser.SUB
	case *parser.BinaryExpr:
		left := len(parser.ExtractSelectors(n.LHS)) > 0
		right := len(parser.ExtractSelectors(n.RHS)) > 0
		switch n.Op {
		case parser.ADD, parser.MUL, parser.LAND, parser.LOR:
			return false
		case parser.DIV: // both rates of a ratio are lowered alike
			return right && !left
		case parser.GTR, parser.GTE, parser.SUB, parser.LUNLESS:
			return right
		case parser.LSS, parser.LTE:
			return left
		}
		return left || right
	}
	return false
}
