package forwarding

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
)

// A witness is a request that shows whether a receiver which has refused samples takes others.
// Proxies answer a wrong path with the same status, and so do stores that are over their quota.
const (
	// repeatedSample is the last that the receiver has taken. It needs no new series.
	repeatedSample = iota
	// probeSample is of Futago's own series.
	probeSample
	// oldestSeries and anySeries are the next sample of a series, also from the following batches.
	oldestSeries
	anySeries
	witnesses
)

// lookAhead is in how many samples after the cursor a witness is searched.
const lookAhead = 50_000

// takesAnother reports whether the receiver accepts a witness. It tries the next one, or each of them.
func (s *sender) takesAnother(ctx context.Context, refused []timeseries.Sample, tryEach bool) (bool, error) {
	if tryEach {
		s.witnessTurn = repeatedSample
	}
	for range witnesses {
		turn := s.witnessTurn
		s.witnessTurn = (turn + 1) % witnesses
		if turn == repeatedSample && s.lastTaken == nil {
			continue
		}
		reply, err := s.sendWitness(ctx, turn, refused)
		if err != nil || !reply.refused() {
			s.witnessTurn = repeatedSample
			return err == nil, err
		}
		if !tryEach {
			break
		}
	}
	return false, nil
}

// takesWitness reports whether a receiver that has failed takes one sample, at the first attempt.
func (s *sender) takesWitness(ctx context.Context, failed []timeseries.Sample) bool {
	witness := s.lastTaken
	if witness == nil || s.receiver.Failures%2 == 1 {
		next, err := s.nextOfEachSeries(ctx, failed)
		if err != nil {
			return false
		}
		// A store at its limit knows the oldest series.
		i := rand.N(len(next)) * rand.N(2) //nolint:gosec // any choice serves
		witness = next[i : i+1]
	}
	body, err := s.encoder.Encode(ctx, witness)
	if err != nil {
		return false
	}
	if err := s.client.SendSamples(ctx, body); err != nil {
		s.obey(ctx, destination.ReplyOf(err).Failure)
		return false
	}
	s.receiver.Took()
	return true
}

func (s *sender) sendWitness(ctx context.Context, turn int, refused []timeseries.Sample) (refusal, error) {
	switch turn {
	case repeatedSample:
		return s.post(ctx, s.lastTaken, new(peer.Doubt))
	case probeSample:
		return s.probe(ctx, time.UnixMilli(slices.MaxFunc(refused, byTimeAndSeries).T))
	}
	next, err := s.nextOfEachSeries(ctx, refused)
	if err != nil {
		return refusal{}, err
	}
	i := 0
	if turn == anySeries {
		i = rand.N(len(next)) //nolint:gosec // any choice serves
	}
	return s.post(ctx, next[i:i+1], new(peer.Doubt))
}

// probe first has the time of the newest refused sample during a backlog, because a current
// sample would make Prometheus refuse the rest of the backlog as too late.
func (s *sender) probe(ctx context.Context, refusedAt time.Time) (refusal, error) {
	now := s.Env.Now()
	if now.Sub(refusedAt) > backlogAge {
		reply, err := s.exchange(ctx, s.to.RemoteWrite.Probe(refusedAt), nil, new(peer.Doubt))
		if err != nil || !reply.refused() {
			return reply, err
		}
	}
	return s.exchange(ctx, s.to.RemoteWrite.Probe(now), nil, new(peer.Doubt))
}

// nextOfEachSeries returns the oldest sample after the cursor of each series that is neither barred nor held, by series.
// It looks beyond the refused request, which may have only series that the receiver lacks.
func (s *sender) nextOfEachSeries(ctx context.Context, refused []timeseries.Sample) ([]timeseries.Sample, error) {
	var ahead []timeseries.Sample
	for after := s.cursor.Last; len(ahead) < lookAhead; {
		batches, err := s.replica.Metrics.Batches(ctx, after, batchBytes)
		if err != nil {
			return nil, err
		}
		if len(batches) == 0 {
			break
		}
		for _, b := range batches {
			if ahead, err = timeseries.DecodeBatch(ahead, b.Data); err != nil {
				return nil, err
			}
			after = b.Number
			if len(ahead) >= lookAhead {
				break
			}
		}
	}
	ahead = slices.DeleteFunc(ahead, func(x timeseries.Sample) bool { return s.barredSeries.has(x.Series) })
	ahead = s.withoutHeld(ahead)
	followed, single := firstOfSeries(append(ahead, refused...))
	return slices.SortedFunc(slices.Values(append(followed, single...)), bySeriesAndTime), nil
}
