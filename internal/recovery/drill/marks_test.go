package drill

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestPause(t *testing.T) {
	begin := time.Date(2026, 11, 22, 3, 0, 0, 0, time.UTC)
	ms := func(n int) time.Time { return begin.Add(time.Duration(n) * time.Millisecond) }
	for _, test := range []struct {
		name string
		at   []int
		want int
	}{
		{"never", nil, 100},
		{"at the begin", []int{60, 70, 80, 95}, 60},
		{"at the end", []int{5, 10, 15}, 85},
		{"between, out of order", []int{90, 5, 50, 10}, 40},
		{"outside does not count", []int{-50, 40, 60, 300}, 40},
	} {
		m := &marks{}
		for _, n := range test.at {
			m.add(ms(n))
		}
		if got := m.pause(begin, ms(100)); got != time.Duration(test.want)*time.Millisecond {
			t.Errorf("%s: %s, want %d ms", test.name, got, test.want)
		}
	}
}

func TestReport_Pass(t *testing.T) {
	ms := func(n int) futago.Duration { return futago.Duration(time.Duration(n) * time.Millisecond) }
	good := Report{Drill: futago.Drill{Promise: ms(300)}, Measures: []Measure{{"writes", ms(300)}, {"address", ms(10)}}, Redundant: ms(2000)}
	for name, test := range map[string]struct {
		change func(*Report)
		want   bool
	}{
		"as promised":           {func(*Report) {}, true},
		"too long":              {func(r *Report) { r.Measures = []Measure{{"writes", ms(10)}, {"address", ms(301)}} }, false},
		"nothing is promised":   {func(r *Report) { r.Drill.Promise = 0 }, true},
		"nobody took over":      {func(r *Report) { r.Drill.Leader, r.Switch.To = "a", "a" }, false},
		"a trap waits":          {func(r *Report) { r.Waiting = 1 }, false},
		"no redundancy is left": {func(r *Report) { r.Redundant = 0 }, false},
	} {
		r := good
		test.change(&r)
		if r.Pass() != test.want {
			t.Errorf("%s: %v", name, r.Pass())
		}
	}
}
