// Package changes waits for a rare change of the host without polling for it. Waking an idle
// process every few seconds would cost more CPU time than all of an agent's checks.
//
// A notification from the kernel is only a reason to look. Where there is none, as on Windows, [Await] polls.
package changes

import (
	"context"
	"time"

	"github.com/futago/futago/internal/host/beat"
)

// maxQuiet bounds the wait for a notification, which a sandbox may accept and never deliver.
const maxQuiet = 5 * time.Minute

// Source is what may change: [File], [Directory] or [Host].
type Source func(*subscription) error

// Await calls happened after each change of a source, at most once in an interval, until it reports true.
// It returns false if ctx ends first.
func Await(ctx context.Context, source Source, interval time.Duration, happened func() bool) bool {
	for !lookAndWait(ctx, source, happened) {
		select {
		case <-ctx.Done():
			return false
		case <-beat.After(interval):
		}
	}
	return true
}

// lookAndWait reports whether it has happened. If not, it waits for a notification, where it can have one.
func lookAndWait(ctx context.Context, source Source, happened func() bool) bool {
	var s subscription
	defer s.close()
	err := source(&s) // before the look, so that no change falls between the two
	if happened() {
		return true
	}
	if err == nil {
		s.wait(ctx, beat.Until(maxQuiet))
	}
	return false
}
