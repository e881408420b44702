package calendar

import (
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// column is a set of small numbers as a column of a crontab has it: "*", "1,15",
// "mon-fri", "*/5", "5/15" (from 5 on). Ranges may go round the end: "fri-mon".
type column struct {
	what     string
	min, max int
	size     int      // how many there are; Sunday is 0 and 7
	names    []string // of min and those that follow
	example  string
}

var (
	minuteColumn   = column{"minute", 0, 59, 60, nil, `"0", "*/5", "5/15"`}
	hourColumn     = column{"hour", 0, 23, 24, nil, `"*", "22", "8-18"`}
	monthDayColumn = column{"day of the month", 1, 31, 31, nil, `"*", "25", "1,15", "L", "15W"; for business days bind the schedule to a calendar`}
	monthColumn    = column{"month", 1, 12, 12, []string{
		"january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november", "december",
	}, `"jan", "apr-sep", "jun,dec"`}
	weekdayColumn = column{"day of the week", 0, 7, 7, []string{
		"sunday", "monday", "tuesday", "wednesday", "thursday", "friday", "saturday",
	}, `"mon", "mon-fri", "tue,thu"`}
)

// parse returns the set as bits.
func (c *column) parse(text string) (set uint64, err error) {
	for part := range strings.SplitSeq(strings.ToLower(text), ",") {
		span, by, stepped := strings.Cut(part, "/")
		first, last, ranged := strings.Cut(span, "-")
		from, ok := c.value(first)
		to, step := from, 1
		switch {
		case span == "*":
			from, to, ok = c.min, c.min+c.size-1, true
		case ranged:
			var known bool
			to, known = c.value(last)
			ok = ok && known
		case stepped:
			to = c.min + c.size - 1
		}
		if stepped {
			n, err := strconv.ParseUint(by, 10, 8)
			step, ok = int(n), ok && err == nil && n > 0
		}
		if !ok {
			return 0, futago.Errorf(futago.CodeInvalid, "%q is not a valid %s", part, c.what).WithAction("write it like %s", c.example)
		}
		if to < from {
			to += c.size
		}
		for v := from; v <= to; v += step {
			set |= 1 << (c.min + (v-c.min)%c.size)
		}
	}
	return set, nil
}

// value reads a number, or a name of which three letters are enough.
func (c *column) value(text string) (v int, ok bool) {
	for i, name := range c.names {
		if text == name || text == name[:3] {
			return c.min + i, true
		}
	}
	n, err := strconv.ParseUint(text, 10, 8)
	return int(n), err == nil && int(n) >= c.min && int(n) <= c.max
}

func bit(set uint64, v int) bool { return set>>v&1 == 1 }
