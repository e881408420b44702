package lost

import (
	"context"
	"fmt"

	"github.com/futago/futago/internal/futago"
)

// maxScanned is how many milestones [LastShared] compares one by one.
const maxScanned = 2000

// History is a database or a cluster. Milestone fails with CodeNotFound for an entry without one.
type History interface {
	Milestone(ctx context.Context, entry uint64) (futago.Milestone, error)
}

// LastShared returns the last of some milestones, oldest first, that a history has too, or the zero
// value. A hash covers all earlier entries, so the histories have parted after it.
func LastShared(ctx context.Context, h History, list []futago.Milestone) (last futago.Milestone, err error) {
	shares := func(other futago.Milestone) bool {
		own, readErr := h.Milestone(ctx, other.Entry)
		if readErr != nil && futago.CodeOf(readErr) != futago.CodeNotFound {
			err = fmt.Errorf("compare the histories: %w", readErr)
		}
		if readErr != nil || own.Hash != other.Hash {
			return false
		}
		last = own
		return true
	}
	for lo, hi := 0, len(list); lo < hi && err == nil; { // list[:lo] is shared, and list[hi:] is not
		mid := (lo + hi) / 2
		if shares(list[mid]) {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	if last.Entry != 0 || err != nil {
		return last, err
	}
	// Retention may have deleted the history's older ones, which misleads a binary search.
	if len(list) > maxScanned {
		return LastShared(ctx, h, list[len(list)/2:])
	}
	for i := len(list) - 1; i >= 0 && err == nil; i-- {
		if shares(list[i]) {
			break
		}
	}
	return last, err
}
