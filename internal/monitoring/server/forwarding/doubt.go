package forwarding

import (
	"context"
	"errors"
	"slices"

	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
)

// A page is in doubt if an earlier attempt at it may have reached the receiver: after a failure, and
// when a sender starts. That attempt began at the same cursor, and ended with a batch or a request.
// So a part between two such ends was delivered wholly or not at all, and is sent by itself.

// repeatProbes is how many of a rejected part's oldest samples must be repeats for all of it to count as delivered.
const repeatProbes = 3

// sendInDoubt sends such a page. batchEnds are the offsets in list at which its batches end.
func (s *sender) sendInDoubt(ctx context.Context, list []timeseries.Sample, batchEnds []int) error {
	from := 0
	for _, end := range batchEnds {
		for from < end {
			to := min(end, (from/requestSamples+1)*requestSamples)
			if err := s.sendPart(ctx, list[from:to]); err != nil {
				return err
			}
			from = to
		}
	}
	return nil
}

// sendPart sends one part of a page in doubt.
func (s *sender) sendPart(ctx context.Context, part []timeseries.Sample) error {
	rejection := s.post(ctx, part)
	if errors.Is(rejection, destination.ErrRepeat) {
		delivered, err := s.wasDelivered(ctx, part)
		if delivered || err != nil {
			return err
		}
	}
	return s.salvageRejected(ctx, part, rejection, true)
}

// wasDelivered reports whether the receiver also rejects a part's oldest samples as repeats, each alone.
// That saves splitting it down to every sample.
func (s *sender) wasDelivered(ctx context.Context, part []timeseries.Sample) (bool, error) {
	oldest := slices.SortedStableFunc(slices.Values(part), byTimeAndSeries)
	for i := range min(len(oldest), repeatProbes) {
		err := s.post(ctx, oldest[i:i+1])
		switch {
		case errors.Is(err, destination.ErrRepeat):
		case errors.Is(err, destination.ErrRejected):
			return false, nil
		default:
			return false, err
		}
	}
	return true, nil
}
