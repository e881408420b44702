package timeseries

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/util/annotations"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/replica/samples"
)

// Limits of one query.
const (
	maxQueryBytes    = 16 << 10
	maxQuerySeries   = 100_000 // of a list or graph; see pool.maxSeries for PromQL
	maxSubquerySteps = 2_000_000
	maxQueryTime     = 20 * time.Second
	maxSteps         = 11_000

	// A series that a selector has found takes selectedBytes, and labelCopies times its labels:
	// as they are read, parsed, built and given a node.
	selectedBytes = 640
	labelCopies   = 4
	// seriesAllowance is about twice that with ordinary labels, which leaves half of a pool to the engine.
	seriesAllowance = 2 << 10
)

var (
	promQL = sync.OnceValue(func() parser.Parser { return parser.NewParser(parser.Options{}) })

	// ErrTooManySeries refuses a selection that is too large for a list or graph.
	ErrTooManySeries = errMoreSeriesThan(maxQuerySeries)
)

func errMoreSeriesThan(limit int) error {
	return futago.Errorf(futago.CodeInvalid, "the query selects more than %d series", limit)
}

// maxSeries is how many series one query may select.
func (p *pool) maxSeries() int { return max(maxQuerySeries, int(p.limit/seriesAllowance)) }

// maxSamples is how many samples the engine may hold for one query: a quarter of the pool.
func (p *pool) maxSamples() int { return max(2_000_000, int(p.limit/4/pointBytes)) }

func (p *pool) engine() *promql.Engine {
	p.once.Do(func() {
		p.evaluator = promql.NewEngine(promql.EngineOpts{
			MaxSamples: p.maxSamples(), Timeout: maxQueryTime, EnableAtModifier: true, EnableNegativeOffset: true, Parser: promQL(),
			NoStepSubqueryIntervalFn: func(int64) int64 { return time.Minute.Milliseconds() },
		})
	})
	return p.evaluator
}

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
		if sub.RangeExpr != nil || sub.StepExpr != nil || seconds/step.Seconds() > maxSubquerySteps {
			err = futago.Errorf(futago.CodeInvalid, "a subquery needs a literal range and step, and at most %d steps", maxSubquerySteps)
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
	labelBytes           int // of the selected series
	selectors            int
	offer                *offer
	sampledOnly          bool // selectors leave out the series without a sample in their range
	keepsPoints          bool // the result has all that is read
	patterns             patternCost
	lists                valueLists
	estimate             estimate
	engineBytes          float64 // the estimate's last result
	failure              error   // of a selector
}

func (s Source) querier(memory *pool) *querier {
	return &querier{Source: s, LabelQuerier: storage.NoopQuerier(), pool: memory}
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
		points += 2 * min(q.read, q.maxSamples())
	}
	return q.raise(q.engineBytes + float64(2*q.patterns) + float64(q.selected)*selectedBytes + float64(q.labelBytes)*labelCopies + float64(points)*pointBytes)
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
	sel, longest := newSelector(matchers, q.lists, hints.Start), map[string]float64{}
	if q.sampledOnly {
		sel.window = &window{hints.Start, hints.End}
	}
	var ids []uint32
	var found []selected
	limit := cmp.Or(q.SeriesLimit, q.maxSeries())
	err := q.each(ctx, sel, func(s samples.Series, own labels.Labels) error {
		q.selected++
		if q.selected > limit {
			return errMoreSeriesThan(limit)
		}
		summary := sel.summaryOf(own)
		if summary != "" {
			own = with(own, labelSummary, summary)
		}
		ids = append(ids, s.ID)
		found = append(found, selected{labels: own, ids: []uint32{s.ID}, summary: summary, node: s.Node, day: s.Day, observed: s.Node != "" && !s.Sent()})
		own.Range(func(l labels.Label) {
			if float64(len(l.Value)) > longest[l.Name] {
				longest[l.Name] = float64(len(l.Value))
			}
		})
		longest[labelNode] = max(longest[labelNode], float64(len(s.Node)))
		q.labelBytes += len(s.Key) + len(s.Name)
		return q.reserve()
	})
	if err != nil {
		return nil, err
	}
	v, err := q.DB.viewOf(ctx, ids, hints.Start, hints.End)
	found = joinEqual(found)
	for i := range found {
		q.offer.add(&found[i])
	}
	if q.offer.namesAlias {
		longest[exposition.ExportedNode] = max(longest[exposition.ExportedNode], longest[labelNode])
	}
	q.estimate.selected[matchers[0]] = shape{series: float64(len(found)), labels: longest}
	return &seriesSet{failure: &q.failure, list: sync.OnceValue(func() []storage.Series { return q.series(ctx, v, found) })}, err
}

// series needs the origins of all selectors, so it runs when the evaluation begins.
func (q *querier) series(ctx context.Context, v *view, found []selected) []storage.Series {
	list := make([]storage.Series, len(found))
	v.ahead.order = v.ahead.order[:0]
	for i := range found {
		s := &found[i]
		v.ahead.order = append(v.ahead.order, s.ids...)
		s.labels = q.offer.aliased(s.labels)
		list[i] = &storage.SeriesEntry{Lset: q.offer.distinct(s), SampleIteratorFn: func(done chunkenc.Iterator) chunkenc.Iterator {
			points, err := v.joined(ctx, s, scratchOf(done))
			return q.open(points, err, done)
		}}
	}
	return list
}

// joined returns the points of all stored series of a selected one. Where one ends as another
// begins, the sample wins over the stale marker.
func (v *view) joined(ctx context.Context, s *selected, scratch []Point) (points []Point, _ error) {
	if len(s.ids) == 1 && s.summary == "" {
		return v.pointsInto(ctx, scratch, s.ids[0])
	}
	if len(s.ids) == 1 {
		return v.selected(ctx, s.ids[0], s.summary)
	}
	var markers []Point
	for _, id := range s.ids {
		part, err := v.selected(ctx, id, s.summary)
		if err != nil {
			return nil, err
		}
		for _, p := range part {
			if exposition.IsStale(p.V) {
				markers = append(markers, p)
			} else {
				points = append(points, p)
			}
		}
		if len(points) > maxPoints {
			break // the caller refuses them
		}
	}
	return normalise(append(points, markers...)), nil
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
	list func() []storage.Series
	next int
	// failure is that of any selector, so that none is evaluated if a later one exceeds a limit.
	failure *error
}

func (s *seriesSet) Next() bool {
	s.next++
	return *s.failure == nil && s.next <= len(s.list())
}

func (s *seriesSet) At() storage.Series              { return s.list()[s.next-1] }
func (s *seriesSet) Err() error                      { return *s.failure }
func (*seriesSet) Warnings() annotations.Annotations { return nil }

// prepare parses a query, and reserves what it needs before any series is selected.
func (q *querier) prepare(ctx context.Context, query string, start, end time.Time, step time.Duration) (prepared promql.Query, _ error) {
	q.lists = valueLists{}
	whole := len(query)
	query = q.lists.shorten(query)
	expr, err := parse(query, end.Sub(start), &q.patterns)
	if err != nil {
		return nil, err
	}
	q.patterns += patternCost((whole - len(query)) * listCopies / 2)
	q.selectors = len(parser.ExtractSelectors(expr))
	q.estimate = estimate{maxSamples: float64(q.maxSamples()), grid: grid{steps: 1}, selected: map[*labels.Matcher]shape{}, guards: map[parser.Expr]*guard{}, children: map[parser.Expr][]parser.Expr{}}
	queryable := storage.QueryableFunc(func(_, _ int64) (storage.Querier, error) { return q, nil })
	if step == 0 {
		prepared, err = q.engine().NewInstantQuery(ctx, queryable, nil, query, end)
	} else {
		q.estimate.grid = grid{end.Sub(start).Seconds(), float64(end.Sub(start)/step + 1)}
		prepared, err = q.engine().NewRangeQuery(ctx, queryable, nil, query, start, end, step)
	}
	if err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "%v", err)
	}
	if statement, ok := prepared.Statement().(*parser.EvalStmt); ok {
		q.estimate.root, q.keepsPoints = statement.Expr, expr.Type() == parser.ValueTypeMatrix
		q.offer = newOffer(statement.Expr, q.OwnLabels)
	}
	if err := q.reestimate(); err != nil {
		prepared.Close()
		return nil, err
	}
	return prepared, nil
}

// evaluate runs a range query, or an instant one if step is 0. The result is only valid within use.
func (s Source) evaluate(ctx context.Context, memory *pool, query string, start, end time.Time, step time.Duration, use func(*promql.Result, *offer)) error {
	q := s.querier(memory)
	err := q.run(ctx, query, start, end, step, use)
	selectsTooMuch := q.failure != nil && futago.CodeOf(q.failure) == futago.CodeInvalid
	if err == nil || !selectsTooMuch {
		return err
	}
	q = s.querier(memory)
	q.sampledOnly = true // series of other times may have exceeded the limit
	return q.run(ctx, query, start, end, step, use)
}

func (q *querier) run(ctx context.Context, query string, start, end time.Time, step time.Duration, use func(*promql.Result, *offer)) error {
	q.budget = budgetOf(ctx)
	defer q.release()
	prepared, err := q.prepare(ctx, query, start, end, step)
	if err != nil {
		return err
	}
	defer prepared.Close()
	defer q.estimate.watch(q.reestimate)()
	defer q.offer.start()()
	result := execute(ctx, prepared)
	if q.Unfed != nil {
		*q.Unfed = prepared.Stats().Samples.TotalSamples == 0 && q.selectors > 0
	}
	if ours, ok := errors.AsType[*futago.Error](result.Err); ok {
		return ours
	} else if result.Err == nil {
		q.offer.finish(result.Value)
		use(result, q.offer)
	}
	return result.Err
}
