// Package holidays turns published holiday lists into calendars.
package holidays

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	ics "github.com/arran4/golang-ical"
	"github.com/teambition/rrule-go"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
	"github.com/futago/futago/internal/text/textfile"
)

const (
	// maxParts is a calendar's limit. Each name becomes a rule, which counts like a date.
	maxParts = 2000
	// yearsAhead is how far recurring events are expanded.
	yearsAhead = 10
)

// List is a calendar that operates on the holidays of a file.
type List struct {
	futago.Calendar
	// Titles are the numbers of the lines that were skipped before the first holiday, except the headings.
	Titles []int
}

type list struct {
	List
	dates, lastYear, lastListed int
}

// Read reads iCalendar, or CSV with a date or a period and a name in each row, such as
// that of the Japanese Cabinet Office. The calendar ends with the last year that the file lists.
func Read(file []byte, now time.Time) (List, error) {
	text, err := textfile.Decode(file)
	if err != nil {
		return List{}, err
	}
	var l list
	if strings.HasPrefix(strings.TrimSpace(text), "BEGIN:VCALENDAR") {
		err = l.readICal(strings.TrimSpace(text), now.Year())
	} else {
		err = l.readCSV(text)
	}
	if err == nil && l.dates == 0 {
		err = errors.New("the file has no holidays")
	}
	if err != nil {
		return List{}, futago.Errorf(futago.CodeInvalid, "%v", err)
	}
	if l.lastListed >= now.Year() { // movable holidays are known no further
		l.lastYear = l.lastListed
	}
	l.Until = futago.DateOf(time.Date(l.lastYear, 12, 31, 0, 0, 0, 0, time.UTC))
	return l.List, nil
}

func (l *list) add(name string, first time.Time, length int) error {
	if first.Unix() <= 0 {
		return nil // calendars start after 1970-01-01
	}
	l.dates++
	days := first.Format(time.DateOnly)
	if length > 1 {
		days += ".." + first.AddDate(0, 0, length-1).Format(time.DateOnly)
	}
	i := slices.IndexFunc(l.Rules, func(r futago.CalendarRule) bool { return r.Note == name })
	if i < 0 {
		i, l.Rules = len(l.Rules), append(l.Rules, futago.CalendarRule{Note: name})
	}
	if l.dates+len(l.Rules) > maxParts {
		return fmt.Errorf("the file has more than %d dates and different names together; divide it among several calendars", maxParts)
	}
	l.Rules[i].Days, l.lastYear = append(l.Rules[i].Days, days), max(l.lastYear, first.AddDate(0, 0, length-1).Year())
	return nil
}

// trailingSpace matches the space at the end of a line that is not continued.
var trailingSpace = lazy.MustCompile(`[ \t]+(\r?\n[^ \t])`)

func (l *list) readICal(text string, year int) error {
	text = trailingSpace().ReplaceAllString(text, "$1")
	if !strings.HasSuffix(text, "END:VCALENDAR") {
		return errors.New("the iCalendar file is cut off")
	}
	c, err := ics.ParseCalendar(strings.NewReader(text + "\n"))
	if err != nil {
		return err
	}
	for _, e := range c.Events() {
		if err := l.addEvent(event{e}, year); err != nil {
			return fmt.Errorf("event %q: %w", event{e}.value("SUMMARY"), err)
		}
	}
	return nil
}

type event struct{ *ics.VEvent }

func (e event) value(name ics.ComponentProperty) string {
	var values []string
	for _, p := range e.GetProperties(name) {
		values = append(values, p.Value)
	}
	return strings.Join(values, ",")
}

func (e event) days(name ics.ComponentProperty) (days []time.Time, _ error) {
	for _, text := range strings.FieldsFunc(e.value(name), func(r rune) bool { return r == ',' }) {
		day, err := time.Parse("20060102", strings.TrimSuffix(text, "T000000"))
		if err != nil {
			return nil, fmt.Errorf("%s %s is not a whole day", name, text)
		}
		days = append(days, day)
	}
	return days, nil
}

func (l *list) addEvent(e event, year int) error {
	if e.value("RECURRENCE-ID") != "" {
		return errors.New("RECURRENCE-ID is not supported; use EXDATE and a separate event")
	} else if e.value("STATUS") == "CANCELLED" {
		return nil
	}
	starts, errStart := e.days("DTSTART")
	ends, errEnd := e.days("DTEND")
	extra, errExtra := e.days("RDATE")
	except, errExcept := e.days("EXDATE")
	var length futago.Duration
	errLength := length.UnmarshalText([]byte(strings.TrimLeft(cmp.Or(e.value("DURATION"), "P1D"), "PT")))
	if err := cmp.Or(errStart, errEnd, errExtra, errExcept, errLength); err != nil || len(starts) != 1 {
		return cmp.Or(err, errors.New("it needs one DTSTART"))
	}
	if len(ends) > 0 { // exclusive
		length = futago.Duration(ends[0].Sub(starts[0]))
	}
	if rule := e.value("RRULE"); rule == "" {
		l.lastListed = max(l.lastListed, slices.MaxFunc(append(starts, extra...), time.Time.Compare).Add(max(length.D()-1, 0)).Year())
	} else {
		starts, errStart = expand(rule, starts[0], year)
		if errStart != nil {
			return errStart
		}
	}
	for _, day := range append(starts, extra...) {
		if !slices.ContainsFunc(except, day.Equal) {
			if err := l.add(e.value("SUMMARY"), day, max(1, int(length.D().Hours()/24))); err != nil {
				return err
			}
		}
	}
	return nil
}

func expand(rule string, start time.Time, year int) ([]time.Time, error) {
	o, err := rrule.StrToROption(rule)
	if err != nil || o.Freq > rrule.DAILY || len(o.Byhour)+len(o.Byminute)+len(o.Bysecond) > 0 {
		return nil, fmt.Errorf("RRULE %s is not a valid rule for whole days", rule)
	}
	from, until := time.Date(year-1, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(year+yearsAhead, 12, 31, 0, 0, 0, 0, time.UTC)
	o.Dtstart, o.Until = start, cmp.Or(o.Until, until)
	r, err := rrule.NewRRule(*o)
	if err != nil {
		return nil, err
	}
	return r.Between(from, until, true), nil
}
