package calendar

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

// Schedule is ready to be asked, also by several goroutines at once. [NewSchedule] makes it.
type Schedule struct {
	zone     *time.Location
	calendar *Calendar // nil when it is bound to none
	// from is where a day begins, in minutes. From there on it is due at each step whose
	// minute fits, or, with a step of 0, at the hours and minutes that fit.
	from int
	step time.Duration
	// once is the only due time, unless it is zero.
	once time.Time

	minutes, hours, monthDays, months, weekdays uint64
	// either: where both columns for days say something, one of them is enough, as ever in crontabs.
	either bool
	// special has the days written with L, W or #, by column. A pointer keeps the type comparable.
	special *[5][]dayTest
}

const everyHour = 1<<24 - 1

var macros = map[string]string{
	"@hourly": "0 * * * *", "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@weekly": "0 0 * * 0",
	"@monthly": "0 0 1 * *", "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *",
}

// NewSchedule makes a schedule ready to be asked. Its calendar must be among those given.
// It fails with CodeInvalid and names the wrong field.
func NewSchedule(given futago.Schedule, calendars map[string]*Calendar) (*Schedule, error) {
	s := &Schedule{special: new([5][]dayTest)}
	home := "UTC"
	if given.Calendar != "" {
		if s.calendar = calendars[given.Calendar]; s.calendar == nil {
			return nil, futago.Errorf(futago.CodeInvalid, "calendar: %q does not exist", given.Calendar).WithAction("see futago calendars")
		}
		home = s.calendar.zone.String()
	}
	var err error
	if s.zone, err = zone.Load(cmp.Or(given.TimeZone, home)); err != nil {
		return nil, err
	}
	if !given.At.IsZero() {
		if given.Cron+given.From != "" || given.Every != 0 {
			return nil, futago.Errorf(futago.CodeInvalid, "at: excludes cron, every and from")
		}
		s.once = given.At.In(s.zone)
		return s, nil
	}
	if (given.Cron == "") == (given.Every == 0) || given.Cron != "" && given.From != "" {
		return nil, futago.Errorf(futago.CodeInvalid, "a schedule needs either cron, or every with an optional from")
	}
	if err := s.parseCron(cmp.Or(given.Cron, "* * * * *")); err != nil {
		return nil, fmt.Errorf("cron: %w", err)
	}
	if given.Every != 0 {
		s.step, s.from = given.Every.D(), parseTime(cmp.Or(given.From, "00:00"))
	}
	if s.step < 0 || s.step > 24*time.Hour || s.step%time.Minute != 0 {
		return nil, futago.Errorf(futago.CodeInvalid, "every: %s is not a valid schedule interval", s.step).WithAction("use whole minutes, 1m to 24h")
	}
	if s.from < 0 || s.from >= minutesOfDay {
		return nil, futago.Errorf(futago.CodeInvalid, "from: %q is not a valid time of day", given.From).WithAction(`write it like "00:05"`)
	}
	return s, nil
}

// Zone returns the time zone of its due times.
func (s *Schedule) Zone() *time.Location { return s.zone }

func (s *Schedule) parseCron(text string) error {
	if text == "@reboot" {
		return futago.Errorf(futago.CodeInvalid, "@reboot is not supported").WithAction("start the command with a systemd unit on its host")
	}
	columns := strings.Fields(cmp.Or(macros[text], text))
	if len(columns) != 5 {
		return futago.Errorf(futago.CodeInvalid, "%q has %d fields instead of 5", text, len(columns)).
			WithAction(`give minute, hour, day of the month, month and day of the week: "30 22 * * mon-fri"`)
	}
	for i, c := range []struct {
		*column
		into *uint64
	}{
		{&minuteColumn, &s.minutes}, {&hourColumn, &s.hours}, {&monthDayColumn, &s.monthDays}, {&monthColumn, &s.months}, {&weekdayColumn, &s.weekdays},
	} {
		parts := []string{columns[i]}
		if special := [5]func(string) dayTest{2: parseMonthDay, 4: parseWeekday}[i]; special != nil {
			if columns[i] == "?" {
				columns[i] = "*"
			}
			if s.special[i], parts = cutSpecial(columns[i], special); parts == nil {
				continue
			}
		}
		var err error
		if *c.into, err = c.parse(strings.Join(parts, ",")); err != nil {
			return err
		}
	}
	if s.hours == everyHour {
		s.step = time.Minute
	}
	s.either = columns[2][0] != '*' && columns[4][0] != '*'
	return nil
}

// Due yields what is due, from one time until before another, in order.
//
// A schedule for every hour follows the time that passes: it is due in both of the hours
// that a clock shows twice, and not in one that it leaves out. So does an interval.
func (s *Schedule) Due(from, until time.Time) iter.Seq[time.Time] {
	if s.calendar == nil {
		return s.between(from, until)
	}
	return func(yield func(time.Time) bool) {
		for begin, end := range s.calendar.Open(from, until) {
			for t := range s.between(begin, end) {
				if !yield(t) {
					return
				}
			}
		}
	}
}

// Next returns what is due next after a time, zero when nothing is within ten years.
func (s *Schedule) Next(after time.Time) time.Time {
	for t := range s.Due(after.Add(1), after.Add(horizon)) {
		return t
	}
	return time.Time{}
}

// Missed returns what was due after a time and until now, in order: late is what is no
// older than the tolerance and can still be made up for, lost is the rest.
func (s *Schedule) Missed(after, now time.Time, tolerance time.Duration) (late, lost []time.Time) {
	for t := range s.Due(after.Add(1), now.Add(1)) {
		if now.Sub(t) <= tolerance {
			late = append(late, t)
		} else {
			lost = append(lost, t)
		}
	}
	return late, lost
}

// between is Due without the calendar.
func (s *Schedule) between(from, until time.Time) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		if !s.once.IsZero() {
			if !s.once.Before(from) && s.once.Before(until) {
				yield(s.once)
			}
			return
		}
		var last time.Time
		// What the clocks leave out at the end of a day is due when the next one begins, so
		// the day that ends now counts.
		for d := date(from.Add(-1), s.zone); clock(d, 0, s.zone).Before(until); d++ {
			for _, t := range s.on(d) {
				switch {
				case t.Before(from) || !t.After(last):
				case !t.Before(until) || !yield(t):
					return
				default:
					last = t
				}
			}
		}
	}
}

// on returns the times of a day. Some may be equal where clocks leave an hour out.
func (s *Schedule) on(d futago.Date) (due []time.Time) {
	if !s.fits(d) {
		return nil
	}
	if s.step == 0 {
		for m := range minutesOfDay {
			if bit(s.hours, m/60) && bit(s.minutes, m%60) {
				due = append(due, clock(d, m, s.zone))
			}
		}
		return due
	}
	end := clock(d+1, 0, s.zone)
	for t := clock(d, s.from, s.zone); t.Before(end); t = t.Add(s.step) {
		if bit(s.minutes, t.Minute()) {
			due = append(due, t)
		}
	}
	return due
}

// fits reports whether the columns for days are for this one.
func (s *Schedule) fits(d futago.Date) bool {
	_, month, day := d.UTC().Date()
	m, w := bit(s.monthDays, day), bit(s.weekdays, int(d.UTC().Weekday()))
	is := func(test dayTest) bool { return test(d.UTC()) }
	m, w = m || slices.ContainsFunc(s.special[2], is), w || slices.ContainsFunc(s.special[4], is)
	return bit(s.months, int(month)) && (m && w || s.either && (m || w))
}
