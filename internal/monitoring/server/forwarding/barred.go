package forwarding

import (
	"context"
	"errors"
	"hash/maphash"
	"slices"
	"time"

	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
)

const (
	// barredInterval is how often the samples of barred series are offered.
	barredInterval = time.Minute
	// seriesHalvings bounds the search for the new series that a receiver refuses, in each searchInterval.
	seriesHalvings = 32
	searchInterval = time.Hour
)

// barred is the series that a receiver has proven to refuse, as a store at its limit does with new ones.
// Their samples travel apart from the others, and rarely, so that the refusal is searched only once.
type barred struct {
	barredSeries idSet
	// held has their samples since offeredAt. The cursor has passed them, and an open alert reports their loss.
	held      []timeseries.Sample
	offeredAt time.Time
	// halved counts the halvings since searchedAt.
	halved     int
	searchedAt time.Time
}

func (b *barred) maySearchSeries() bool {
	if time.Since(b.searchedAt) >= searchInterval {
		b.halved, b.searchedAt = 0, time.Now()
	}
	b.halved++
	return b.halved <= seriesHalvings
}

// withoutBarred holds the samples of barred series, and returns the others.
func (b *barred) withoutBarred(list []timeseries.Sample) []timeseries.Sample {
	if len(b.barredSeries) == 0 {
		return list
	}
	held, others := partition(list, func(x timeseries.Sample) bool { return b.barredSeries.has(x.Series) })
	b.held = append(b.held, held...)
	return others
}

// retryBarred offers the held samples if that is due. They go in two halves that differ each time,
// so that a series which the receiver takes again does not stay with one that it refuses.
func (s *sender) retryBarred(ctx context.Context) error {
	isDue := len(s.held) >= requestSamples || time.Since(s.offeredAt) >= barredInterval
	if len(s.held) == 0 || !isDue {
		return nil
	}
	seed := maphash.MakeSeed()
	some, others := partition(s.held, func(x timeseries.Sample) bool { return maphash.Comparable(seed, x.Series)%2 == 0 })
	s.held, s.offeredAt = nil, time.Now()
	for _, half := range [][]timeseries.Sample{some, others} {
		for part := range slices.Chunk(half, requestSamples) {
			reply, err := s.post(ctx, part, new(peer.Doubt))
			if failure, isOfThePart := errors.AsType[passedOver](err); isOfThePart {
				s.reportDropped(ctx, part, refusal{ReplyError: destination.ReplyOf(failure.error)})
				continue
			}
			if err != nil {
				return err
			}
			if reply.refused() {
				s.reportDropped(ctx, part, reply)
				continue
			}
			for _, x := range part {
				s.barredSeries.remove(x.Series)
			}
		}
	}
	return nil
}
