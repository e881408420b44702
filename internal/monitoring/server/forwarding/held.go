package forwarding

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/monitoring/destination"
)

const (
	// heldInterval is how often held items are offered.
	heldInterval = time.Minute
	// maxHeld bounds the ranges of a cursor. Beyond it, the others wait for an item that fails.
	maxHeld = 200
	// searchHalvings is how often failed ranges are halved while the receiver takes none of them.
	searchHalvings = 20
	// throttlePatience is how long a busy receiver is believed before another item is tried.
	throttlePatience = time.Minute
)

// passedOver is the failure of a request by a receiver that takes others. It proves nothing against the items.
type passedOver struct{ error }

// holding is the search among the held items for those that the receiver takes.
type holding struct {
	// untried has the first ID of each range that is to be offered.
	untried      []uint64
	halvingsLeft int
	// nextRound is when a range is offered again. isRound says that the untried ones have failed before.
	nextRound time.Time
	isRound   bool
	// isRetrying says that held samples are being sent, so that a failure ends the attempt.
	isRetrying bool
}

// mayLieInItem reports whether a failure justifies a test of whether the receiver takes another item.
func (s *sender) mayLieInItem(f peer.Failure) bool {
	if s.isRetrying {
		return false
	}
	if len(s.cursor.Held) >= maxHeld {
		s.cursor.Held = joined(s.cursor.Held)
	}
	switch {
	case f.Verdict == peer.Locked, !s.hasVersion9(), len(s.cursor.Held) >= maxHeld:
		return false
	case f.Verdict == peer.Busy && len(s.cursor.Held) == 0:
		return time.Since(s.receiver.FailingSince) >= throttlePatience
	}
	return s.receiver.Failures > 1
}

// obey waits for as long as the receiver has asked.
func (s *sender) obey(ctx context.Context, f peer.Failure) {
	if f.RetryAfter > 0 {
		s.rest(ctx, time.Now().Add(f.RetryAfter))
	}
}

// joined makes one of the ranges that touch.
func joined(held []destination.Held) (list []destination.Held) {
	for _, h := range held {
		if last := len(list) - 1; last >= 0 && list[last].To+1 == h.From {
			list[last].To, list[last].After = h.To, min(list[last].After, h.After)
		} else {
			list = append(list, h)
		}
	}
	return list
}

func heldCount(held []destination.Held) (count uint64) {
	for _, h := range held {
		count += h.To - h.From + 1
	}
	return count
}

// hold lets the cursor pass the items with some sorted IDs, and begins a search among them.
func (s *sender) hold(ids []uint64, after uint64) {
	var added []destination.Held
	for i, id := range ids {
		separates := func(h destination.Held) bool { return h.From > ids[i-1] && h.From < id }
		if i == 0 || slices.ContainsFunc(s.cursor.Held, separates) {
			added = append(added, destination.Held{From: id, After: after})
		}
		added[len(added)-1].To = id
	}
	s.cursor.Held = slices.Concat(s.cursor.Held, added)
	slices.SortFunc(s.cursor.Held, func(a, b destination.Held) int { return cmp.Compare(a.From, b.From) })
	s.untried = append(firstIDs(added), s.untried...)
	s.halvingsLeft, s.isRound, s.nextRound = searchHalvings, false, time.Now().Add(heldInterval)
}

func firstIDs(held []destination.Held) (ids []uint64) {
	for _, h := range held {
		ids = append(ids, h.From)
	}
	return ids
}

// offer is the result of an attempt at a held range.
type offer struct {
	// rest is what remains of the range after a success, if anything.
	rest []destination.Held
	// ids has the sorted IDs in a request that has failed.
	ids []uint64
}

// retryHeld offers one held range if that is due, and halves it if it fails. It reports whether the receiver took it.
func (s *sender) retryHeld(ctx context.Context) (took bool, _ error) {
	if len(s.cursor.Held) == 0 {
		return false, nil
	}
	if len(s.untried) == 0 && !time.Now().Before(s.nextRound) {
		chosen := s.cursor.Held[rand.N(len(s.cursor.Held))] //nolint:gosec // any choice serves
		s.untried, s.halvingsLeft, s.isRound = []uint64{chosen.From}, 1, true
	}
	if len(s.untried) == 0 {
		return false, nil
	}
	first := s.untried[0]
	s.untried, s.nextRound = s.untried[1:], time.Now().Add(heldInterval)
	i := slices.IndexFunc(s.cursor.Held, func(h destination.Held) bool { return h.From == first })
	if i < 0 { // it was joined with another
		return false, nil
	}
	send, h := s.offerEvents, s.cursor.Held[i]
	if s.cursor.Samples {
		send = s.offerSeries
	}
	result, err := send(ctx, h)
	if failure, hasFailed := errors.AsType[passedOver](err); hasFailed {
		s.replaceHeld(i, s.halves(result.rest[0], result.ids), false)
		s.reportHeld(ctx, failure)
		return false, nil
	}
	if err != nil {
		return false, err
	}
	s.replaceHeld(i, result.rest, true)
	if s.isRound { // the receiver may be repaired
		s.untried, s.isRound = firstIDs(s.cursor.Held), false
	}
	s.halvingsLeft = searchHalvings
	s.took(ctx)
	return true, nil
}

// replaceHeld puts ranges in the place of one. They are offered next, unless that would repeat a failure.
func (s *sender) replaceHeld(i int, with []destination.Held, hasAdvanced bool) {
	s.cursor.Held = slices.Concat(s.cursor.Held[:i], with, s.cursor.Held[i+1:])
	if len(s.cursor.Held) == 0 {
		s.cursor.Held, s.untried = nil, nil
	}
	if hasAdvanced || len(with) > 1 {
		s.untried = append(firstIDs(with), s.untried...)
	}
}

// halves divides a failed range, unless the search is over. Series that the receiver has never taken go
// apart first, because a store at its limit refuses just those.
func (s *sender) halves(h destination.Held, ids []uint64) []destination.Held {
	if len(ids) < 2 || s.halvingsLeft == 0 || len(s.cursor.Held) >= maxHeld {
		return []destination.Held{h}
	}
	s.halvingsLeft--
	middle := len(ids)
	for middle > 0 && !s.accepted.has(uint32(ids[middle-1])) {
		middle--
	}
	if middle == 0 || middle == len(ids) {
		middle = len(ids) / 2
	}
	lower, upper := h, h
	lower.To, upper.From = ids[middle]-1, ids[middle]
	return []destination.Held{lower, upper}
}

// reportHeld raises the alert once items have failed in a later round too.
func (s *sender) reportHeld(ctx context.Context, cause passedOver) {
	if !s.isRound || len(s.untried) > 0 || s.receiver.Failures > 0 {
		return
	}
	what := fmt.Sprintf("some events (%d, from event %d)", heldCount(s.cursor.Held), s.cursor.Held[0].From)
	if s.cursor.Samples {
		what = fmt.Sprintf("the samples of some series (up to %d)", heldCount(s.cursor.Held))
	}
	s.healthy = false
	s.submit(ctx, failure(s.to.Name, alert.Warning, fmt.Sprintf("the receiver takes other data, but not %s, which are kept: %v", what, cause)))
}
