package spool

import (
	"net/netip"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits/share"
)

const (
	// Sources are counted once a countedFrom-th of the limit waits, so a spool that drains pays nothing.
	countedFrom = 8
	// A reservedPart-th of the limit is for warnings and worse.
	reservedPart = 32
	// The counts are released in about maxSpans steps.
	maxSpans = 16
	// Beyond maxHolders in one span, new addresses count as otherSources.
	maxHolders   = 1 << 14
	otherSources = "other addresses"
)

// uncounted holds the headers of blocks, and the records from before the counting began.
var uncounted share.Holder

// shares divides the spool's limit among source addresses and severities.
type shares struct {
	pool  share.Pool
	spans []span // oldest first

	// address and name save a string for each record of a flood.
	address netip.Addr
	name    string

	largest   string
	largestAt time.Time
}

// span has the bytes of consecutive records, up to the position last.
type span struct {
	last  uint64
	total int64
	bytes map[share.Holder]int64
}

// severityOf reads a syslog message's PRI. SNMP and custom traps have no severity yet, and rank as warnings.
func severityOf(r *futago.Received) futago.Severity {
	if r.Kind != futago.KindSyslog {
		return futago.SeverityWarning
	}
	const maxDigits, maxPRI, severities = 3, 191, 8
	if len(r.Raw) == 0 || r.Raw[0] != '<' {
		return futago.SeverityNotice
	}
	pri := 0
	for digits, c := range r.Raw[1:] {
		if c == '>' && digits > 0 && pri <= maxPRI {
			return futago.Severity(pri % severities)
		}
		if c < '0' || c > '9' || digits == maxDigits {
			break
		}
		pri = 10*pri + int(c-'0')
	}
	return futago.SeverityNotice
}

// update releases what the log has, and makes the pool's total the size of the spool.
func (sh *shares) update(limit, size int64, acked uint64) {
	for len(sh.spans) > 0 && sh.spans[0].last <= acked {
		for h, bytes := range sh.spans[0].bytes {
			sh.pool.Remove(h, bytes)
		}
		sh.spans = slices.Delete(sh.spans, 0, 1)
	}
	sh.pool.Limit, sh.pool.Reserve = limit, limit/reservedPart
	sh.pool.Add(uncounted, size-sh.pool.Total())
}

// take counts a record that will get about this position, unless its source has used its share.
func (sh *shares) take(r *futago.Received, position uint64) bool {
	if len(sh.spans) == 0 || sh.spans[len(sh.spans)-1].total >= sh.pool.Limit/maxSpans {
		sh.spans = append(sh.spans, span{bytes: map[share.Holder]int64{}})
	}
	if sh.name == "" || sh.address != r.Source.Addr() {
		sh.address, sh.name = r.Source.Addr(), r.Source.Addr().Unmap().String()
	}
	t, severity := &sh.spans[len(sh.spans)-1], severityOf(r)
	h := share.Holder{Source: sh.name, Priority: int(futago.SeverityDebug - severity), Own: severity <= futago.SeverityWarning}
	if len(t.bytes) >= maxHolders && t.bytes[h] == 0 {
		h.Source = otherSources
	}
	size := int64(recordSize(r))
	if !sh.pool.Accepts(h, size) {
		return false
	}
	sh.pool.Add(h, size)
	t.bytes[h] += size
	t.total += size
	t.last = position
	return true
}

// noteLargest finds the address with the most bytes, at most once a second.
func (sh *shares) noteLargest(now time.Time) {
	if now.Sub(sh.largestAt).Abs() < time.Second {
		return
	}
	sh.largest, sh.largestAt = "", now
	for _, u := range sh.pool.Top() {
		if u.Source != uncounted.Source {
			sh.largest = u.Source
			return
		}
	}
}

// ration returns how many leading records are admitted, how many after them are not, and why.
func (s *Spool) ration(recs []futago.Received) (admitted, refused int, _ error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.guard == nil {
		return len(recs), 0, nil
	}
	sh, limit, size := &s.guard.shares, s.limitLocked(), s.bytesLocked()
	if size < limit/countedFrom {
		sh.pool, sh.spans = share.Pool{}, nil
		return len(recs), 0, nil
	}
	sh.update(limit, size, s.acked)
	for admitted < len(recs) && sh.take(&recs[admitted], s.last+uint64(admitted)+1) {
		admitted++
	}
	if admitted == len(recs) {
		return admitted, 0, nil
	}
	// Only datagrams are independent. The sender of others sends the rest again, in order.
	first := &recs[admitted]
	refused = len(recs) - admitted
	if first.Transport == futago.TransportUDP {
		refused = 1
		for admitted+refused < len(recs) && sameHolder(first, &recs[admitted+refused]) {
			refused++
		}
	}
	sh.noteLargest(s.o.Now())
	if sh.largest == "" {
		return admitted, refused, s.overLimit()
	}
	action := "see futago status for why the spool does not drain"
	if limit < s.o.MaxBytes {
		action = "free disk space, or run futago purge"
	}
	return admitted, refused, futago.Errorf(futago.CodeStorageFull, "the spool is nearly full, and %s has the most in it", sh.largest).WithAction("%s", action)
}

func sameHolder(a, b *futago.Received) bool {
	return a.Source.Addr() == b.Source.Addr() && severityOf(a) == severityOf(b)
}

// appendRationed stores the records whose sources have not used their share.
func (p *Producer) appendRationed(recs []futago.Received) (last uint64, rest int, err error) {
	for i := range recs {
		recs[i].Seq = 0
	}
	for len(recs) > 0 {
		admitted, refused, why := p.s.ration(recs)
		stored, left, failed := p.append(recs[:admitted])
		last = max(last, stored)
		if failed != nil {
			return last, rest + left + len(recs) - admitted, failed
		}
		if err == nil {
			err = why
		}
		rest += refused
		recs = recs[admitted+refused:]
	}
	return last, rest, err
}
