package timeseries

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/replica/samples"
)

// lookback is how old the sample of an instant selector may be, which is the engine's default.
const lookback = 5 * time.Minute

// Element is one series of an instant query's result.
type Element struct {
	// Labels lists its labels as name=value, without the metric name and the source's only node.
	Labels string
	Value  float64
	// All has every label but the metric name. Own lacks a label node that only Futago has added,
	// so it is what Prometheus would return.
	All, Own exposition.Labels
	// Node is the node that it comes from, or "". It need not be registered.
	Node futago.FacilityID
}

// Instant evaluates an expression that [CheckQuery] accepts.
func (s Source) Instant(ctx context.Context, query string, at time.Time) (list []Element, err error) {
	err = s.evaluate(ctx, monitorPool(), query, at, at, 0, func(r *promql.Result, o *offer) {
		if scalar, ok := r.Value.(promql.Scalar); ok {
			list = []Element{{Value: scalar.V}}
		}
		vector, _ := r.Value.(promql.Vector)
		for _, sample := range vector {
			list = append(list, s.element(sample, o))
		}
	})
	return list, err
}

func (s Source) element(sample promql.Sample, o *offer) Element {
	e := Element{Value: sample.F, Node: o.nodeOf(sample.Metric)}
	var pairs []string
	sample.Metric.Range(func(l labels.Label) {
		if l.Name == labelName {
			return
		}
		e.All = append(e.All, exposition.Label{Name: l.Name, Value: l.Value})
		if l.Name != labelNode || l.Value != string(s.Only) {
			pairs = append(pairs, l.Name+"="+l.Value)
		}
	})
	e.Labels, e.Own = strings.Join(pairs, ","), slices.Clone(e.All)
	if o.isOffered(sample.Metric) {
		e.Own = e.Own.Without(labelNode)
	}
	return e
}

// Reads returns the metric names that a query selects, and how far back it reads. A selector
// without a fixed name adds "".
func Reads(query string) (names []string, reach time.Duration, _ error) {
	expr, err := parse(valueLists{}.shorten(query), 0, new(patternCost))
	if err != nil {
		return nil, 0, err
	}
	for _, matchers := range parser.ExtractSelectors(expr) {
		names = append(names, newSelector(matchers, nil, 0).filter.Name)
	}
	now := time.Now().Truncate(time.Millisecond)
	first, _ := promql.FindMinMaxTime(&parser.EvalStmt{Expr: expr, Start: now, End: now, LookbackDelta: lookback})
	return names, now.Sub(time.UnixMilli(first)), nil
}

// EachInput visits the series that a query selects, of any age, with their labels job and instance.
func (s Source) EachInput(ctx context.Context, query string, visit func(_ *samples.Series, job, instance string)) error {
	expr, err := parse(query, 0, new(patternCost))
	if err != nil {
		return err
	}
	for _, matchers := range parser.ExtractSelectors(expr) {
		err := s.each(ctx, newSelector(matchers, nil, 0), func(series samples.Series, own labels.Labels) error {
			visit(&series, own.Get(exposition.Job), own.Get(exposition.Instance))
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
