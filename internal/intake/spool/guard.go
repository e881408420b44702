package spool

import (
	"syscall"
	"time"

	"github.com/futago/futago/internal/host/reserve"
)

// Guard makes the spool respect the reserve and share its last space between sources.
func (s *Spool) Guard(m reserve.MinFree) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.guard = &guard{minFree: m}
}

const diskInterval = 100 * time.Millisecond

// guard keeps the spool out of the manager's reserve, and one source from filling it.
type guard struct {
	minFree reserve.MinFree
	limit   int64
	checked time.Time
	shares  shares
}

// limitLocked is MaxBytes, or less when the disk is nearly full.
func (s *Spool) limitLocked() int64 {
	g := s.guard
	if g == nil {
		return s.o.MaxBytes
	}
	if now := s.o.Now(); now.Sub(g.checked).Abs() >= diskInterval {
		g.checked, g.limit = now, s.o.MaxBytes
		var st syscall.Statfs_t
		if syscall.Statfs(s.o.Dir, &st) == nil {
			available := int64(st.Bavail)*int64(st.Bsize) + s.bytesLocked() //nolint:unconvert // Bsize varies by platform
			if s.active != nil {
				available -= s.active.size // files are allocated whole
			}
			g.limit = min(g.limit, g.minFree.SpoolLimit(available, s.o.SegmentBytes))
		}
	}
	return g.limit
}
