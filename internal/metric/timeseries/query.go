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
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/replica/samples"
)

// Limits of one query.
const (
	maxQueryBytes   = 16 << 10
	maxQuerySeries  = 100_000
	maxQuerySamples = 2_000_000 // in memory at once
	maxQueryTime    = 20 * time.Second
	maxSteps        = 11_000

	selectedBytes = 640 // of a series that a selector has found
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
func parse(query string, span time.Duration, patterns *patternCost) (parser.Expr, error) {
	if len(query) > maxQueryBytes {
		return nil, futago.Errorf(futago.CodeInvalid, "the query is longer than %d bytes", maxQueryBytes)
	}
	if err := patterns.addMatchers(query); err != nil {
		return nil, err
	}
	expr, err := promQL().ParseExpr(query)
	if err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "%v", err)
	}
	parser.Inspect(expr, func(n parser.Node, path []parser.Node) error {
		if call, ok := n.(*parser.Call); ok && call.Func.Name == "label_replace" && err == nil {
			err = patterns.add(text(call.Args[4]))
		}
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
	expr, err := parse(query, 0, new(patternCost))
	if err == nil && expr.Type() != parser.ValueTypeVector && expr.Type() != parser.ValueTypeScalar {
		return futago.Errorf(futago.CodeInvalid, "the result is a %s, not an instant vector or a scalar", parser.DocumentedType(expr.Type()))
	} else if err != nil {
		return err
	}
	q, err := Source{}.querier(&pool{limit: monitorPool().limit}).prepare(context.Background(), query, time.Unix(0, 0), time.Unix(0, 0), 0)
	if err == nil {
		q.Close()
	}
	return err
}

// querier is the storage of one query. It loads a series only while the engine iterates over it.
type querier struct {
	Source
	storage.LabelQuerier // the engine only calls Close
	reservation

	selected, held, read int // series, the points of open iterators, and all points
	selectors            int
	keepsPoints          bool // the result has all that is read
	patterns             patternCost
	estimate             estimate
	engineBytes          float64 // the estimate's last result
	failure              error   // of a selector
}

func (s Source) querier(memory *pool) *querier {
	return &querier{Source: s, LabelQuerier: storage.NoopQuerier(), reservation: reservation{pool: memory}}
}

func (q *querier) reestimate() (err error) {
	if q.engineBytes, err = q.estimate.peak(); err != nil {
		return err
	}
	return q.reserve()
}

// reserve counts the patterns twice, because the engine parses the query again, and a point
// as it is decoded, copied and in the engine's window.
func (q *querier) reserve() error {
	points := 3 * q.held
	if q.keepsPoints {
		points += 2 * min(q.read, maxQuerySamples)
	}
	return q.raise(q.engineBytes + float64(2*q.patterns) + float64(q.selected)*selectedBytes + float64(points)*pointBytes)
}

// Select implements storage.Querier. The engine always gives hints, and calls it for every
// selector before it evaluates anything.
func (q *querier) Select(ctx context.Context, _ bool, hints *storage.SelectHints, matchers ...*labels.Matcher) storage.SeriesSet {
	var set *seriesSet
	if q.failure == nil {
		set, q.failure = q.find(ctx, hints, matchers)
	}
	if q.failure == nil && len(q.estimate.selected) == q.selectors {
		q.failure = q.reestimate()
	}
	if q.failure != nil {
		return storage.ErrSeriesSet(q.failure)
	}
	return set
}

func (q *querier) find(ctx context.Context, hints *storage.SelectHints, matchers []*labels.Matcher) (*seriesSet, error) {
	sel, err := newSelector(matchers, hints.Start)
	if err != nil {
		return nil, err
	}
	longest := map[string]float64{}
	var v *view
	var found []samples.Series
	set := &seriesSet{failure: &q.failure}
	err = q.each(ctx, sel, func(s samples.Series, l labels.Labels) error {
		q.selected++
		if q.selected > maxQuerySeries {
			return errTooManySeries
		}
		id := s.ID
		found = append(found, s)
		set.rest = append(set.rest, &storage.SeriesEntry{Lset: l, SampleIteratorFn: func(done chunkenc.Iterator) chunkenc.Iterator {
			points, err := v.selected(ctx, id, sel.summary)
			return q.open(points, err, done)
		}})
		l.Range(func(l labels.Label) { longest[l.Name] = max(longest[l.Name], float64(len(l.Value))) })
		return q.reserve()
	})
	if err == nil {
		v, err = q.DB.view(ctx, found, hints.Start, hints.End)
	}
	q.estimate.selected[matchers[0]] = shape{series: float64(len(found)), labels: longest}
	slices.SortFunc(set.rest, func(a, b storage.Series) int { return labels.Compare(a.Labels(), b.Labels()) })
	return set, err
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
	if err == nil {
		q.held, q.read = q.held+len(points), q.read+len(points)
		err = q.reserve()
	}
	if err != nil {
		return &iterator{Iterator: chunkenc.NewNopIterator(), err: err}
	}
	floats := make([]promql.FPoint, len(points))
	for i, p := range points {
		floats[i] = promql.FPoint{T: p.T, F: p.V}
	}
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
	// failure is that of any selector, so that none is evaluated if a later one exceeds a limit.
	failure *error
}

func (s *seriesSet) Next() bool {
	if len(s.rest) == 0 {
		return false
	}
	s.at, s.rest = s.rest[0], s.rest[1:]
	return true
}

func (s *seriesSet) At() storage.Series              { return s.at }
func (s *seriesSet) Err() error                      { return *s.failure }
func (*seriesSet) Warnings() annotations.Annotations { return nil }

// prepare parses a query, and reserves what it needs before any series is selected.
func (q *querier) prepare(ctx context.Context, query string, start, end time.Time, step time.Duration) (prepared promql.Query, _ error) {
	expr, err := parse(query, end.Sub(start), &q.patterns)
	if err != nil {
		return nil, err
	}
	if hideNode(expr) {
		query = expr.String()
	}
	q.selectors = len(parser.ExtractSelectors(expr))
	q.estimate = estimate{grid: grid{steps: 1}, selected: map[*labels.Matcher]shape{}, guards: map[parser.Expr]*guard{}, children: map[parser.Expr][]parser.Expr{}}
	queryable := storage.QueryableFunc(func(_, _ int64) (storage.Querier, error) { return q, nil })
	if step == 0 {
		prepared, err = engine().NewInstantQuery(ctx, queryable, nil, query, end)
	} else {
		q.estimate.grid = grid{end.Sub(start).Seconds(), float64(end.Sub(start)/step + 1)}
		prepared, err = engine().NewRangeQuery(ctx, queryable, nil, query, start, end, step)
	}
	if err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "%v", err)
	}
	if statement, ok := prepared.Statement().(*parser.EvalStmt); ok {
		q.estimate.root, q.keepsPoints = statement.Expr, expr.Type() == parser.ValueTypeMatrix
	}
	if err := q.reestimate(); err != nil {
		prepared.Close()
		return nil, err
	}
	return prepared, nil
}

// evaluate runs a range query, or an instant one if step is 0. The result is only valid within use.
func (s Source) evaluate(ctx context.Context, memory *pool, query string, start, end time.Time, step time.Duration, use func(*promql.Result)) error {
	source := s.querier(memory)
	defer source.release()
	q, err := source.prepare(ctx, query, start, end, step)
	if err != nil {
		return err
	}
	defer q.Close()
	defer source.estimate.watch(source.reestimate)()
	result := execute(ctx, q)
	if s.Unfed != nil {
		*s.Unfed = q.Stats().Samples.TotalSamples == 0 && source.selectors > 0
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
	// All has every label but the metric name.
	All exposition.Labels
}

// Instant evaluates an expression that [CheckQuery] accepts.
func (s Source) Instant(ctx context.Context, query string, at time.Time) (list []Element, err error) {
	err = s.evaluate(ctx, monitorPool(), query, at, at, 0, func(r *promql.Result) {
		if scalar, ok := r.Value.(promql.Scalar); ok {
			list = []Element{{Value: scalar.V}}
		}
		vector, _ := r.Value.(promql.Vector)
		for _, e := range vector {
			var pairs []string
			var all exposition.Labels
			e.Metric.Range(func(l labels.Label) {
				if l.Name == labelName {
					return
				}
				all = append(all, exposition.Label{Name: l.Name, Value: l.Value})
				if l.Name != labelNode || s.Only == "" {
					pairs = append(pairs, l.Name+"="+l.Value)
				}
			})
			list = append(list, Element{strings.Join(pairs, ","), e.F, all})
		}
	})
	return list, err
}
