package forwarding

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
)

const (
	// maxSplits is how often the time span of a rejected request is halved.
	maxSplits = 4
	// maxHalvings bounds the search for the single samples that a receiver rejects in one request.
	maxHalvings = 128
	// repeatWindow is how many batches before the cursor are searched for samples that an agent reported twice.
	repeatWindow = 64
)

// sendRequest sends samples. Prometheus rejects a whole request for one sample, so a rejected one is sent again in parts.
func (s *sender) sendRequest(ctx context.Context, list []timeseries.Sample) error {
	return s.salvageRejected(ctx, list, s.post(ctx, list), false)
}

// salvageRejected sends the parts of a request that has had an outcome. mayRepeat says that the receiver may have them already.
func (s *sender) salvageRejected(ctx context.Context, list []timeseries.Sample, rejection error, mayRepeat bool) error {
	if errors.Is(rejection, destination.ErrTooLarge) && len(list) > 1 {
		return s.sendHalves(ctx, list, mayRepeat)
	}
	if !errors.Is(rejection, destination.ErrRejected) {
		return rejection
	}
	unsent, err := s.withoutRepeats(ctx, list)
	if err != nil || len(unsent) == 0 {
		return err
	}
	r := salvage{sender: s, halvings: maxHalvings, mayRepeat: mayRepeat}
	if len(unsent) < len(list) {
		return r.sendSpan(ctx, unsent, maxSplits)
	}
	return r.splitSpan(ctx, unsent, maxSplits, rejection)
}

// sendHalves sends samples that were too many for one request.
func (s *sender) sendHalves(ctx context.Context, list []timeseries.Sample, mayRepeat bool) error {
	send := s.sendRequest
	if mayRepeat {
		send = s.sendPart
	}
	for half := range slices.Chunk(list, (len(list)+1)/2) {
		if err := send(ctx, half); err != nil {
			return err
		}
	}
	return nil
}

func (s *sender) post(ctx context.Context, list []timeseries.Sample) error {
	body, err := s.encoder.Encode(ctx, list)
	if err != nil {
		return err
	}
	return s.client.SendSamples(ctx, body)
}

// sampleKey is comparable even for a stale marker, which is a NaN.
type sampleKey struct {
	series uint32
	at     int64
	value  uint64
}

func keyOf(x timeseries.Sample) sampleKey {
	return sampleKey{series: x.Series, at: x.T, value: math.Float64bits(x.V)}
}

// withoutRepeats removes the samples that earlier pages had too. The log repeats those of a
// report whose reply did not reach the agent.
func (s *sender) withoutRepeats(ctx context.Context, list []timeseries.Sample) ([]timeseries.Sample, error) {
	unsent := make(map[sampleKey]bool, len(list))
	for _, x := range list {
		unsent[keyOf(x)] = true
	}
	var earlier []timeseries.Sample
	for after := s.cursor.Last - min(s.cursor.Last, repeatWindow); after < s.cursor.Last; {
		batches, err := s.replica.Metrics.Batches(ctx, after, batchBytes)
		if err != nil {
			return nil, err
		}
		if len(batches) == 0 {
			break
		}
		for _, b := range batches {
			after = b.Number
			if after > s.cursor.Last {
				break
			}
			earlier, err = timeseries.DecodeBatch(earlier[:0], b.Data)
			if err != nil {
				return nil, err
			}
			for _, x := range earlier {
				delete(unsent, keyOf(x))
			}
		}
	}
	return slices.DeleteFunc(list, func(x timeseries.Sample) bool { return !unsent[keyOf(x)] }), nil
}

// salvage sends what a receiver takes of one rejected request. Each series stays in the order of time.
type salvage struct {
	*sender
	halvings int // that are left
	// mayRepeat says that a rejection as a repeat is no loss.
	mayRepeat bool
}

func (r *salvage) sendSpan(ctx context.Context, list []timeseries.Sample, splits int) error {
	err := r.post(ctx, list)
	if errors.Is(err, destination.ErrRejected) {
		return r.splitSpan(ctx, list, splits, err)
	}
	return err
}

// splitSpan sends rejected samples as the two halves of their time span, which finds those that are too late.
// It drops samples only if the receiver takes others.
func (r *salvage) splitSpan(ctx context.Context, list []timeseries.Sample, splits int, rejection error) error {
	slices.SortStableFunc(list, byTimeAndSeries)
	// Of two samples with the same time, the history and the encoder use the first.
	list = slices.CompactFunc(list, func(a, b timeseries.Sample) bool { return a.T == b.T && a.Series == b.Series })
	first, last := list[0].T, list[len(list)-1].T
	if splits == 0 || last-first < time.Minute.Milliseconds() {
		err := r.client.Probe(ctx, time.UnixMilli(last), r.Env.Now())
		if err != nil {
			return err
		}
		return r.halve(ctx, list, rejection)
	}
	newer := slices.IndexFunc(list, func(x timeseries.Sample) bool { return x.T > (first+last)/2 })
	err := r.sendSpan(ctx, list[:newer], splits-1)
	if err != nil {
		return err
	}
	return r.sendSpan(ctx, list[newer:], splits-1)
}

func byTimeAndSeries(a, b timeseries.Sample) int {
	return cmp.Or(cmp.Compare(a.T, b.T), cmp.Compare(a.Series, b.Series))
}

// halve sends rejected samples as two halves, down to single ones, and reports what it drops.
func (r *salvage) halve(ctx context.Context, list []timeseries.Sample, rejection error) error {
	if len(list) == 1 || r.halvings == 0 {
		if !r.mayRepeat || !errors.Is(rejection, destination.ErrRepeat) {
			r.lost(ctx, rejection.Error())
		}
		return nil
	}
	r.halvings--
	for half := range slices.Chunk(list, (len(list)+1)/2) {
		err := r.post(ctx, half)
		if errors.Is(err, destination.ErrRejected) {
			err = r.halve(ctx, half, err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
