package calendar_test

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestDeadRules(t *testing.T) {
	for rules, left := range map[string]int{
		`{days: [mon-fri]}, {days: [2027-01-05], closed: true}`:              1,
		`{days: [2027-01-05], closed: true}, {days: [mon-fri]}`:              2,
		`{days: [mon], hours: ['09:00-12:00']}, {days: [mon], closed: true}`: 2,
		`{days: [mon-fri]}, {days: [mon]}`:                                   2,
	} {
		list, err := yamljson.Read[futago.Calendar]([]byte("{name: c, rules: [" + rules + "]}"))
		if err != nil {
			t.Fatal(err)
		}
		if err := calendar.DropDeadRules(list); err != nil || len(list[0].Rules) != left {
			t.Errorf("%s: got %+v, %v", rules, list[0].Rules, err)
		}
	}
}

func TestJudgeLimitsItsWork(t *testing.T) {
	const office = `{days: [2027-01-05], closed: true}, {days: [25th day or previous business day]}, {days: [2nd tue]}, {days: [mon-fri]}, `
	for rules, isTooCostly := range map[string]bool{
		office + `{days: [last fri]}`:                     false,
		strings.Repeat(office, 24) + `{days: [last fri]}`: true,
	} {
		list, err := yamljson.Read[futago.Calendar]([]byte("{name: c, rules: [" + rules + "]}"))
		if err != nil {
			t.Fatal(err)
		}
		for i := range list[0].Rules {
			list[0].Rules[i].Closed = false // so that no rule is refused
		}
		compiled, err := calendar.Compile(list)
		if err != nil {
			t.Fatal(err)
		}
		var judge calendar.Judge
		if i, err := judge.DeadRule(compiled["c"], &list[0]); i != -1 || judge.IsExhausted() != isTooCostly {
			t.Errorf("%d rules: got %d, %v, and exhausted is %t", len(list[0].Rules), i, err, judge.IsExhausted())
		}
	}
}
