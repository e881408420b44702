package report

import (
	"cmp"
	"context"
	"math/bits"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/samples"
)

// upSeries selects the results of one monitor, or of all for "".
func upSeries(monitor string) samples.Filter {
	return samples.Filter{Name: monitoring.UpType + "_" + monitoring.UpMetric, Monitor: monitor, Own: true}
}

// sampleReader works out the outcomes of a period from the samples of some series.
type sampleReader struct {
	source timeseries.Source
	past   *past
	series []samples.Series
	period span
	// hourly has a reader for each number of hours before the period that a monitor needs.
	hourly map[int64]timeseries.Hourly
	// all has the outcome of each series, after readAll.
	all map[uint32]*outcome
}

// historyOf reaches far enough to find a check's last result before the period, and to confirm a failure at either end.
func (r *sampleReader) historyOf(ctx context.Context, node futago.FacilityID, monitor string) (timeseries.Hourly, error) {
	reach := r.past.paces[monitor].on(node).reach().Milliseconds() * int64(max(r.past.confirm[monitor], 1))
	hours := int64(1) << bits.Len64(uint64(reach/hour)) // a power of two, so that there are few readers
	h, found := r.hourly[hours]
	if found {
		return h, nil
	}
	h, err := r.source.Hourly(ctx, r.series, r.period.from-hours*hour, r.period.to+hours*hour-1)
	if err == nil && r.all != nil {
		h.InOrder()
	}
	if r.hourly == nil {
		r.hourly = map[int64]timeseries.Hourly{}
	}
	r.hourly[hours] = h
	return h, err
}

// read also returns the time from the first result that it has read to the end of the last.
func (r *sampleReader) read(ctx context.Context, node futago.FacilityID, c check) (outcome, span, error) {
	from, err := r.historyOf(ctx, node, c.monitor)
	if err != nil {
		return outcome{}, span{}, err
	}
	e := evidence{period: r.period, paces: r.past.paces[c.monitor].on(node)}
	err = e.read(ctx, from, c.series)
	outside := spans{r.past.period}.without(spans{r.period})
	return outcome{
		up: e.up, down: e.down, brief: e.brief(r.past.confirm[c.monitor]), estimated: e.estimated,
		closed:      r.past.closed[c.monitor].without(outside),
		maintenance: r.past.maintenance(r.source.Nodes, node, c.monitor).without(outside),
	}, e.active, err
}

// readAll reads a short period of all series in the order of the store, which is far cheaper than one by one.
func (r *sampleReader) readAll(ctx context.Context) error {
	slices.SortFunc(r.series, func(a, b samples.Series) int { return cmp.Compare(a.ID, b.ID) })
	r.all = make(map[uint32]*outcome, len(r.series))
	for i := range r.series {
		s := &r.series[i]
		o, _, err := r.read(ctx, s.Node, check{monitor: s.Monitor, series: s.ID})
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		r.all[s.ID] = &o
	}
	return nil
}

// hasEarlier reports whether a check has a result from before the period.
func (r *sampleReader) hasEarlier(ctx context.Context, node futago.FacilityID, c check) (bool, error) {
	_, active, err := r.read(ctx, node, c)
	if err != nil || active.from <= r.period.from {
		return true, err
	}
	from, err := r.historyOf(ctx, node, c.monitor)
	if err != nil {
		return false, err
	}
	return from.Earlier(ctx, c.series)
}
