package forwarding

import (
	"cmp"
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store"
)

const (
	// commitDelay allows for the repeats that are still on their way into the log.
	commitDelay = 2 * time.Second
	// repeatsPage is how many events one step checks for repeats.
	repeatsPage = 4 * futago.MaxPage
)

// ripening finds the events that were sent at least commitDelay ago.
type ripening struct {
	ripe, marked uint64
	markedAt     time.Time
}

func (r *ripening) advance(sent uint64) (ripe uint64) {
	if time.Since(r.markedAt) >= commitDelay {
		r.ripe, r.marked, r.markedAt = r.marked, sent, time.Now()
	}
	return r.ripe
}

// sendRepeats follows the sent events at a distance, and sends the counts of those that no longer fold repeats.
// It returns the next [destination.Cursor.NextRepeats].
func (s *sender) sendRepeats(ctx context.Context) (next uint64, more bool, err error) {
	if !s.to.GetsRepeats() || s.cursor.Samples {
		return 0, false, nil
	}
	first, ripe := cmp.Or(s.cursor.NextRepeats, s.cursor.Last+1), s.ripening.advance(s.cursor.Last)
	if first > ripe {
		return first, false, nil
	}
	next, repeated, err := s.findRepeated(ctx, first, min(ripe, first+repeatsPage-1))
	if err != nil || len(repeated) == 0 {
		return next, next == first+repeatsPage, err
	}
	var events []futago.Event
	for _, id := range repeated {
		if s.cursor.Holds(id) { // its repeats follow it
			continue
		}
		e, err := s.replica.Store.Event(ctx, id)
		if futago.CodeOf(err) == futago.CodeNotFound { // retention has just deleted it
			continue
		} else if err != nil {
			return 0, false, err
		}
		events = append(events, e)
	}
	if len(events) == 0 {
		return next, next <= ripe, nil
	}
	if err := s.deliver(ctx, events, s.client.SendRepeats); err != nil {
		return 0, false, err
	}
	return next, next <= ripe, nil
}

// findRepeated returns the events with repeats from first on, up to last or to one that may still get more.
func (s *sender) findRepeated(ctx context.Context, first, last uint64) (next uint64, repeated []uint64, err error) {
	settings, now := s.replica.Machine.Settings(), s.Env.Now()
	next = last + 1
	err = s.replica.Store.Heads(ctx, first, int(last-first+1), func(row *store.EventRow) error {
		if row.ID >= next || row.Window {
			return nil
		}
		// An arrival far ahead was stamped by a wrong clock.
		age, fold := now.Sub(time.Unix(0, row.At)).Abs(), settings.Rule(row.Kind, row.Source).Fold.D()
		switch {
		case age < fold+commitDelay || len(repeated) == futago.MaxPage:
			next = row.ID
		case max(row.Count[0], row.Count[1]) > 1:
			repeated = append(repeated, row.ID)
		}
		return nil
	})
	return next, repeated, err
}
