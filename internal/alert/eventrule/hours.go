package eventrule

import (
	"time"

	"github.com/futago/futago/internal/calendar"
)

const (
	// A calendar is sampled in steps of hoursStep, over hoursSpan.
	hoursStep = 15 * time.Minute
	hoursSpan = 8 * wholeDay
	wholeDay  = 24 * time.Hour
)

// openHours is what the calendar of a rule means for its absent.
type openHours struct {
	calendar *calendar.Calendar
	open     bool
	// tooShort says that no opening holds the whole wait, which then continues over closings. It is set only while closed.
	tooShort bool
}

func (s *Set) hoursOf(r *Compiled, now time.Time) openHours {
	h := openHours{calendar: s.config.Calendars[r.Calendar], open: s.operates(r, now)}
	if h.open {
		return h
	}
	var opening, longest time.Duration
	for ago := time.Duration(0); ago < hoursSpan+r.Absent.D() && longest <= r.Absent.D(); ago += hoursStep {
		opening += hoursStep
		if !h.calendar.Operates(now.Truncate(hoursStep).Add(-ago)) {
			opening = 0
		}
		longest = max(longest, opening)
	}
	h.tooShort = longest > 0 && longest <= r.Absent.D()
	return h
}

// waited returns the length of a period without the whole days for which the calendar was closed.
func (h openHours) waited(from, until time.Time) time.Duration {
	waited := until.Sub(from)
	var closed time.Duration
	for at := from; h.calendar != nil && at.Before(until); at = at.Add(hoursStep) {
		closed += hoursStep
		if h.calendar.Operates(at) {
			closed = 0
		} else if closed%wholeDay == 0 {
			waited -= wholeDay
		}
	}
	return waited
}
