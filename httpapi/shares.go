package httpapi

import (
	"sync"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/limits/share"
)

// sharedSlots divides a number of slots among callers. A quarter is reserved for the built-in
// operators and admins.
type sharedSlots struct {
	mu   sync.Mutex
	pool share.Pool
}

func newSharedSlots(n int64) *sharedSlots {
	return &sharedSlots{pool: share.Pool{Limit: n, Reserve: n / 4}}
}

// holderOf counts all users of a custom role as one source.
func holderOf(c caller) share.Holder {
	if c.custom != nil {
		return share.Holder{Source: "role " + c.custom.role.Name}
	}
	return share.Holder{Source: c.name, Own: c.role == futago.RoleOperator || c.role == futago.RoleAdmin}
}

// take returns nil if the caller gets no slot.
func (s *sharedSlots) take(c caller) (release func()) {
	h := holderOf(c)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.pool.Accepts(h, 1) {
		return nil
	}
	s.pool.Add(h, 1)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.pool.Remove(h, 1)
	}
}
