package holidays

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/text/lazy"
	"github.com/futago/futago/internal/text/textfile"
)

const maxPeriodDays = 366

var (
	// dateLike matches a cell that is meant as a date, so that its row is not a heading.
	dateLike = lazy.MustCompile(`^(\d+[-/.]\d+[-/.]\d+|\d{8}$|\d{5}$|\d\d?[-/.]\d\d?\.?$|\d+月\d+日|\d\d?(st|nd|rd|th|\.)?[- ]\pL+\.?([-, ]+\d+)?$|\pL+\.? \d\d?(st|nd|rd|th)?(,? \d+)?$)`)
	// dateHeading matches the heading of the column that has the dates.
	dateHeading = lazy.MustCompile(`(?i)^((holiday|start|first)[ _-]?)?(date|day|from|start)s?$|(日付|月日|開始日?|から)$`)
	// endHeading matches the heading of the column that has a period's last day.
	endHeading = lazy.MustCompile(`(?i)^((to|until|end|last)([ _-]?(date|day))?|終了日?|まで)$`)
)

// readCSV reads each row by what its cells contain, so the columns may have any order.
func (l *list) readCSV(text string) error {
	if strings.Contains(text, "国民の祝日") {
		l.TimeZone = "Asia/Tokyo"
	}
	r := newReader(text, separator(text))
	endColumn, inHeadings := -1, true
	for {
		cells, err := r.Read()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		for i, cell := range cells {
			cells[i] = strings.TrimSpace(cell)
		}
		line, _ := r.FieldPos(0)
		inHeadings = inHeadings && !slices.ContainsFunc(cells, isMeantAsDate)
		if inHeadings {
			endColumn = max(endColumn, slices.IndexFunc(cells, endHeading.MatchString))
			inHeadings = !slices.ContainsFunc(cells, dateHeading.MatchString)
			if inHeadings && strings.Join(cells, "") != "" {
				l.Titles = append(l.Titles, line)
			}
		} else if err := l.addRow(cells, endColumn); err != nil {
			return fmt.Errorf("line %d: %w", line, err)
		}
	}
}

func newReader(text string, separator rune) *csv.Reader {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma = separator
	r.FieldsPerRecord = -1
	return r
}

// separator returns the character that sets the most dates apart.
func separator(text string) rune {
	best, most := ',', 0
	for _, candidate := range ",;\t" {
		r := newReader(text, candidate)
		r.LazyQuotes = true
		rows, _ := r.ReadAll() // readCSV reports the errors
		dates := 0
		for _, cell := range slices.Concat(rows...) {
			if _, ok := parseDate(strings.TrimSpace(cell)); ok {
				dates++
			}
		}
		if dates > most {
			best, most = candidate, dates
		}
	}
	return best
}

func parseDate(cell string) (time.Time, bool) {
	for _, layout := range []string{"20060102", "2 Jan 2006", "2 January 2006", "2-Jan-2006", "Jan 2, 2006", "January 2, 2006", "Monday, January 2, 2006", "Monday, 2 January 2006"} {
		if day, err := time.Parse(layout, cell); err == nil {
			return day, true
		}
	}
	return textfile.Time(cell, time.UTC)
}

func isMeantAsDate(cell string) bool {
	_, ok := parseDate(cell)
	return ok || dateLike.MatchString(cell)
}

// addRow adds a day or a period. Every cell but its dates and their weekdays is part of its name.
func (l *list) addRow(cells []string, endColumn int) error {
	cells = slices.Clone(cells)
	end := ""
	if endColumn >= 0 && endColumn < len(cells) {
		end = cells[endColumn]
		cells[endColumn] = ""
	}
	cells = slices.DeleteFunc(cells, func(cell string) bool { return cell == "" })
	if len(cells) == 0 {
		if end != "" {
			return fmt.Errorf("the period until %q has no first day", end)
		}
		return nil
	}
	at := max(0, slices.IndexFunc(cells, func(cell string) bool {
		_, ok := parseDate(cell)
		return ok
	}))
	first, ok := parseDate(cells[at])
	if !ok {
		return notADate(cells[max(0, slices.IndexFunc(cells, dateLike.MatchString))])
	}
	if at+1 < len(cells) && endColumn < 0 {
		if _, ok := parseDate(cells[at+1]); ok {
			return fmt.Errorf("%q is a second date; for periods, add the headings from, to and name", cells[at+1])
		}
	}
	days, err := periodLength(first, end)
	if err != nil {
		return err
	}
	words := slices.DeleteFunc(slices.Delete(cells, at, at+1), func(cell string) bool { return isWeekdayOf(first, cell) })
	return l.add(strings.Join(words, ", "), first, days)
}

func notADate(cell string) error { return fmt.Errorf("%q is not a date like 2027/1/11", cell) }

// periodLength returns the number of days from first to end, with both. An empty end gives one day.
func periodLength(first time.Time, end string) (int, error) {
	if end == "" {
		return 1, nil
	}
	last, ok := parseDate(end)
	if !ok {
		return 0, notADate(end)
	}
	midnight := func(t time.Time) time.Time { return time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, time.UTC) }
	days := 1 + int(midnight(last).Sub(midnight(first)).Hours()/24)
	if days < 1 || days > maxPeriodDays {
		return 0, fmt.Errorf("the period until %q must have 1 to %d days", end, maxPeriodDays)
	}
	return days, nil
}

func isWeekdayOf(day time.Time, cell string) bool {
	english := day.Weekday().String()
	japanese := string([]rune("日月火水木金土")[day.Weekday()])
	spellings := []string{english, english[:3], japanese, japanese + "曜", japanese + "曜日"}
	return slices.ContainsFunc(spellings, func(s string) bool { return strings.EqualFold(s, cell) })
}
