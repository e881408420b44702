package forwarding

import (
	"context"
	"math"
	"slices"

	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/metric/timeseries"
)

// repeatWindow is how many batches before the cursor are searched for samples that an agent reported twice.
const repeatWindow = 64

// sendInDoubt sends a sender's first page. An earlier leader may have delivered some of its batches without
// committing that, and Prometheus refuses a whole request for one repeated sample. Each batch then goes by itself.
func (s *sender) sendInDoubt(ctx context.Context, p page) error {
	if len(p.batches) != 1 {
		r, err := s.post(ctx, slices.Concat(p.batches...), new(peer.Doubt))
		if err != nil || !r.refused() {
			s.settled = err == nil
			return err
		}
		if !r.Repeat {
			p.batches = [][]timeseries.Sample{slices.Concat(p.batches...)}
		}
	}
	for _, batch := range p.batches {
		if err := s.sendAll(ctx, batch, true); err != nil {
			return err
		}
	}
	s.settled = !p.more // a leader of 0.8.0 had longer pages
	return nil
}

// wasDelivered reports whether the receiver has samples that it has refused as repeats.
// That saves splitting them down to every sample.
func (s *sender) wasDelivered(ctx context.Context, list []timeseries.Sample) (bool, error) {
	followed, single := firstOfSeries(list)
	if repeated, err := s.areRepeats(ctx, followed); !repeated {
		return false, err
	}
	if len(followed) > 0 { // a copy of the last sample of a series is accepted
		if r, err := s.post(ctx, single, new(peer.Doubt)); err != nil || !r.Repeat {
			return err == nil && !r.refused(), err
		}
	}
	return s.areRepeats(ctx, single)
}

// areRepeats reports whether the oldest, the middle and the newest sample are each refused as a repeat.
func (s *sender) areRepeats(ctx context.Context, list []timeseries.Sample) (bool, error) {
	if len(list) == 0 {
		return true, nil
	}
	slices.SortFunc(list, byTimeAndSeries)
	for _, i := range slices.Compact([]int{0, len(list) / 2, len(list) - 1}) {
		if r, err := s.post(ctx, list[i:i+1], new(peer.Doubt)); err != nil || !r.Repeat {
			return false, err
		}
	}
	return true, nil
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
	return slices.DeleteFunc(slices.Clone(list), func(x timeseries.Sample) bool { return !unsent[keyOf(x)] }), nil
}
