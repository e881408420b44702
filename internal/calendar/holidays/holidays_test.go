package holidays_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/japanese"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/calendar/holidays"
	"github.com/futago/futago/internal/futago"
)

var now = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

func ical(event string) string {
	return "BEGIN:VCALENDAR\r\nBEGIN:VEVENT\r\nSUMMARY:a\\,\r\n b\r\n" + event + "\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n"
}

func TestRead(t *testing.T) {
	cabinet, _ := japanese.ShiftJIS.NewEncoder().String("国民の祝日・休日月日,国民の祝日・休日名称\r\n1955/1/1,元日\r\n2026/1/1,元日\r\n2027/1/1,元日\r\n")
	for _, c := range [][2]string{
		{cabinet, "2027-12-31 [{[2026-01-01 2027-01-01] [] false 元日}] Asia/Tokyo"},
		{"Datum;Name\n2027-10-03;Einheit\n;\n", "2027-12-31 [{[2027-10-03] [] false Einheit}]"},
		{"date,name\n1/2/2027,x", `line 2: "1/2/2027" is not a date`},
		{"from,to,name\n2027-08-10,2027-08-16,Summer\n2027-12-25,,Christmas", "2027-12-31 [{[2027-08-10..2027-08-16] [] false Summer} {[2027-12-25] [] false Christmas}]"},
		{"2027-08-10,2027-08-16,Summer", `line 1: "2027-08-16" is a second date`},
		{"from,to\n2027-08-10,2027-08-09", `line 2: the period until "2027-08-09" must have`},
		{"from,to\n2027-08-10,16 August", `line 2: "16 August" is not a date`},
		{"Holidays 2027\n1 Jan 2027,New Year\n20270103,Second", "2027-12-31 [{[2027-01-01] [] false New Year} {[2027-01-03] [] false Second}]"},
		{"1 Januar 2027,Neujahr\n2027-12-25,Weihnachten", `line 1: "1 Januar 2027" is not a date`},
		{"date,weekday,name,region\n2027-01-01,Friday,New Year,all", "2027-12-31 [{[2027-01-01] [] false New Year, all}]"},
		{"name;date\nNew Year, observed;2027/1/1", "2027-12-31 [{[2027-01-01] [] false New Year, observed}]"},
		{"2027-01-01,New Year\nEaster,spring", `line 2: "Easter" is not a date`},
		{"date,name\nNew Year's Day,x\n2027-12-25,Christmas", `line 2: "New Year's Day" is not a date`},
		{"46388,New Year\n2027-12-25,Christmas", `line 1: "46388" is not a date`},
		{`"Friday, January 1, 2027",New Year`, "2027-12-31 [{[2027-01-01] [] false New Year}]"},
		{ical("DTSTART;VALUE=DATE:20270503\nDTEND;VALUE=DATE:20270506"), "2027-12-31 [{[2027-05-03..2027-05-05] [] false a,b}]"},
		{ical("DTSTART;VALUE=DATE:20000110\nRRULE:FREQ=YEARLY;BYMONTH=1;BYDAY=2MO\nEXDATE;VALUE=DATE:20260112"), "2037-12-31 [{[2027-01-11 2028-01-10 "},
		{ical("DTSTART:20270503T150000Z"), `event "a,b": DTSTART 20270503T150000Z is not a whole day`},
		{ical("")[:40], "the iCalendar file is cut off"},
	} {
		v, err := holidays.Read([]byte(c[0]), now)
		got := fmt.Sprintln(v.Until, v.Rules, v.TimeZone)
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, c[1]) {
			t.Errorf("got %s, want %s", got, c[1])
		}
	}
}

func TestLargestListCompiles(t *testing.T) {
	file := ""
	for i := range 1000 {
		file += fmt.Sprintf("%s,Holiday %d\n", now.AddDate(0, 0, i).Format(time.DateOnly), i)
	}
	c, err := holidays.Read([]byte(file), now)
	if err != nil {
		t.Fatal(err)
	}
	c.TimeZone = "UTC"
	if _, err := calendar.Compile([]futago.Calendar{c.Calendar}); err != nil {
		t.Error(err)
	}
	_, err = holidays.Read([]byte(file+"2031-01-01,Holiday 0\n"), now)
	if !strings.Contains(fmt.Sprint(err), "more than 2000 dates and different names") {
		t.Errorf("one more date: got %v", err)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(ical("DTSTART:20270101\nDURATION:P2D\nRRULE:FREQ=YEARLY"))
	f.Add("x\n2027/1/1,y")
	f.Fuzz(func(t *testing.T, file string) {
		if c, err := holidays.Read([]byte(file), now); futago.CodeOf(err) != futago.CodeInvalid && len(c.Rules) == 0 {
			t.Errorf("no rules and %v", err)
		}
	})
}
