package calendar

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// closingWeek begins on a Monday.
var closingWeek = futago.DateOf(time.Date(2027, 2, 1, 0, 0, 0, 0, time.UTC))

// afterClosing returns a calendar in which some days of closingWeek were closed, and its hours from that Monday to the next.
func afterClosing(t *testing.T, rules []futago.CalendarRule, days ...int) (futago.Calendar, []string) {
	t.Helper()
	list := []futago.Calendar{{Name: "c", TimeZone: "UTC", Rules: rules}}
	var dates []futago.Date
	for _, day := range days {
		dates = append(dates, closingWeek+futago.Date(day))
	}
	var err error
	if list[0].Rules, err = CloseDates(list[0], nil, dates, ""); err != nil {
		t.Fatal(err)
	}
	compiled, err := Compile(list)
	if err != nil {
		t.Fatal(err)
	}
	var hours []string
	for _, day := range compiled["c"].Month(closingWeek)[:8] {
		hours = append(hours, strings.Join(day.Hours, " "))
	}
	return list[0], hours
}

func TestCloseDateInNightsAndWeekends(t *testing.T) {
	const friday, saturday = 4, 5
	rules := []futago.CalendarRule{{Days: []string{"sat-sun"}}, {Days: []string{"mon-fri"}, Hours: []string{"22:00-26:00"}}}
	for name, c := range map[string]struct {
		days []int
		want []string // from Thursday to Saturday
	}{
		"Thursday":        {[]int{3}, []string{"00:00-02:00", "22:00-24:00", "00:00-24:00"}},
		"Friday":          {[]int{friday}, []string{"00:00-02:00 22:00-24:00", "00:00-02:00", "00:00-24:00"}},
		"Saturday":        {[]int{saturday}, []string{"00:00-02:00 22:00-24:00", "00:00-02:00 22:00-24:00", "00:00-02:00"}},
		"both":            {[]int{friday, saturday}, []string{"00:00-02:00 22:00-24:00", "00:00-02:00", ""}},
		"both in reverse": {[]int{saturday, friday}, []string{"00:00-02:00 22:00-24:00", "00:00-02:00", ""}},
	} {
		closed, hours := afterClosing(t, rules, c.days...)
		if !slices.Equal(hours[3:6], c.want) {
			t.Errorf("%s: got %q, want %q", name, hours[3:6], c.want)
		}
		compiled, _ := Compile([]futago.Calendar{closed})
		if _, err := new(Judge).DeadRule(compiled["c"], &closed); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestClosedDateStaysClosedWhenItsNightBeginsEarlier(t *testing.T) {
	closed, _ := afterClosing(t, []futago.CalendarRule{{Days: []string{"mon-fri"}, Hours: []string{"22:00-30:00"}}}, 2)
	closed.Rules[len(closed.Rules)-1].Hours = []string{"20:00-30:00"}
	_, hours := afterClosing(t, closed.Rules)
	if want := []string{"00:00-06:00", "20:00-24:00"}; !slices.Equal(hours[2:4], want) {
		t.Errorf("Wednesday and Thursday have %q, want %q", hours[2:4], want)
	}
}

func TestCloseDateWithoutNightsIsOnePlainRule(t *testing.T) {
	office := []futago.CalendarRule{{Days: []string{"mon-fri"}, Hours: []string{"09:00-17:00"}}}
	closed, _ := afterClosing(t, office, 1, 1, 6)
	if first := closed.Rules[0]; len(closed.Rules) != 2 || !first.Closed || first.Hours != nil {
		t.Errorf("got %+v", closed.Rules)
	}
}

// TestClosedDatesAreAsWithoutTheirRules closes dates in any order, and compares with a calendar that never had their hours.
func TestClosedDatesAreAsWithoutTheirRules(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	shifts := [][]string{nil, {"22:00-26:00"}, {"01:00-09:00"}, {"08:00-12:00", "20:00-33:00"}, {"00:00-48:00"}}
	for range 200 {
		days := random.Perm(7)[:1+random.IntN(4)]
		var all, others []futago.CalendarRule
		for day, name := range strings.Fields("mon tue wed thu fri sat sun") {
			shift := shifts[random.IntN(len(shifts))]
			all = append(all, futago.CalendarRule{Days: []string{name}, Hours: shift})
			if !slices.Contains(days, day) {
				others = append(others, all[day])
				continue
			}
			date := closingWeek + futago.Date(day)
			others = append(others, futago.CalendarRule{Days: []string{(date - 7).String(), (date + 7).String()}, Hours: shift})
		}
		_, got := afterClosing(t, all, days...)
		_, want := afterClosing(t, others)
		if !slices.Equal(got, want) {
			t.Fatalf("closing the days %v of %+v: got %q, want %q", days, all, got, want)
		}
	}
}
