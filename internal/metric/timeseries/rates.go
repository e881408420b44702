package timeseries

import (
	"slices"
	"time"

	"github.com/prometheus/prometheus/promql/parser"
)

// gapTolerant are the functions whose result does not depend on how much of their range has samples.
var gapTolerant = []string{"absent_over_time", "avg_over_time", "deriv", "last_over_time", "max_over_time", "min_over_time", "predict_linear", "present_over_time", "quantile_over_time"}

// gapBridging are the functions that need samples only at the ends of their range.
var gapBridging = []string{"delta", "idelta", "increase", "irate", "rate"}

// RateRange is the range of a function whose value a gap lowers.
type RateRange struct {
	Length time.Duration
	// Bridges says that the value is right while the range has samples on both sides of the gap.
	Bridges bool
}

// RatesOf returns the ranges of a query whose values a gap lowers. inverts says that a lower or
// missing value may raise the query's result, or add a series to it. An invalid query has neither.
func RatesOf(query string) (ranges []RateRange, inverts bool) {
	expr, err := parse(valueLists{}.shorten(query), 0, new(patternCost))
	if err != nil {
		return nil, false
	}
	readsSeries := seriesReaders(expr)
	parser.Inspect(expr, func(n parser.Node, _ []parser.Node) error {
		inverts = inverts || inverting(n, readsSeries)
		call, isCall := n.(*parser.Call)
		if !isCall || slices.Contains(gapTolerant, call.Func.Name) {
			return nil
		}
		for _, arg := range call.Args {
			selector, hasRange := arg.(*parser.MatrixSelector)
			if hasRange {
				ranges = append(ranges, RateRange{Length: selector.Range, Bridges: slices.Contains(gapBridging, call.Func.Name)})
			}
		}
		return nil
	})
	return ranges, inverts
}

// seriesReaders returns the parts of a query that contain a selector.
func seriesReaders(expr parser.Expr) map[parser.Node]bool {
	found := map[parser.Node]bool{}
	parser.Inspect(expr, func(n parser.Node, path []parser.Node) error {
		if _, selects := n.(*parser.VectorSelector); !selects {
			return nil
		}
		found[n] = true
		for i := len(path) - 1; i >= 0 && !found[path[i]]; i-- {
			found[path[i]] = true
		}
		return nil
	})
	return found
}

func inverting(n parser.Node, readsSeries map[parser.Node]bool) bool {
	switch n := n.(type) {
	case *parser.Call:
		return n.Func.Name == "absent"
	case *parser.UnaryExpr:
		return n.Op == parser.SUB
	case *parser.BinaryExpr:
		left := readsSeries[n.LHS]
		right := readsSeries[n.RHS]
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
