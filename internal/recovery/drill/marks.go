package drill

import (
	"slices"
	"sync"
	"time"
)

// marks are the moments at which something was served.
type marks struct {
	mu sync.Mutex // guards at
	at []time.Time
}

func (m *marks) add(t time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.at = append(m.at, t)
}

func (m *marks) count() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.at)
}

// after reports whether there is a mark later than t.
func (m *marks) after(t time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.ContainsFunc(m.at, t.Before)
}

// pause returns the longest time between two moments, of those in order and the ends of
// the time that was looked at.
func (m *marks) pause(from, to time.Time) (longest time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	slices.SortFunc(m.at, time.Time.Compare)
	last := from
	for _, t := range append(m.at, to) {
		if t.Before(from) || t.After(to) {
			continue
		}
		longest, last = max(longest, t.Sub(last)), t
	}
	return longest
}
