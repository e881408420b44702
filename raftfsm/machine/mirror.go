package machine

import "sync"

// mirror has the documents of one kind in memory, as of the last commit: those that each
// request asks for. It is safe for concurrent use.
type mirror[T any] struct {
	mu  sync.RWMutex // guards all
	all map[string]*T
}

// mirrored says what a document is now, nil when it was removed.
type mirrored[T any] struct {
	id  string
	now *T
}

// reset begins anew with what the store has.
func (m *mirror[T]) reset(list []T, id func(*T) string) {
	all := make(map[string]*T, len(list))
	for i := range list {
		all[id(&list[i])] = &list[i]
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.all = all
}

func (m *mirror[T]) change(list []mirrored[T]) {
	if len(list) == 0 {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, c := range list {
		if m.all[c.id] = c.now; c.now == nil {
			delete(m.all, c.id)
		}
	}
}

func (m *mirror[T]) get(id string) (v T, found bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if known := m.all[id]; known != nil {
		return *known, true
	}
	return v, false
}

// find returns up to limit documents that match, in no order.
func (m *mirror[T]) find(limit int, matches func(*T) bool) (found []T) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for _, known := range m.all {
		if len(found) == limit {
			break
		}
		if matches(known) {
			found = append(found, *known)
		}
	}
	return found
}

func (m *mirror[T]) len() int {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return len(m.all)
}
