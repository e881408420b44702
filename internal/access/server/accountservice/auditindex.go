package accountservice

import (
	"sync"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/site/timeline"
	"github.com/futago/futago/internal/task"
)

// followedIndex is a replica's index of the audit trail, and how far the trail is known to have only grown or expired.
type followedIndex struct {
	mu     sync.Mutex
	cursor task.Cursor
	index  *access.Index
}

var auditIndexes = task.Shared[*followedIndex]{New: func() *followedIndex { return new(followedIndex) }}

// auditIndexOf returns a new index after a restore, which may give an ID to another entry.
func auditIndexOf(replica *task.Replica) *access.Index {
	f := auditIndexes.Of(replica)
	f.mu.Lock()
	defer f.mu.Unlock()
	_, next, known := f.cursor.Written(replica, access.ChangesClass)
	f.cursor = next
	if !known {
		f.index = access.NewIndex(timeline.SubjectsOf)
	}
	return f.index
}
