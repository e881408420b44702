package report

import (
	"cmp"
	"context"
	"math"
	"sort"

	"github.com/futago/futago/internal/metric/timeseries"
)

const hour = timeseries.Hour

// history is [timeseries.Hourly].
type history interface {
	Hours(ctx context.Context, series uint32) ([]timeseries.Summary, error)
	Points(ctx context.Context, series uint32, hours []int64) ([]timeseries.Point, error)
}

// evidence turns the results of one monitor on one node into the times when it was up or down.
type evidence struct {
	period   span
	paces    paces
	up, down spans
	active   span // from the first result to the end of the last
	// estimated says that the order of results within an hour is no longer known.
	estimated bool
	pending   result
	runs      []failedRun
	failing   bool // the last run continues
}

// result stands for a span, or until the next result if that comes no later than grace after it.
type result struct {
	span
	grace int64
	up    bool
}

func (e *evidence) add(next result) {
	r := e.pending
	e.active = span{cmp.Or(e.active.from, next.from), max(e.active.to, next.to)}
	e.pending = next
	length := r.to - r.from
	if next.from <= r.to+r.grace {
		r.to = next.from
	}
	if r.up {
		e.failing = false
		e.up = e.up.add(r.within(e.period))
	} else {
		e.down = e.down.add(r.within(e.period))
		every, _ := e.paces.at(r.from)
		e.addFailed(r.span, length/max(every, 1))
	}
}

// complete reports whether an hour has all its checks, with the same result.
func (e *evidence) complete(h timeseries.Summary) bool {
	every, _ := e.paces.at(h.T)
	later, _ := e.paces.at(h.T + hour)
	return h.Min == h.Max && every == later && int64(h.Count)*every == hour
}

// steady reports whether an hour and both its neighbours are complete and equal. Its samples
// would add nothing.
func (e *evidence) steady(hours []timeseries.Summary, i int) bool {
	if i == 0 || i == len(hours)-1 {
		return false
	}
	a, b, c := hours[i-1], hours[i], hours[i+1]
	return c.T-a.T == 2*hour && a.Min == b.Min && b.Min == c.Min && e.complete(a) && e.complete(b) && e.complete(c)
}

// hoursAtOnce bounds the samples in memory.
const hoursAtOnce = 240

func (e *evidence) read(ctx context.Context, from history, series uint32) error {
	hours, err := from.Hours(ctx, series)
	if err != nil {
		return err
	}
	var wanted []int64
	for i, h := range hours {
		if !e.steady(hours, i) {
			wanted = append(wanted, h.T)
		}
	}
	var points []timeseries.Point
	next := 0
	for _, h := range hours {
		if h.T != wanted[next] { // the last hour is always wanted
			every, _ := e.paces.at(h.T)
			e.add(result{span{h.T, h.T + hour}, every, h.Min == 1})
			continue
		}
		if next%hoursAtOnce == 0 {
			if points, err = from.Points(ctx, series, wanted[next:min(next+hoursAtOnce, len(wanted))]); err != nil {
				return err
			}
		}
		next++
		index := func(t int64) int { return sort.Search(len(points), func(i int) bool { return points[i].T >= t }) }
		if own := points[index(h.T):index(h.T+hour)]; len(own) < int(h.Count) {
			e.addSummary(h)
		} else {
			e.addPoints(own)
		}
	}
	e.add(result{from: math.MaxInt64})
	return nil
}

func (e *evidence) addPoints(points []timeseries.Point) {
	for _, p := range points {
		every, timeout := e.paces.at(p.T)
		r := result{span{p.T, p.T + every}, every / 4, p.V == 1} // a restarted schedule shifts by up to a quarter
		if !r.up {
			r.grace = max(r.grace, timeout) // no check starts while one hangs
		}
		e.add(r)
	}
}

// addSummary places an hour's failures first, and its missing checks last.
func (e *evidence) addSummary(h timeseries.Summary) {
	every, _ := e.paces.at(h.T)
	later, _ := e.paces.at(h.T + hour)
	every = min(every, later)
	count, grace := int64(h.Count), int64(0)
	covered := count * every
	if count >= hour/every {
		covered, grace = max(hour, every), min(every, hour)-1
	}
	recovered := h.T + covered*(count-int64(h.Sum))/count
	if h.Min != 1 {
		e.add(result{span{h.T, recovered}, grace, false})
	}
	if h.Max == 1 {
		e.add(result{span{recovered, h.T + covered}, grace, true})
	}
	e.estimated = e.estimated || !e.complete(h) && h.T+hour > e.period.from && h.T < e.period.to
}

// brief returns the failures of fewer than confirm results.
func (e *evidence) brief(confirm int) (list spans) {
	for _, run := range e.runs {
		if run.results < int64(confirm) {
			list = list.add(run.within(e.period))
		}
	}
	return list
}

// failedRun is consecutive results that were down. Missing data does not end it.
type failedRun struct {
	span
	results int64
}

func (e *evidence) addFailed(s span, results int64) {
	if !e.failing {
		e.failing = true
		e.runs = append(e.runs, failedRun{span: s})
	}
	last := &e.runs[len(e.runs)-1]
	last.to = s.to
	last.results += results
}
