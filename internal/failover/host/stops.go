package host

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/host/sleep"
)

const (
	// stopsRetry is the wait after a failed write of the stops.
	stopsRetry = 10 * time.Second
	// maxRemovedStops is how many stops of removed groups are kept.
	maxRemovedStops = 64
)

// stops is this host's record of the groups that an operator has stopped. It is on a disk, so that a
// leader which has lost its history learns of them also after a reboot.
type stops struct {
	path    string
	changed chan struct{}

	mu    sync.Mutex
	since map[string]time.Time // by group; it is replaced, and never changed
}

func (h *Host) loadStops() {
	s := &h.stops
	s.path = filepath.Join(cmp.Or(h.o.MirrorDir, h.o.Dir), "stopped-groups")
	s.changed = make(chan struct{}, 1)
	var since map[string]time.Time
	if err := load(s.path, &since); err != nil {
		h.log.Warn("cannot read which groups were stopped", "err", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.since = since
}

func (s *stops) current() map[string]time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.since
}

// ordered applies the leader's orders. The latest stops of removed groups stay, because a lost history
// undoes the removal. Any order for such a name replaces its stop.
func (s *stops) ordered(orders []futago.GroupOrder) {
	s.mu.Lock()
	defer s.mu.Unlock()
	since := map[string]time.Time{}
	removed := maps.Clone(s.since)
	for i := range orders {
		delete(removed, orders[i].Group.Name)
		if !orders[i].Stopped.IsZero() {
			since[orders[i].Group.Name] = orders[i].Stopped
		}
	}
	latestFirst := slices.SortedFunc(maps.Keys(removed), func(a, b string) int { return removed[b].Compare(removed[a]) })
	for _, name := range latestFirst[:min(len(latestFirst), maxRemovedStops)] {
		since[name] = removed[name]
	}
	if !maps.EqualFunc(since, s.since, time.Time.Equal) {
		s.since = since
		wake(s.changed)
	}
}

// keepStops stores each change until ctx is done. It has its own goroutine, so that no lease waits for a disk.
func (h *Host) keepStops(ctx context.Context) {
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
			return
		case <-h.stops.changed:
		}
		if err := h.stops.write(); err != nil {
			h.again.error("cannot record which groups are stopped", "err", err)
			sleep.For(ctx, stopsRetry)
			wake(h.stops.changed)
		}
	}
}

func (s *stops) write() error {
	text, err := json.Marshal(s.current())
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(s.path), 0o700); err != nil {
		return err
	}
	return atomicfile.WriteSummed(s.path, text, journalPerm)
}
