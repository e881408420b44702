package record

import (
	"testing"
	"time"
)

func TestSkipAfter(t *testing.T) {
	day := func(n uint64) time.Time { return time.Date(2027, 1, int(n), 0, 0, 0, 0, time.UTC) }
	find := func(below uint64) (uint64, time.Time, error) { // the even numbers up to 100
		number := min(below-1, 100) &^ 1
		if number == 74 { // a wrong clock
			return number, day(9000), nil
		}
		return number, day(number), nil
	}
	for to, want := range map[uint64]uint64{1: 2, 31: 32, 32: 34, 91: 92, 200: 101} {
		got, err := SkipAfter(day(to), find)
		if got != want || err != nil {
			t.Errorf("until day %d: got %d and %v, want %d", to, got, err, want)
		}
	}
}
