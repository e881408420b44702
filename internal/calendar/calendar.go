// Package calendar answers for [futago.Calendar] and [futago.Schedule]: when does it
// operate, and what is due?
//
// It is pure. It knows the time only from its callers and time zones only from package
// zone, so that every manager comes to the same answer.
//
// Where clocks are changed, a time that they leave out counts as the moment of the
// change, and a time that comes twice as the first of the two. Hours of a calendar are
// thus never torn apart, and what is due at a fixed time is due once on every day.
package calendar

import (
	"cmp"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
)

// horizon is how far ahead a change is looked for.
const horizon = 10 * 366 * 24 * time.Hour

// Calendar is ready to be asked, also by several goroutines at once. [Compile] makes it.
type Calendar struct {
	name        string
	zone        *time.Location
	from, until futago.Date // 0 for no bound
	workweek    uint64
	holidays    []*Calendar
	rules       []rule
	known       sync.Map // of block numbers: the rules for each of its days
}

type rule struct {
	order  int
	days   []*days
	hours  []hours
	closed bool
	note   string
}

// block is how many days are worked out at once.
const block = 512

// on returns the rules that are for a day, in their order.
func (c *Calendar) on(d futago.Date) []*rule {
	first := d &^ (block - 1)
	if all, ok := c.known.Load(first); ok {
		return all.(*[block][]*rule)[d-first]
	}
	var all [block][]*rule
	for i := range all {
		day := first + futago.Date(i)
		if day < c.from || c.until != 0 && day > c.until {
			continue
		}
		for r := range c.rules {
			if r := &c.rules[r]; r.isFor(c, day) {
				all[i] = append(all[i], r)
			}
		}
	}
	c.known.Store(first, &all)
	return all[d-first]
}

// operatesOn reports whether it operates on a day, whatever the hours: as the first
// rule for that day says.
func (c *Calendar) operatesOn(d futago.Date) bool {
	rules := c.on(d)
	return len(rules) > 0 && !rules[0].closed
}

func (c *Calendar) holiday(d futago.Date) bool {
	return slices.ContainsFunc(c.holidays, func(h *Calendar) bool { return h.operatesOn(d) })
}

func (c *Calendar) business(d futago.Date) bool {
	return bit(c.workweek, int(d.UTC().Weekday())) && !c.holiday(d)
}

// hours returns when it operates on a day, in order and with pauses between.
func (c *Calendar) hours(d futago.Date) (open []hours) {
	type part struct {
		hours
		*rule
	}
	var parts []part
	cuts := []int{0, minutesOfDay}
	add := func(rules []*rule, earlier int) {
		for _, r := range rules {
			for _, h := range r.hours {
				h = hours{max(h.from-earlier, 0), min(h.to-earlier, minutesOfDay)}
				if h.from < h.to {
					parts, cuts = append(parts, part{h, r}), append(cuts, h.from, h.to)
				}
			}
		}
	}
	add(c.on(d-1), minutesOfDay)
	add(c.on(d), 0)
	slices.SortStableFunc(parts, func(a, b part) int { return cmp.Compare(a.order, b.order) })
	slices.Sort(cuts)
	cuts = slices.Compact(cuts)
	for i, from := range cuts[:len(cuts)-1] {
		first := slices.IndexFunc(parts, func(p part) bool { return p.from <= from && from < p.to })
		if first < 0 || parts[first].closed {
			continue
		}
		if n := len(open); n > 0 && open[n-1].to == from {
			open[n-1].to = cuts[i+1]
		} else {
			open = append(open, hours{from, cuts[i+1]})
		}
	}
	return open
}

// Open yields when it operates, from one time until another, as beginnings and ends with
// pauses between. All times that this package returns are in the calendar's time zone.
func (c *Calendar) Open(from, until time.Time) iter.Seq2[time.Time, time.Time] {
	return func(yield func(time.Time, time.Time) bool) {
		var begin, end time.Time
		for d := date(from, c.zone); clock(d, 0, c.zone).Before(until); d++ {
			for _, h := range c.hours(d) {
				b, e := clock(d, h.from, c.zone), clock(d, h.to, c.zone)
				if b.Before(from) {
					b = from.In(c.zone)
				}
				if e.After(until) {
					e = until.In(c.zone)
				}
				switch {
				case !b.Before(e): // outside, or left out by the clocks
				case b.Equal(end):
					end = e
				case begin.IsZero() || yield(begin, end):
					begin, end = b, e
				default:
					return
				}
			}
		}
		if !begin.IsZero() {
			yield(begin, end)
		}
	}
}

// Operates reports whether it operates at a time.
func (c *Calendar) Operates(t time.Time) bool {
	for range c.Open(t, t.Add(1)) {
		return true
	}
	return false
}

// Changes returns the first time after t at which it operates and did not before, or the
// other way round. It is zero when there is none within ten years.
func (c *Calendar) Changes(t time.Time) time.Time {
	until := t.Add(horizon)
	for begin, end := range c.Open(t, until) {
		switch {
		case begin.After(t):
			return begin
		case end.Before(until):
			return end
		}
	}
	return time.Time{}
}

// Month returns what it says of each day of the month that a day is in.
func (c *Calendar) Month(of futago.Date) (list []futago.CalendarDay) {
	y, month, _ := of.UTC().Date()
	first := time.Date(y, month, 1, 0, 0, 0, 0, time.UTC)
	for d := futago.DateOf(first); d < futago.DateOf(first.AddDate(0, 1, 0)); d++ {
		day := futago.CalendarDay{Date: d, Business: c.business(d), Notes: c.notes(d)}
		for _, h := range c.hours(d) {
			day.Hours = append(day.Hours, h.String())
		}
		list = append(list, day)
	}
	return list
}

// notes name the holidays of a day, then what its own rules say of it. A list of
// holidays that has ended is named, too: it was not carried on in time.
func (c *Calendar) notes(d futago.Date) (notes []string) {
	for _, h := range c.holidays {
		switch {
		case h.operatesOn(d):
			notes = append(notes, cmp.Or(h.on(d)[0].note, h.name))
		case h.until != 0 && d > h.until:
			notes = append(notes, h.name+" ended on "+h.until.String())
		}
	}
	for _, r := range c.on(d) {
		if r.note != "" {
			notes = append(notes, r.note)
		}
	}
	return notes
}
