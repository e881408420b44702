package forwarding

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/metric/timeseries"
)

const (
	// maxSplits is how often the time span of a refused request is halved.
	maxSplits = 4
	// maxHalvings bounds the search for the single samples that a receiver refuses in one request.
	maxHalvings = 128
	// backlogAge is the age from which a receiver may refuse samples as too late.
	backlogAge = 10 * time.Minute
)

// request delivers the samples of one request. Prometheus refuses all of them for one, so a refused
// request is sent again in parts. Each series stays in the order of time.
type request struct {
	*sender
	// mayRepeat says that the receiver may have the samples already, so that a refusal as a repeat is no loss.
	mayRepeat  bool
	doubt      peer.Doubt
	isSearched bool
	halvings   int // that are left
	// refused has the samples that the search has not got accepted.
	refused []timeseries.Sample
	// toBar has the series among them that the receiver has never taken, and toForget the others with a timely sample.
	toBar, toForget []uint32
}

// deliver returns when the receiver has taken the samples, or has proven that it refuses some for their content.
func (r *request) deliver(ctx context.Context, list []timeseries.Sample) error {
	for round := 0; ; round++ {
		reply, err := r.offer(ctx, list, &r.doubt)
		switch {
		case err != nil || !reply.refused():
			return err
		case reply.Status == http.StatusRequestEntityTooLarge && len(list) > 1:
			return r.deliverHalves(ctx, list)
		case r.isSearched && r.doubt.Unacceptable():
			r.drop(ctx, list, reply)
			return nil
		}
		works, err := r.takesAnother(ctx, list, round == 0)
		if works && !r.isSearched {
			r.isSearched = true
			if list, err = r.search(ctx, list, reply); err != nil || len(list) == 0 {
				return err
			}
			works, err = r.takesAnother(ctx, list, true)
		}
		if err != nil {
			return err
		}
		if !works {
			r.backOff(ctx, reply.ReplyError)
		}
	}
}

// offer is post, except that samples which the receiver has already count as accepted.
func (r *request) offer(ctx context.Context, list []timeseries.Sample, doubt *peer.Doubt) (refusal, error) {
	reply, err := r.post(ctx, list, doubt)
	r.mayRepeat = r.mayRepeat || reply.retried
	mayBeDelivered := reply.retried || r.mayRepeat && !r.isSearched
	if err != nil || !reply.Repeat || !mayBeDelivered {
		return reply, err
	}
	unsent, err := r.withoutRepeats(ctx, list)
	if err != nil {
		return reply, err
	}
	if delivered, err := r.wasDelivered(ctx, unsent); delivered || err != nil {
		return refusal{}, err
	}
	return reply, nil
}

// deliverHalves sends samples that were too many for one request.
func (r *request) deliverHalves(ctx context.Context, list []timeseries.Sample) error {
	for half := range slices.Chunk(list, (len(list)+1)/2) {
		part := &request{sender: r.sender, mayRepeat: r.mayRepeat}
		if err := part.deliver(ctx, half); err != nil {
			return err
		}
	}
	return nil
}

// drop reports unacceptable samples, and remembers the series whose next samples would need the same search.
func (r *request) drop(ctx context.Context, list []timeseries.Sample, reply refusal) {
	for _, id := range r.toForget {
		r.accepted.remove(id)
	}
	for _, id := range r.toBar {
		r.barredSeries.add(id)
	}
	r.reportDropped(ctx, list, reply)
}

func (s *sender) reportDropped(ctx context.Context, list []timeseries.Sample, reply refusal) {
	s.receiver.Took() // the fault lay in the samples, so it begins no outage
	if time.Since(s.droppedAt) > lossAlert {
		s.dropped = 0
	}
	s.dropped, s.droppedAt = s.dropped+len(list), time.Now()
	followed, single := firstOfSeries(list)
	s.lost(ctx, fmt.Sprintf("the receiver rejected samples: %v (samples: %d, series: %d)", reply.ReplyError, s.dropped, len(followed)+len(single)))
}

// search sends what the receiver takes of a refused request, and returns the rest.
func (r *request) search(ctx context.Context, list []timeseries.Sample, reply refusal) ([]timeseries.Sample, error) {
	unsent, err := r.withoutRepeats(ctx, list)
	if err != nil || len(unsent) == 0 {
		return nil, err
	}
	slices.SortStableFunc(unsent, byTimeAndSeries)
	// Of two samples with the same time, the history and the encoder use the first.
	unsent = slices.CompactFunc(unsent, func(a, b timeseries.Sample) bool { return a.T == b.T && a.Series == b.Series })
	r.halvings = maxHalvings
	var ofNewSeries []timeseries.Sample
	if r.isTimely(unsent[0], reply) {
		unsent, ofNewSeries = partition(unsent, func(x timeseries.Sample) bool { return r.accepted.has(x.Series) })
	}
	if len(unsent) == len(list) {
		err = r.splitSpan(ctx, unsent, maxSplits, reply)
	} else {
		err = r.sendSpan(ctx, unsent, maxSplits)
	}
	if err == nil {
		slices.SortStableFunc(ofNewSeries, bySeriesAndTime)
		err = r.sendNewSeries(ctx, ofNewSeries)
	}
	return r.refused, err
}

// isTimely reports whether a refusal cannot be about the time of a sample.
func (r *request) isTimely(x timeseries.Sample, reply refusal) bool {
	return !reply.Repeat && r.Env.Now().Sub(time.UnixMilli(x.T)).Abs() < backlogAge
}

// sendSpan sends samples that are sorted by time.
func (r *request) sendSpan(ctx context.Context, list []timeseries.Sample, splits int) error {
	reply, err := r.offer(ctx, list, new(peer.Doubt))
	if err != nil || !reply.refused() {
		return err
	}
	return r.splitSpan(ctx, list, splits, reply)
}

// splitSpan sends refused samples as the two halves of their time span, which finds those that are too late.
// It continues with the halves of their number, down to single ones.
func (r *request) splitSpan(ctx context.Context, list []timeseries.Sample, splits int, reply refusal) error {
	first, last := list[0].T, list[len(list)-1].T
	middle := (len(list) + 1) / 2
	switch {
	case splits > 0 && last-first >= time.Minute.Milliseconds():
		middle = slices.IndexFunc(list, func(x timeseries.Sample) bool { return x.T > (first+last)/2 })
		splits--
	case len(list) > 1 && r.halvings > 0:
		r.halvings--
		splits = 0
	default:
		r.noteRefused(list, reply)
		return nil
	}
	if err := r.sendSpan(ctx, list[:middle], splits); err != nil {
		return err
	}
	return r.sendSpan(ctx, list[middle:], splits)
}

func (r *request) noteRefused(list []timeseries.Sample, reply refusal) {
	if r.mayRepeat && reply.Repeat {
		return
	}
	r.refused = append(r.refused, list...)
	for _, x := range list {
		if r.isTimely(x, reply) {
			r.toForget = append(r.toForget, x.Series)
		}
	}
}

// sendNewSeries sends the samples of series that the receiver has never taken, which are sorted by series.
// It halves them by series, because a store at its limit refuses every sample of a new one.
func (r *request) sendNewSeries(ctx context.Context, list []timeseries.Sample) error {
	reply, err := r.offer(ctx, list, new(peer.Doubt))
	if err != nil || !reply.refused() {
		return err
	}
	if reply.Repeat {
		slices.SortStableFunc(list, byTimeAndSeries)
		return r.splitSpan(ctx, list, maxSplits, reply)
	}
	older, newer := halvesBySeries(list)
	if len(older) == 0 || !r.maySearchSeries() {
		r.refused = append(r.refused, list...)
		for _, x := range list {
			r.toBar = append(r.toBar, x.Series)
		}
		return nil
	}
	if err := r.sendNewSeries(ctx, older); err != nil {
		return err
	}
	return r.sendNewSeries(ctx, newer)
}

// halvesBySeries divides samples that are sorted by series. older is empty if they are all of one.
func halvesBySeries(list []timeseries.Sample) (older, newer []timeseries.Sample) {
	middle := max(list[len(list)/2].Series, list[0].Series+1)
	i := max(0, slices.IndexFunc(list, func(x timeseries.Sample) bool { return x.Series >= middle }))
	return list[:i], list[i:]
}
