package calendar_test

import (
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
