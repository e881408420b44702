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
	// maxSteps is about half a second of a [Judge]'s work. A rule that applies takes a few hundred steps.
	maxSteps = 20_000_000
)

var namesYear = lazy.MustCompile(`\d{4}-`)

// Judge finds the rules that can never apply, with a limit on its work for all calendars together.
// The zero value is ready.
type Judge struct{ steps int }

// IsExhausted reports whether it has left rules unjudged.
func (j *Judge) IsExhausted() bool { return j.steps > maxSteps }

// DeadRule returns the index of a rule that can never apply, and why, or -1. given is what the calendar was compiled from.
func (j *Judge) DeadRule(c *Calendar, given *futago.Calendar) (int, error) {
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
		switch hasDay, overruledBy := j.judge(c, r); {
		case j.IsExhausted():
			return -1, nil
		case !hasDay && !isDated:
			return i, futago.Errorf(futago.CodeInvalid, "rules[%d]: it has no day, so it can never apply", i).WithAction("correct its days, or remove it")
		case overruledBy != nil:
			return i, futago.Errorf(futago.CodeInvalid, "rules[%d]: it can never apply, because rules[%d] comes first", i, overruledBy.order).WithAction("move it before that rule")
		}
	}
	return -1, nil
}

// judge reports whether a rule has any day. If earlier rules take all its times, it also returns one that says the opposite.
func (j *Judge) judge(c *Calendar, r *rule) (hasDay bool, overruledBy *rule) {
	var judged []*rule // the earlier rules of the rule's last day
	for day := firstJudged; day < firstJudged+judgedDays && !j.IsExhausted(); day++ {
		if !j.isFor(c, r, day) {
			continue
		}
		var earlier []*rule
		for i := range c.rules[:r.order] {
			if j.isFor(c, &c.rules[i], day) {
				earlier = append(earlier, &c.rules[i])
			}
		}
		if hasDay && slices.Equal(earlier, judged) {
			continue
		}
		hasDay, judged = true, earlier
		var taken [2 * minutesOfDay]*rule
		for _, other := range slices.Backward(earlier) {
			j.eachMinute(other, func(m int) { taken[m] = other })
		}
		applies := false
		j.eachMinute(r, func(m int) {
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

func (j *Judge) isFor(c *Calendar, r *rule, day futago.Date) bool {
	j.steps++
	for _, s := range r.days {
		j.steps += s.steps()
	}
	return r.isFor(c, day)
}

// steps estimates how many days must be looked at to decide about one.
func (s *days) steps() int {
	steps := 1 + s.within
	if s.business {
		steps *= 1 + 2*max(s.shift, -s.shift)
	}
	if s.nth != 0 {
		steps *= 8
	}
	return steps
}

func (r *rule) isFor(c *Calendar, day futago.Date) bool {
	return len(r.days) == 0 || slices.ContainsFunc(r.days, func(s *days) bool { return s.has(c, day) })
}

func (j *Judge) eachMinute(r *rule, visit func(int)) {
	const minutesOfStep = 16
	for _, h := range r.hours {
		j.steps += 1 + (h.to-h.from)/minutesOfStep
	}
	r.eachMinute(visit)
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
	var judge Judge
	for c := &list[len(list)-1]; ; {
		compiled, err := Compile(list)
		if err != nil {
			return err
		}
		i, _ := judge.DeadRule(compiled[c.Name], c)
		if i < 0 {
			return nil
		}
		c.Rules = slices.Delete(c.Rules, i, i+1)
		if len(c.Rules) == 0 {
			c.Rules = []futago.CalendarRule{{Closed: true}}
		}
	}
}
