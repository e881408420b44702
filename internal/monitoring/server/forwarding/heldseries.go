package forwarding

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
)

// heldBytes is how much of the backlog is searched for one request of held series.
const heldBytes = 16 * batchBytes

// withoutHeld removes the samples of held series, which stay in the backlog behind the older ones.
func (s *sender) withoutHeld(list []timeseries.Sample) []timeseries.Sample {
	return slices.DeleteFunc(list, func(x timeseries.Sample) bool { return s.cursor.Holds(uint64(x.Series)) })
}

func seriesOf(list []timeseries.Sample) []uint64 {
	ids := make([]uint64, len(list))
	for i, x := range list {
		ids[i] = uint64(x.Series)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// offerSeries sends the oldest samples of held series. They join the others when they have reached the cursor.
func (s *sender) offerSeries(ctx context.Context, h destination.Held) (offer, error) {
	s.encoder.Reader, s.encoder.Labels = s.replica.Metrics, s.to.RemoteWrite.Labels
	batches, err := s.replica.Metrics.Batches(ctx, h.After, heldBytes)
	if err != nil {
		return offer{}, err
	}
	kept := s.cursor.Last
	if len(batches) > 0 {
		kept = min(kept, batches[0].Number-1)
	}
	if kept > h.After {
		s.lostBatches(ctx, kept-h.After)
		h.After = kept
	}
	var list []timeseries.Sample
	rest := h
	for _, b := range batches {
		all, err := timeseries.DecodeBatch(nil, b.Data)
		if err != nil {
			return offer{}, err
		}
		own := slices.DeleteFunc(all, func(x timeseries.Sample) bool { return uint64(x.Series) < h.From || uint64(x.Series) > h.To })
		isFull := len(list) > 0 && len(list)+len(own) > requestSamples
		if isFull || b.Number > s.cursor.Last {
			break
		}
		list, rest.After = append(list, own...), b.Number
	}
	s.isRetrying = true
	defer func() { s.isRetrying = false }()
	if err := s.sendAll(ctx, list, true); err != nil {
		return offer{rest: []destination.Held{h}, ids: seriesOf(list)}, err
	}
	if rest.After >= s.cursor.Last {
		return offer{}, nil
	}
	return offer{rest: []destination.Held{rest}}, nil
}
