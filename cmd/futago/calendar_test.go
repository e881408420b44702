package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

// TestCalendarExamples tries what people copy from the handbook.
func TestCalendarExamples(t *testing.T) {
	page, err := os.ReadFile("../../docs/guide/calendars.md")
	if err != nil {
		t.Fatal(err)
	}
	var list []futago.Calendar
	for _, file := range regexp.MustCompile("(?s)(?:<<end|```yaml)\n(.*?)\n(?:end|```)\n").FindAllSubmatch(page, -1) {
		some, err := yamljson.Read[futago.Calendar](file[1])
		if err != nil {
			t.Fatalf("%v in\n%s", err, file[1])
		}
		list = append(list, some...)
	}
	ready, err := calendar.Compile(list)
	if err != nil || len(ready) != 3 {
		t.Fatalf("%d calendars, %v", len(ready), err)
	}
	days, schedules := 0, 0
	for _, line := range regexp.MustCompile("(?m)^\\| (`.*?`) \\|").FindAllSubmatch(page, -1) {
		examples := strings.Split(strings.Trim(string(line[1]), "`"), "`, `")
		switch {
		case examples[0] == "days:":
		case strings.Contains(examples[0], ": "):
			s, err := yamljson.Read[futago.Schedule]([]byte(strings.Join(examples, "\n")))
			if err != nil {
				t.Fatalf("%q: %v", examples, err)
			}
			if _, err := calendar.NewSchedule(s[0], ready); err != nil {
				t.Errorf("%q: %v", examples, err)
			}
			schedules++
		default:
			if _, err := calendar.Compile([]futago.Calendar{{TimeZone: "UTC", Rules: []futago.CalendarRule{{Days: examples}}}}); err != nil {
				t.Error(err)
			}
			days += len(examples)
		}
	}
	if days < 10 || schedules < 4 {
		t.Errorf("only %d examples of days and %d schedules", days, schedules)
	}
}
