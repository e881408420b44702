package store

import (
	"math"
	"net/netip"
	"strings"
	"time"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store/text"
)

// Filter is a validated query. Package search shares it.
type Filter struct {
	Kinds       []futago.Kind
	MaxSeverity *futago.Severity
	Source      netip.Prefix
	Host        string // lower case
	// Origins are those that pass; nil lets all pass.
	Origins *futago.Origins
	Text    text.Query
	// Timed says that the query limits the arrival.
	Timed bool
	// Late says that it also limits the sender's time.
	Late      bool
	Ascending bool
	Limit     int
	// Lo and Hi are the ids that the cursors leave, both included.
	Lo, Hi uint64

	from, to int64 // both included
	// sentFrom and sentTo are the period of a query for late events.
	sentFrom, sentTo time.Time
	where            string
	args             []any
	match            *text.Matcher
	screen           func(trap []byte) bool
	texts            []byte // of the trap that was screened last
	decode           bool   // the trap has to be looked at
}

// NewFilter validates q. Errors have CodeInvalid. A Filter is for one goroutine.
//
// What the facilities of q stand for is the caller's knowledge: origins are what is from
// them, nil when q names none. With names, it also searches the line that uploaded MIBs give a trap.
func NewFilter(q futago.EventQuery, origins *futago.Origins, names *mib.Table) (*Filter, error) {
	if len(q.Facilities) > 0 && origins == nil {
		return nil, futago.Errorf(futago.CodeInternal, "events of %v were requested without a node resolver", q.Facilities)
	}
	if q.Late && q.To.IsZero() {
		return nil, futago.Errorf(futago.CodeInvalid, "a search for late events needs the end of a period")
	}
	sentFrom, sentTo := q.From, q.To
	if q.Late {
		q.From, q.To = q.To, time.Time{}
	}
	f := &Filter{
		Late: q.Late, sentFrom: sentFrom, sentTo: sentTo,
		Kinds: q.Kinds, MaxSeverity: q.MaxSeverity, Source: q.Source, Ascending: q.Ascending, Limit: q.Limit,
		Timed: !q.From.IsZero() || !q.To.IsZero(), Lo: q.After + 1, Hi: math.MaxInt64,
		from: math.MinInt64, to: math.MaxInt64, Origins: origins,
	}
	switch {
	case q.Limit == 0:
		f.Limit = defaultLimit
	case q.Limit < 0 || q.Limit > futago.MaxPage:
		return nil, futago.Errorf(futago.CodeInvalid, "limit %d is out of range", q.Limit).
			WithAction("use 1 to %d", futago.MaxPage)
	}
	if q.After >= math.MaxInt64 {
		f.Lo = math.MaxInt64
	}
	if q.Before != 0 {
		f.Hi = min(q.Before-1, math.MaxInt64)
	}
	if !q.From.IsZero() {
		f.from = nanoseconds(q.From)
	}
	if !q.To.IsZero() {
		f.to = nanoseconds(q.To)
		if f.to > math.MinInt64 {
			f.to--
		}
	}
	var w strings.Builder
	add := func(cond string, args ...any) {
		w.WriteString(" AND " + cond)
		f.args = append(f.args, args...)
	}
	if f.Timed {
		add("at BETWEEN ? AND ?", f.from, f.to)
	}
	if len(q.Kinds) > 0 {
		add("(1 << kind) & ? <> 0", f.kindBits())
	}
	if q.MaxSeverity != nil {
		add("severity <= ?", int64(*q.MaxSeverity))
	}
	if q.Source != (netip.Prefix{}) {
		if !q.Source.IsValid() {
			return nil, futago.Errorf(futago.CodeInvalid, "the source is not a valid address prefix").
				WithAction("write it like 192.0.2.7 or 192.0.2.0/24")
		}
		lo, hi := f.SourceRange()
		add("source BETWEEN ? AND ? AND length(source) = ?", lo, hi, len(lo))
	}
	f.where = w.String()
	f.Host = strings.ToLower(strings.TrimSpace(q.Host))
	f.Text = text.Parse(q.Text)
	f.match, f.screen = text.NewMatcher(f.Text, names), f.Text.Screen(command.Dictionary())
	f.decode = f.Host != "" || len(f.Text) > 0 || f.Origins != nil
	return f, nil
}

// isLate reports whether an event belongs to the period by its sender's time.
func (f *Filter) isLate(e *EventRow, t *futago.Trap) bool {
	sent := trapview.DifferingTime(t, time.Unix(0, e.At))
	return !sent.IsZero() && !sent.Before(f.sentFrom) && sent.Before(f.sentTo)
}

// SourceRange returns the least and the greatest stored address of the prefix.
func (f *Filter) SourceRange() (lo, hi []byte) {
	p := f.Source
	if p.Addr().Is4In6() && p.Bits() >= 96 {
		p = netip.PrefixFrom(p.Addr().Unmap(), p.Bits()-96)
	}
	p = p.Masked()
	lo = p.Addr().AsSlice()
	hi = append([]byte(nil), lo...)
	for i := p.Bits(); i < 8*len(hi); i++ {
		hi[i/8] |= 0x80 >> (i % 8)
	}
	return lo, hi
}

func (f *Filter) kindBits() (bits int64) {
	if len(f.Kinds) == 0 {
		return -1
	}
	for _, k := range f.Kinds {
		bits |= bit(uint8(k))
	}
	return bits
}

func (f *Filter) severityBits() int64 {
	if f.MaxSeverity == nil {
		return -1
	}
	return bit(uint8(*f.MaxSeverity))<<1 - 1
}

// nanoseconds is t.UnixNano, bounded where that has no result.
func nanoseconds(t time.Time) int64 {
	switch y := t.Year(); {
	case y < 1678:
		return math.MinInt64
	case y > 2261:
		return math.MaxInt64
	}
	return t.UnixNano()
}

// lacksWords rules out most events that a search does not want, before their traps are decoded.
func (f *Filter) lacksWords(e *EventRow) bool {
	if len(f.Text) == 0 || e.Kind == futago.KindSNMPTrap {
		return false
	}
	f.texts = command.AppendTrapTexts(f.texts[:0], e.Trap)
	return !f.screen(f.texts)
}

// accept decides what SQL cannot.
func (f *Filter) accept(t *futago.Trap) bool {
	return (f.Host == "" || f.Host == strings.ToLower(t.Host)) && (f.Origins == nil || f.Origins.Has(t.Origin())) && f.match.Match(t)
}
