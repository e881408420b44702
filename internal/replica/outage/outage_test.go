package outage

import (
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestListKeepsTheLatest(t *testing.T) {
	var all, list List
	for i := range int64(1000) {
		gap := futago.Period{From: time.Unix(60*i, 0), Until: time.Unix(60*i+10, 0)}
		all = append(all, gap)
		list = list.With(gap)
	}
	if !slices.Equal(list, all[980:]) {
		t.Errorf("got %v, want the last 20", list)
	}
}

func TestCounts(t *testing.T) {
	for seconds, want := range map[int64]bool{-3600: false, 4: false, 5: true} {
		if Counts(futago.Period{From: time.Unix(0, 0), Until: time.Unix(seconds, 0)}) != want {
			t.Errorf("a gap of %d s: want %t", seconds, want)
		}
	}
}
