package timeseries

import "testing"

func TestSeriesLimitFollowsTheMemory(t *testing.T) {
	for bytes, want := range map[int64]int{50 << 20: 100_000, 400 << 20: 204_800, 2 << 30: 1 << 20} {
		got := (&pool{limit: bytes}).maxSeries()
		if got != want {
			t.Errorf("a pool of %d MiB allows %d series, want %d", bytes>>20, got, want)
		}
	}
}
