package forwarding

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/monitoring/destination"
)

func idsOf(events []futago.Event) []uint64 {
	ids := make([]uint64, len(events))
	for i := range events {
		ids[i] = events[i].ID
	}
	return ids
}

// overtakeEvents follows the failure of a page. If the receiver takes a later event, it holds those before that.
// It returns what sendEvents does.
func (s *sender) overtakeEvents(ctx context.Context, page []futago.Event, cause error) (last uint64, more bool, _ error) {
	// An outage must not change the order of events, so the receiver first has to answer without one.
	f := destination.ReplyOf(cause).Failure
	if len(page) == 1 || f.Verdict == peer.Busy || !s.mayLieInItem(f) || !s.client.Answers(ctx) {
		return 0, false, cause
	}
	if s.deliver(ctx, page, s.client.SendEvents) == nil { // an outage has just ended
		return page[len(page)-1].ID, true, nil
	}
	i := 1 + rand.N(len(page)-1) //nolint:gosec // any choice serves
	if s.deliver(ctx, page[i:i+1], s.client.SendEvents) != nil {
		return 0, false, cause
	}
	s.hold(idsOf(page[:i]), 0)
	return page[i].ID, true, nil
}

// offerEvents sends held events, and the repeats that have passed them.
func (s *sender) offerEvents(ctx context.Context, h destination.Held) (offer, error) {
	page, err := s.replica.Store.FollowPage(ctx, h.From-1)
	if err != nil {
		return offer{}, err
	}
	events := slices.DeleteFunc(slices.Clone(page.Events), func(e futago.Event) bool { return e.ID > h.To })
	if len(events) == 0 {
		s.lost(ctx, fmt.Sprintf("retention deleted %d events before they could be sent", h.To-h.From+1))
		return offer{}, nil
	}
	last := events[len(events)-1].ID
	repeated := slices.DeleteFunc(slices.Clone(events), func(e futago.Event) bool { return e.Count < 2 || e.ID >= s.cursor.NextRepeats })
	err = s.deliver(ctx, events, s.client.SendEvents)
	if err == nil && len(repeated) > 0 {
		err = s.deliver(ctx, repeated, s.client.SendRepeats)
	}
	if f := destination.ReplyOf(err).Failure; f.Verdict == peer.Locked || f.Verdict == peer.Busy {
		return offer{}, err
	}
	if err != nil {
		return offer{rest: []destination.Held{h}, ids: idsOf(events)}, passedOver{err}
	}
	if missing := last - h.From + 1 - uint64(len(events)); missing > 0 {
		s.lost(ctx, fmt.Sprintf("retention deleted %d events before they could be sent", missing))
	}
	if last < h.To {
		return offer{rest: []destination.Held{{From: last + 1, To: h.To}}}, nil
	}
	return offer{}, nil
}
