package calendar

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

const (
	// firstJudged and judgedDays are the days on which rules are judged. The weekdays of dates repeat after these 28 years.
	firstJudged futago.Date = 19723 // 2024-01-01
	judgedDays              = 28*365 + 7
)

var namesYear = lazy.MustCompile(`\d{4}-`)

// DeadRule returns the index of a rule that can never apply, and why, or -1. given is what the calendar was compiled from.
func (c *Calendar) DeadRule(given *futago.Calendar) (int, error) {
	for i := range c.rules {
		r := &c.rules[i]
		// Such a rule may have no day in the judged years.
		isDated := slices.ContainsFunc(given.Rules[i].Days, func(text string) bool {
			return namesYear.MatchString(text) || len(c.holidays) > 0 && strings.Contains(strings.ToLower(text), "holiday")
		})
		isOpposed := slices.ContainsFunc(c.rules[:i], func(earlier rule) bool { return earlier.closed != r.closed })
		if isDated && !isOpposed {
			continue
		}
		switch hasDay, overruledBy := c.judge(r); {
		case !hasDay && !isDated:
			return i, futago.Errorf(futago.CodeInvalid, "rules[%d]: it has no day, so it can never apply", i).WithAction("correct its days, or remove it")
		case overruledBy != nil:
			return i, futago.Errorf(futago.CodeInvalid, "rules[%d]: it can never apply, because rules[%d] comes first", i, overruledBy.order).WithAction("move it before that rule")
		}
	}
	return -1, nil
}

// judge reports whether a rule has any day. If earlier rules take all its times, it also returns one that says the opposite.
func (c *Calendar) judge(r *rule) (hasDay bool, overruledBy *rule) {
	for day := firstJudged; day < firstJudged+judgedDays; day++ {
		if !r.isFor(c, day) {
			continue
		}
		hasDay = true
		var taken [2 * minutesOfDay]*rule
		for i := range slices.Backward(c.rules[:r.order]) {
			if earlier := &c.rules[i]; earlier.isFor(c, day) {
				earlier.eachMinute(func(m int) { taken[m] = earlier })
			}
		}
		applies := false
		r.eachMinute(func(m int) {
			applies = applies || taken[m] == nil
			if taken[m] != nil && taken[m].closed != r.closed {
				overruledBy = taken[m]
			}
		})
		if applies {
			return true, nil
		}
	}
	return hasDay, overruledBy
}

func (r *rule) isFor(c *Calendar, day futago.Date) bool {
	return len(r.days) == 0 || slices.ContainsFunc(r.days, func(s *days) bool { return s.has(c, day) })
}

func (r *rule) eachMinute(visit func(int)) {
	for _, h := range r.hours {
		for m := h.from; m < h.to; m++ {
			visit(m)
		}
	}
}

// DropDeadRules removes the rules that can never apply from the last of some calendars, which may name the others.
func DropDeadRules(list []futago.Calendar) error {
	for c := &list[len(list)-1]; ; {
		compiled, err := Compile(list)
		if err != nil {
			return err
		}
		i, _ := compiled[c.Name].DeadRule(c)
		if i < 0 {
			return nil
		}
		c.Rules = slices.Delete(c.Rules, i, i+1)
		if len(c.Rules) == 0 {
			c.Rules = []futago.CalendarRule{{Closed: true}}
		}
	}
}
