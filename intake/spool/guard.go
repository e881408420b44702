package spool

import (
	"net/netip"
	"syscall"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/host/reserve"
	"github.com/futago/futago/internal/private"
)

// Guard makes the spool respect the reserve and share its last space between sources.
func (s *Spool) Guard(_ private.Key, m reserve.MinFree) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.guard = &guard{minFree: m}
}

const (
	// The last eighth of the spool is rationed: each source may use an eighth of it.
	rationedPart = 8
	sourcePart   = 8
	// Sources beyond maxSources share one ration.
	maxSources   = 1 << 16
	diskInterval = 100 * time.Millisecond
)

// guard keeps the spool out of the manager's reserve, and one source from filling it.
type guard struct {
	minFree reserve.MinFree
	limit   int64
	checked time.Time
	used    map[netip.Addr]int64 // since rationing began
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

// ration returns how many leading records are admitted, and how many after them are not.
func (s *Spool) ration(recs []futago.Received) (admitted, refused int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	g, limit := s.guard, s.limitLocked()
	if g == nil {
		return len(recs), 0
	}
	if s.bytesLocked() < limit-limit/rationedPart {
		g.used = nil
		return len(recs), 0
	}
	if g.used == nil {
		g.used = map[netip.Addr]int64{}
	}
	for i := range recs {
		source := recs[i].Source.Addr()
		if len(g.used) >= maxSources && g.used[source] == 0 {
			source = netip.Addr{}
		}
		switch {
		case g.used[source] >= limit/rationedPart/sourcePart:
			refused++
		case refused > 0:
			return admitted, refused
		default:
			g.used[source] += int64(recordSize(&recs[i]))
			admitted++
		}
	}
	return admitted, refused
}

// appendRationed stores the records whose sources have not used up their ration.
func (p *Producer) appendRationed(recs []futago.Received) (last uint64, rest int, err error) {
	for i := range recs {
		recs[i].Seq = 0
	}
	for len(recs) > 0 {
		admitted, refused := p.s.ration(recs)
		stored, left, failed := p.append(recs[:admitted])
		last = max(last, stored)
		if failed != nil {
			return last, rest + left + len(recs) - admitted, failed
		}
		if refused > 0 && err == nil {
			err = futago.Errorf(futago.CodeStorageFull, "the spool is nearly full, and %s has used its share", recs[admitted].Source.Addr()).
				WithAction("see futago status for why the spool does not drain")
		}
		rest += refused
		recs = recs[admitted+refused:]
	}
	return last, rest, err
}
