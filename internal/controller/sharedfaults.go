package controller

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/controller/peer"
)

// sharedFaults are the checks that failed on both hosts while they were in contact. Such a check
// says nothing about either host. It stays shared while the peer is silent, until it passes here.
type sharedFaults struct {
	// grace is the most by which two hosts differ in noticing the end of one fault.
	grace time.Duration

	mu     sync.Mutex
	faults map[string]sharedFault
}

type sharedFault struct {
	since time.Time
	// until is when the fault becomes this host's own. It is zero until the peer has recovered.
	until time.Time
}

// compare takes in the peer's state, given the checks that fail here.
func (s *sharedFaults) compare(failing []string, other peer.State) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.prune(failing)
	if s.faults == nil {
		s.faults = map[string]sharedFault{}
	}
	now := time.Now()
	for _, name := range failing {
		f, known := s.faults[name]
		failsThere := slices.Contains(other.Ill, name) || slices.Contains(other.Unanswered, name)
		switch {
		case slices.Contains(other.Unchecked, name): // no evidence either way
		case failsThere && known:
			s.faults[name] = sharedFault{since: f.since}
		case failsThere:
			s.faults[name] = sharedFault{since: now}
		case known && f.until.IsZero():
			// A brief failure of the peer excuses this host only briefly.
			f.until = now.Add(min(s.grace, now.Sub(f.since)))
			s.faults[name] = f
		}
	}
}

// among returns the shared ones of the checks that fail here.
func (s *sharedFaults) among(failing []string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.prune(failing)
	return slices.Sorted(maps.Keys(s.faults))
}

func (s *sharedFaults) prune(failing []string) {
	maps.DeleteFunc(s.faults, func(name string, f sharedFault) bool {
		expired := !f.until.IsZero() && !time.Now().Before(f.until)
		return expired || !slices.Contains(failing, name)
	})
}

// sharedChecks names the checks whose failure this host shares with its peer.
func (c *Controller) sharedChecks() []string { return c.self.shared.among(c.suspect()) }

// except returns the names that are not among others.
func except(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}
