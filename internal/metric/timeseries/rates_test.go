package timeseries

import "testing"

func TestRatesOf(t *testing.T) {
	for _, c := range []struct {
		query   string
		ranges  int
		inverts bool
	}{
		{"increase(x[1d]) > 0", 1, false},
		{"1 < rate(x[5m]) - 3", 1, false},
		{"sum(rate(x[1h])) / sum(rate(y[1h])) > 14 * (1 - 0.999)", 2, false},
		{"rate(x[5m]) < 1", 1, true},
		{"rate(x[5m]) == 0", 1, true},
		{"1 - rate(x[5m]) > 0.9", 1, true},
		{"up unless rate(x[5m]) > 1", 1, true},
		{"predict_linear(x[6h], 3600) < 0", 0, true},
		{"rate(", 0, false},
	} {
		ranges, inverts := RatesOf(c.query)
		if len(ranges) != c.ranges || inverts != c.inverts {
			t.Errorf("got %v and %t, want %+v", ranges, inverts, c)
		}
	}
}
