package compiled

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestEventTotalGoesToTheQuickestFirst(t *testing.T) {
	// Each reading of the clock takes a tick, so the tick sets the cost of the current object.
	for _, costly := range []time.Duration{5 * time.Millisecond, 0} {
		now, tick := time.Unix(1, 0), time.Duration(0)
		a := Allowance{Now: func() time.Time { now = now.Add(tick); return now }}
		small, larger := mustCompile(t, `\pL{11}[x0][x1]`), mustCompile(t, `(?i)\w{11}XX \d{1,9}`)
		text := "abcdefghijkxx 1" + strings.Repeat("a", 2000)
		var skipped int
		var found []int
		a.Event(func() {
			skipped, tick = 0, costly
			for i := range 650 {
				if _, complete := a.Find(fmt.Sprint(i), small, text); !complete {
					skipped++
				}
			}
			tick = 0
			found, _ = a.Find("last", larger, text)
		})
		if reported := len(a.TakeSkipped()); found == nil || reported != skipped || (skipped > 0) != (costly > 0) {
			t.Errorf("%s: found %v, skipped %d, reported %d", costly, found, skipped, reported)
		}
	}
}

func TestEventTotalShrinksAfterItWasExceeded(t *testing.T) {
	now, p, text := time.Unix(1, 0), mustCompile(t, `\w{1,90}`), strings.Repeat("a ", 250)
	a := Allowance{Now: func() time.Time { return now }}
	for i, want := range []time.Duration{eventTime, strainedTime, eventTime} {
		start, ran := now, map[int]bool{}
		a.Event(func() {
			for k := range 3000 {
				if _, complete := a.Find(fmt.Sprint(k), p, text); complete && !ran[k] {
					ran[k], now = true, now.Add(5*time.Millisecond)
				}
			}
		})
		if took := now.Sub(start); took.Truncate(time.Second) != want || len(a.TakeSkipped()) != 3000-len(ran) {
			t.Errorf("event %d took %s, want %s", i, took, want)
		}
		now = now.Add(time.Duration(i) * barTime)
	}
}

func TestLiteralsExcludeNoMatch(t *testing.T) {
	for pattern, text := range map[string]string{`(?i)disk`: "DI\u017f\u212a", `(long)?x`: "x", `a|longer`: "a", `\x{fffd}b`: "\xffb", `(abc){0,2}d+`: "d"} {
		if new(event).lacksLiteral(mustCompile(t, pattern), text+strings.Repeat(" ", longText)) {
			t.Errorf("%s is not tried on %q", pattern, text)
		}
	}
}

func TestBusyHostSkipsNoOrdinarySearch(t *testing.T) {
	now, p, text := time.Unix(1, 0), mustCompile(t, `\w+ \w`), strings.Repeat("a ", 30_000)
	var a Allowance
	readings := 0
	a.Now = func() time.Time {
		// The sample gives 18 ms for a search, and each takes 50 ms up to the last reading of its Find.
		readings++
		if a.event.samples[p] == 0 {
			now = now.Add(75 * time.Microsecond)
		} else if readings == 2 && a.event.level > 18*time.Millisecond {
			now = now.Add(50 * time.Millisecond)
		}
		return now
	}
	a.Event(func() {
		for i := range 300 {
			readings = 0
			a.Find(fmt.Sprint(i), p, text)
		}
	})
	if took, skipped := now.Sub(time.Unix(1, 0)), a.TakeSkipped(); took < eventTime || len(skipped) > 0 {
		t.Errorf("%d were skipped in %s", len(skipped), took)
	}
}

func TestSlowSearchesOfShortTextsAddUp(t *testing.T) {
	costly, quick, text := mustCompile(t, `[\w ]{1,200}`), mustCompile(t, `\w{1,150}`), strings.Repeat("a ", 100)
	for slowEvents, wantSkips := range map[int]bool{1: false, 8: true} { // one slow event stands for a busy host
		now, tick := time.Unix(1, 0), time.Duration(0)
		a := Allowance{Now: func() time.Time { return now }}
		for event := range 8 {
			var found []int
			a.Event(func() {
				if event < slowEvents {
					tick = 4 * time.Millisecond
				}
				for i := range 200 {
					readings := 0
					a.Now = func() time.Time { // the second reading ends a search
						readings++
						if readings == 2 {
							now = now.Add(tick)
						}
						return now
					}
					a.Find(fmt.Sprint(i), costly, text)
				}
				tick = 0
				found, _ = a.Find("quick", quick, text)
			})
			if found == nil {
				t.Errorf("the quick search of event %d was skipped", event)
			}
		}
		if skipped := len(a.TakeSkipped()); (skipped > 0) != wantSkips {
			t.Errorf("%d slow events: %d objects were skipped", slowEvents, skipped)
		}
	}
}

func TestSlowSearchesYieldToWaitingEvents(t *testing.T) {
	for _, words := range []int{220, 1500} {
		t.Run(fmt.Sprint(words), func(t *testing.T) { yieldToWaitingEvents(t, strings.Repeat("a ", words)) })
	}
}

func yieldToWaitingEvents(t *testing.T, text string) {
	t.Helper()
	var costly [400]*Pattern
	for i := range costly {
		costly[i] = mustCompile(t, fmt.Sprintf(`(?P<g%d>[\w ]{1,200})`, i))
	}
	quick := mustCompile(t, `\w+`)
	now := time.Unix(1, 0)
	a := Allowance{Waiting: func() bool { return true }}
	for event := range 20 {
		var found []int
		a.Now = func() time.Time { return now }
		a.Event(func() {
			for i := range 400 {
				readings := 0
				a.Now = func() time.Time { // later readings belong to samples and searches
					readings++
					if readings > 1 {
						now = now.Add(time.Millisecond)
					}
					return now
				}
				a.Find(fmt.Sprint(i), costly[i], text)
			}
			a.Now = func() time.Time { return now }
			found, _ = a.Find("quick", quick, text)
		})
		if skipped := a.TakeSkipped(); found == nil || len(skipped) == 0 {
			t.Errorf("event %d: found %v, and %d skips were reported", event, found, len(skipped))
		}
	}
	if took := now.Sub(time.Unix(1, 0)); took > 800*time.Millisecond {
		t.Errorf("the next event has waited for %s", took)
	}
}

func TestNestedRepetitionIsExplained(t *testing.T) {
	if _, err := Regexp(`(?:.{1,150}\s){1,10}`); err == nil || !strings.Contains(err.Error(), "nested counts multiply") {
		t.Error(err)
	}
}
