package calendar

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestCron_SpecialDays(t *testing.T) {
	year := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	for days, want := range map[string]string{
		"? feb mon":        "02-01 02-08 02-15 02-22",
		"1,L feb ?":        "02-01 02-28",
		"L-2 jan,feb *":    "01-29 02-26",
		"LW jan,mar,jul ?": "01-29 03-31 07-30",
		"1W may,aug *":     "05-03 08-02",
		"31W jan-apr *":    "01-29 03-31",
		"? jan,apr friL":   "01-29 04-30",
		"* jan 2#2,7#5":    "01-12 01-31",
	} {
		s, err := NewSchedule(futago.Schedule{Cron: "0 6 " + days}, nil)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for at := range s.Due(year, year.AddDate(1, 0, 0)) {
			got = append(got, at.Format("01-02"))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %s, want %s", days, got, want)
		}
	}
}

func FuzzCron(f *testing.F) {
	f.Add("0 6 L-3W,1 * 5L,mon#1")
	f.Add("0 6 L, * ?")
	f.Fuzz(func(t *testing.T, cron string) {
		if s, err := NewSchedule(futago.Schedule{Cron: cron}, nil); err == nil {
			s.on(20_000)
		} else if futago.CodeOf(err) != futago.CodeInvalid {
			t.Error(err)
		}
	})
}
