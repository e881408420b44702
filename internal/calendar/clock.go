package calendar

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

const minutesOfDay = 24 * 60

// clock returns the first moment at which the clocks of a zone show a time or a later
// one, in minutes from the midnight with which the day begins. So a time that is left
// out in spring is the moment when the clocks are changed, and one that comes twice in
// autumn is the first of the two.
func clock(d futago.Date, minutes int, zone *time.Location) time.Time {
	want := d.UTC().Unix() + int64(minutes)*60
	y, m, day := d.UTC().Date()
	t := time.Date(y, m, day, 0, minutes, 0, 0, zone)
	// Near a change of the clocks, time.Date does not say which side it takes.
	begin, end := t.ZoneBounds()
	_, offset := t.Zone()
	switch shown := t.Unix() + int64(offset); {
	case shown > want:
		return begin
	case shown < want:
		return end
	case begin.IsZero():
		return t
	}
	_, before := begin.Add(-1).Zone()
	if first := time.Unix(want-int64(before), 0); first.Before(begin) {
		return first.In(zone)
	}
	return t
}

// date returns the day that t belongs to. A day that has begun does not end when the
// clocks are set back over midnight.
func date(t time.Time, zone *time.Location) futago.Date {
	d := futago.DateOf(t.In(zone))
	if !clock(d+1, 0, zone).After(t) {
		d++
	}
	return d
}

// hours are a part of a day, in minutes from its midnight: from inclusive, to exclusive.
type hours struct{ from, to int }

var wholeDay = []hours{{0, minutesOfDay}}

// parseHours reads "22:00-26:00".
func parseHours(text string) (hours, error) {
	from, to, _ := strings.Cut(text, "-")
	h := hours{parseTime(from), parseTime(to)}
	if h.from < 0 || h.to <= h.from {
		return h, futago.Errorf(futago.CodeInvalid, "%q is not a valid range of hours", text).
			WithAction(`write them like "09:00-17:30", or "22:00-26:00" for a night that belongs to the day before; 48:00 is the end`)
	}
	return h, nil
}

// parseTime returns the minutes of a time up to 48:00, -1 for anything else.
func parseTime(text string) int {
	hour, minute, _ := strings.Cut(text, ":")
	h, err := strconv.ParseUint(hour, 10, 8)
	m, err2 := strconv.ParseUint(minute, 10, 8)
	if t := int(h*60 + m); err == nil && err2 == nil && len(minute) == 2 && m < 60 && t <= 2*minutesOfDay {
		return t
	}
	return -1
}

// String is the inverse of parseHours.
func (h hours) String() string {
	return fmt.Sprintf("%02d:%02d-%02d:%02d", h.from/60, h.from%60, h.to/60, h.to%60)
}
