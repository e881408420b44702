package forwarding

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
)

const (
	requestSamples = 5000
	// batchBytes is enough for a full request.
	batchBytes = 96 << 10
)

// series is what a sender of samples has learnt about its receiver. A new leader learns it again.
type series struct {
	// settled says that an earlier leader's last request cannot overlap the next.
	settled bool
	// accepted has the series of which the receiver has taken a sample, and lastTaken is the newest of one of them.
	accepted  idSet
	lastTaken []timeseries.Sample
	// witnessTurn selects the next request that tests whether the receiver takes anything.
	witnessTurn int
	// limitsSamples says that the receiver has throttled a full request, and taken a small one.
	// It then gets one batch at a time, until it has caught up.
	limitsSamples bool
	// dropped counts the rejected samples while their alert is open, and droppedAt is the time of the last.
	dropped   int
	droppedAt time.Time
	barred
}

// idSet is a set of series.
type idSet []uint64

func (s idSet) has(id uint32) bool { return int(id/64) < len(s) && s[id/64]&(1<<(id%64)) != 0 }

func (s *idSet) add(id uint32) {
	if missing := int(id/64) + 1 - len(*s); missing > 0 {
		*s = append(*s, make(idSet, missing)...)
	}
	(*s)[id/64] |= 1 << (id % 64)
}

func (s idSet) remove(id uint32) {
	if s.has(id) {
		s[id/64] &^= 1 << (id % 64)
	}
}

// page is consecutive batches: as many as fit into one request, or a larger one alone.
type page struct {
	batches [][]timeseries.Sample
	last    uint64
	more    bool
}

func (s *sender) readPage(ctx context.Context) (p page, _ error) {
	p.last = s.cursor.Last
	batches, err := s.replica.Metrics.Batches(ctx, p.last, batchBytes)
	if err != nil {
		return p, err
	}
	if len(batches) > 0 && batches[0].Number > p.last+1 {
		s.lostBatches(ctx, batches[0].Number-p.last-1)
	}
	count, size := 0, 0
	for _, b := range batches {
		list, err := timeseries.DecodeBatch(nil, b.Data)
		if err != nil {
			return p, err
		}
		count, size = count+len(list), size+len(b.Data)
		isFull := len(p.batches) > 0 && (count > requestSamples || s.limitsSamples)
		p.more = isFull || count > requestSamples || size >= batchBytes
		if isFull {
			break
		}
		p.batches, p.last = append(p.batches, list), b.Number
	}
	return p, nil
}

func (s *sender) lostBatches(ctx context.Context, count uint64) {
	s.lost(ctx, fmt.Sprintf("%d batches of samples were deleted before they could be sent; raise metrics.max_mib in the retention policy", count))
}

// sendSamples sends the next page. It returns only when each sample is accepted, held or reported, so no request is made twice.
func (s *sender) sendSamples(ctx context.Context) (last uint64, more bool, _ error) {
	s.encoder.Reader, s.encoder.Labels = s.replica.Metrics, s.to.RemoteWrite.Labels
	p, err := s.readPage(ctx)
	if err != nil {
		return 0, false, err
	}
	for i := range p.batches {
		p.batches[i] = s.withoutHeld(p.batches[i])
	}
	if s.settled {
		err = s.sendAll(ctx, s.withoutBarred(slices.Concat(p.batches...)), false)
	} else {
		err = s.sendInDoubt(ctx, p)
	}
	if failure, isOfThePage := errors.AsType[passedOver](err); isOfThePage {
		s.noteProblem(failure)
		if len(p.batches) > 1 && destination.ReplyOf(failure.error).Verdict == peer.Busy {
			s.limitsSamples, s.settled = true, false
			return s.cursor.Last, true, nil
		}
		s.hold(seriesOf(slices.Concat(p.batches...)), s.cursor.Last)
		return p.last, true, nil
	}
	if err == nil {
		s.limitsSamples = s.limitsSamples && p.more
		err = s.retryBarred(ctx)
	}
	return p.last, p.more, err
}

// sendAll sends samples in full requests. mayRepeat says that the receiver may have them already.
func (s *sender) sendAll(ctx context.Context, list []timeseries.Sample, mayRepeat bool) error {
	for part := range slices.Chunk(list, requestSamples) {
		r := &request{sender: s, mayRepeat: mayRepeat}
		if err := r.deliver(ctx, part); err != nil {
			return err
		}
	}
	return nil
}

// refusal is a reply that may be about the samples of its request. Its zero value says that they were accepted.
type refusal struct {
	destination.ReplyError
	// retried says that an earlier attempt at the same request may have been stored.
	retried bool
}

func (r refusal) refused() bool { return r.Verdict == peer.Refused && !r.Forbidden }

// exchange repeats a request until the receiver accepts or refuses it. It fails when ctx is done, and with
// [passedOver] if the receiver takes another sample, but not this request. list has its stored samples.
func (s *sender) exchange(ctx context.Context, body []byte, list []timeseries.Sample, doubt *peer.Doubt) (r refusal, _ error) {
	for isOvertaken := s.isRetrying; ; {
		err := s.client.SendSamples(ctx, body)
		if err == nil {
			s.took(ctx)
			return refusal{}, nil
		}
		if ctx.Err() != nil {
			return refusal{}, ctx.Err()
		}
		r.ReplyError = destination.ReplyOf(err)
		if isOvertaken && !r.refused() && r.Verdict != peer.Locked {
			s.obey(ctx, r.Failure)
			return refusal{}, passedOver{err}
		}
		s.receiver.Failed(time.Now(), r.Failure, doubt)
		if r.refused() {
			return r, nil
		}
		r.retried = r.retried || r.Verdict == peer.Down
		if len(list) > 0 && s.mayLieInItem(r.Failure) {
			s.obey(ctx, r.Failure)
			isOvertaken = s.takesWitness(ctx, list)
		}
		if !isOvertaken || r.Verdict == peer.Locked {
			s.backOff(ctx, err)
		}
	}
}

// post is exchange for stored samples.
func (s *sender) post(ctx context.Context, list []timeseries.Sample, doubt *peer.Doubt) (refusal, error) {
	if len(list) == 0 {
		return refusal{}, nil
	}
	body, err := s.encoder.Encode(ctx, list)
	if err != nil {
		return refusal{}, err
	}
	r, err := s.exchange(ctx, body, list, doubt)
	if err == nil && !r.refused() {
		for _, x := range list {
			s.accepted.add(x.Series)
		}
		s.lastTaken = []timeseries.Sample{slices.MaxFunc(list, byTimeAndSeries)}
	}
	return r, err
}

func byTimeAndSeries(a, b timeseries.Sample) int {
	return cmp.Or(cmp.Compare(a.T, b.T), cmp.Compare(a.Series, b.Series))
}

func bySeriesAndTime(a, b timeseries.Sample) int {
	return cmp.Or(cmp.Compare(a.Series, b.Series), cmp.Compare(a.T, b.T))
}

// partition returns the samples that match, and the others.
func partition(list []timeseries.Sample, matches func(timeseries.Sample) bool) (matching, others []timeseries.Sample) {
	for _, x := range list {
		if matches(x) {
			matching = append(matching, x)
		} else {
			others = append(others, x)
		}
	}
	return matching, others
}

// firstOfSeries returns the oldest sample of each series, by series. Only those can be sent without
// overtaking another. single has those of the series that have no further sample.
func firstOfSeries(list []timeseries.Sample) (followed, single []timeseries.Sample) {
	list = slices.SortedStableFunc(slices.Values(list), bySeriesAndTime)
	for from, to := 0, 0; from < len(list); from = to {
		for to < len(list) && list[to].Series == list[from].Series {
			to++
		}
		if list[to-1].T > list[from].T {
			followed = append(followed, list[from])
		} else {
			single = append(single, list[from])
		}
	}
	return followed, single
}
