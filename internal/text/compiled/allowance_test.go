package compiled

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// costing returns a pattern that matches at the start of a text of letters, and so takes no time,
// and a text on which it costs about so many steps.
func costing(t *testing.T, steps int64) (*Pattern, string) {
	t.Helper()
	p := mustCompile(t, `^a|\d{1,500}`)
	return p, strings.Repeat("a", int(steps/p.steps)-1)
}

func TestEventStepsGoToTheCheapestFirst(t *testing.T) {
	costly, long := costing(t, eventSteps/10)
	_, short := costing(t, eventSteps/1000)
	var a Allowance
	for event := range 3 { // no event depends on an earlier one
		var cheapFound int
		a.Event(func() {
			cheapFound = 0
			for i := range 20 {
				a.Find(fmt.Sprintf("costly %02d", i), costly, long)
			}
			// Each of these reaches its second search only after its first.
			for i := range 100 {
				name := fmt.Sprint("cheap ", i)
				if found, _ := a.Find(name, costly, short); found == nil {
					continue
				}
				if found, _ := a.Find(name, costly, short[1:]); found != nil {
					cheapFound++
				}
			}
		})
		skipped := a.TakeSkipped()
		if cheapFound != 100 || len(skipped) != 12 || skipped[0] != "costly 08" {
			t.Errorf("event %d: %d cheap objects matched and %q were skipped, want 100 and the last 12 costly ones", event, cheapFound, skipped)
		}
	}
}

func TestEachObjectHasItsOwnSteps(t *testing.T) {
	p, text := costing(t, objectSteps*2/3)
	var a Allowance
	var first, second, other bool
	a.Event(func() {
		_, first = a.Find("twice", p, text)
		_, second = a.Find("twice", p, text[1:])
		_, other = a.Find("once", p, text)
	})
	if skipped := a.TakeSkipped(); !first || second || !other || !slices.Equal(skipped, []string{"twice"}) {
		t.Errorf("complete: %t, %t and %t, skipped %q; want only the second search of one object skipped", first, second, other, skipped)
	}
	if name := a.TakeCostliest(); name != "twice" {
		t.Errorf("the costliest is %q, want twice", name)
	}
}

func TestLiteralsExcludeNoMatch(t *testing.T) {
	for pattern, text := range map[string]string{`(?i)disk`: "DI\u017f\u212a", `(long)?x`: "x", `a|longer`: "a", `\x{fffd}b`: "\xffb", `(abc){0,2}d+`: "d"} {
		if new(event).lacksLiteral(mustCompile(t, pattern), text+strings.Repeat(" ", longText)) {
			t.Errorf("%s is not tried on %q", pattern, text)
		}
	}
}

func TestNestedRepetitionIsExplained(t *testing.T) {
	if _, err := Regexp(`(?:.{1,150}\s){1,10}`); err == nil || !strings.Contains(err.Error(), "nested counts multiply") {
		t.Error(err)
	}
}
