package timeseries

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/util/annotations"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/samples"
)

// Limits of one query.
const (
	maxQueryBytes   = 16 << 10
	maxQuerySeries  = 100_000
	maxQuerySamples = 2_000_000 // in memory at once
	maxQueryTime    = 20 * time.Second
	maxSteps        = 11_000
)

var (
	promQL = sync.OnceValue(func() parser.Parser { return parser.NewParser(parser.Options{}) })
	engine = sync.OnceValue(func() *promql.Engine {
		return promql.NewEngine(promql.EngineOpts{
			MaxSamples: maxQuerySamples, Timeout: maxQueryTime, EnableAtModifier: true, EnableNegativeOffset: true, Parser: promQL(),
			NoStepSubqueryIntervalFn: func(int64) int64 { return time.Minute.Milliseconds() },
		})
	})

	errTooManySeries error = futago.Errorf(futago.CodeInvalid, "the query selects more than %d series", maxQuerySeries)
)

// parse also bounds subqueries, for whose steps the engine allocates before it counts samples.
func parse(query string, span time.Duration) (parser.Expr, error) {
	if len(query) > maxQueryBytes {
		return nil, futago.Errorf(futago.CodeInvalid, "the query is longer than %d bytes", maxQueryBytes)
	}
	expr, err := promQL().ParseExpr(query)
	if err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "%v", err)
	}
	parser.Inspect(expr, func(n parser.Node, path []parser.Node) error {
		sub, ok := n.(*parser.SubqueryExpr)
		if !ok {
			return nil
		}
		seconds, step := span.Seconds()+sub.Range.Seconds(), sub.Step
		for _, outer := range path {
			if s, ok := outer.(*parser.SubqueryExpr); ok {
				seconds += s.Range.Seconds()
			}
		}
		if step == 0 {
			step = time.Minute
		}
		if sub.RangeExpr != nil || sub.StepExpr != nil || seconds/step.Seconds() > maxQuerySamples {
			err = futago.Errorf(futago.CodeInvalid, "a subquery needs a literal range and step, and at most %d steps", maxQuerySamples)
		}
		return nil
	})
	return expr, err
}

// CheckQuery refuses an expression that a monitor cannot evaluate.
func CheckQuery(query string) error {
	expr, err := parse(query, 0)
	if err == nil && expr.Type() != parser.ValueTypeVector && expr.Type() != parser.ValueTypeScalar {
		return futago.Errorf(futago.CodeInvalid, "the result is a %s, not an instant vector or a scalar", parser.DocumentedType(expr.Type()))
	}
	return err
}

// querier is the storage of one query. It loads a series only while the engine iterates over it.
type querier struct {
	Source
	storage.LabelQuerier     // the engine only calls Close
	selected, held       int // series, and the points of open iterators
}

func (s Source) queryable() storage.Queryable {
	q := &querier{Source: s, LabelQuerier: storage.NoopQuerier()}
	return storage.QueryableFunc(func(_, _ int64) (storage.Querier, error) { return q, nil })
}

// Select implements storage.Querier. The engine always gives hints.
func (q *querier) Select(ctx context.Context, _ bool, hints *storage.SelectHints, matchers ...*labels.Matcher) storage.SeriesSet {
	sel, err := newSelector(matchers, hints.Start)
	if err != nil {
		return storage.ErrSeriesSet(err)
	}
	var v *view
	var found []samples.Series
	var set seriesSet
	err = q.each(ctx, sel, func(s samples.Series, l labels.Labels) error {
		if q.selected++; q.selected > maxQuerySeries {
			return errTooManySeries
		}
		id := s.ID
		found = append(found, s)
		set.rest = append(set.rest, &storage.SeriesEntry{Lset: l, SampleIteratorFn: func(done chunkenc.Iterator) chunkenc.Iterator {
			points, err := v.selected(ctx, id, sel.summary)
			return q.open(points, err, done)
		}})
		return nil
	})
	if err == nil {
		v, err = q.DB.view(ctx, found, hints.Start, hints.End)
	}
	if err != nil {
		return storage.ErrSeriesSet(err)
	}
	slices.SortFunc(set.rest, func(a, b storage.Series) int { return labels.Compare(a.Labels(), b.Labels()) })
	return &set
}

// iterator reads the points of one series, or reports why it has none.
type iterator struct {
	chunkenc.Iterator
	size int
	err  error
}

func (it *iterator) Err() error { return it.err }

// open bounds functions such as timestamp, which open all their series at once. The engine
// otherwise hands back the previous iterator.
func (q *querier) open(points []Point, err error, done chunkenc.Iterator) *iterator {
	if previous, ok := done.(*iterator); ok {
		q.held -= previous.size
	}
	if err == nil && q.held+len(points) > maxPoints {
		err = futago.Errorf(futago.CodeInvalid, "the query reads more than %d samples at once", maxPoints)
	}
	if err != nil {
		return &iterator{Iterator: chunkenc.NewNopIterator(), err: err}
	}
	floats := make([]promql.FPoint, len(points))
	for i, p := range points {
		floats[i] = promql.FPoint{T: p.T, F: p.V}
	}
	q.held += len(points)
	return &iterator{Iterator: promql.NewStorageSeries(promql.Series{Floats: floats}).Iterator(nil), size: len(points)}
}

// selected returns the samples of a series, or one field of its hourly summaries.
func (v *view) selected(ctx context.Context, series uint32, summary string) (points []Point, _ error) {
	if summary == "" {
		return v.points(ctx, series)
	}
	hours, err := v.hours(ctx, series)
	for _, h := range hours {
		points = append(points, Point{h.T, summaryFields[summary](h)})
	}
	return points, err
}

type seriesSet struct {
	at   storage.Series
	rest []storage.Series
}

func (s *seriesSet) Next() bool {
	if len(s.rest) == 0 {
		return false
	}
	s.at, s.rest = s.rest[0], s.rest[1:]
	return true
}

func (s *seriesSet) At() storage.Series              { return s.at }
func (*seriesSet) Err() error                        { return nil }
func (*seriesSet) Warnings() annotations.Annotations { return nil }

// evaluate runs a range query, or an instant one if step is 0. The result is only valid within use.
func (s Source) evaluate(ctx context.Context, query string, start, end time.Time, step time.Duration, use func(*promql.Result)) (err error) {
	expr, err := parse(query, end.Sub(start))
	if err != nil {
		return err
	}
	var q promql.Query
	if step == 0 {
		q, err = engine().NewInstantQuery(ctx, s.queryable(), nil, query, end)
	} else {
		q, err = engine().NewRangeQuery(ctx, s.queryable(), nil, query, start, end, step)
	}
	if err != nil {
		return futago.Errorf(futago.CodeInvalid, "%v", err)
	}
	defer q.Close()
	result := q.Exec(ctx)
	if s.Unfed != nil {
		*s.Unfed = q.Stats().Samples.TotalSamples == 0 && len(parser.ExtractSelectors(expr)) > 0
	}
	if ours, ok := errors.AsType[*futago.Error](result.Err); ok {
		return ours
	} else if result.Err == nil {
		use(result)
	}
	return result.Err
}

// Element is one series of an instant query's result.
type Element struct {
	// Labels lists its labels as name=value, without the metric name and the source's only node.
	Labels string
	Value  float64
}

// Instant evaluates an expression that [CheckQuery] accepts.
func (s Source) Instant(ctx context.Context, query string, at time.Time) (list []Element, err error) {
	err = s.evaluate(ctx, query, at, at, 0, func(r *promql.Result) {
		if scalar, ok := r.Value.(promql.Scalar); ok {
			list = []Element{{Value: scalar.V}}
		}
		vector, _ := r.Value.(promql.Vector)
		for _, e := range vector {
			var pairs []string
			e.Metric.Range(func(l labels.Label) {
				if l.Name != labelName && (l.Name != labelNode || s.Only == "") {
					pairs = append(pairs, l.Name+"="+l.Value)
				}
			})
			list = append(list, Element{strings.Join(pairs, ","), e.F})
		}
	})
	return list, err
}
