// Package slots shares live streams and queued requests among callers.
package slots

import (
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits/share"
)

// Pool divides a number of slots among callers. A quarter is reserved for the built-in
// operators and admins.
type Pool struct {
	mu   sync.Mutex
	pool share.Pool

	refusals uint64
	// largest had the most slots at refusedAt, the last refusal.
	largest   string
	refusedAt time.Time
}

// New returns a pool of n slots.
func New(n int64) *Pool {
	return &Pool{pool: share.Pool{Limit: n, Reserve: n / 4}}
}

// Caller is who asks for a slot.
type Caller struct {
	Name string
	Role futago.Role
	// Custom is the name of the caller's custom role, or "".
	Custom string
}

// holderOf counts all users of a custom role as one source.
func holderOf(c Caller) share.Holder {
	if c.Custom != "" {
		return share.Holder{Source: "role " + c.Custom}
	}
	return share.Holder{Source: c.Name, Own: c.Role == futago.RoleOperator || c.Role == futago.RoleAdmin}
}

// Take returns nil if the caller gets no slot.
func (s *Pool) Take(c Caller) (release func()) {
	h := holderOf(c)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.pool.Accepts(h, 1) {
		s.refusals++
		s.largest, s.refusedAt = s.pool.Largest().Source, time.Now()
		return nil
	}
	s.pool.Add(h, 1)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.pool.Remove(h, 1)
	}
}

// Status describes the pool as a queue of this name.
func (s *Pool) Status(name string) futago.QueueStatus {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := futago.QueueStatus{Name: name, Depth: uint64(s.pool.Total()), Limit: uint64(s.pool.Limit), Dropped: s.refusals}
	if time.Since(s.refusedAt) < time.Minute {
		st.Largest = s.largest
	}
	return st
}

// Source names who competes with other callers.
func (c Caller) Source() string { return holderOf(c).Source }
