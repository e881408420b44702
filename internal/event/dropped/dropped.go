// Package dropped counts the traps that a manager has lost, each once.
package dropped

import "github.com/futago/futago/internal/futago"

// Count is the traps that a manager has lost since its start, by cause.
type Count struct {
	Spool, Buffers uint64
}

// By returns the count of a manager. A receiver's drops include what the spool refused.
func By(l *futago.LocalStatus) Count {
	var all uint64
	for _, r := range l.Receivers {
		all += r.Dropped
	}
	return Count{Spool: l.Spool.Overflowed, Buffers: all - min(all, l.Spool.Overflowed)}
}

// Total is the sum of both causes.
func (c Count) Total() uint64 { return c.Spool + c.Buffers }
