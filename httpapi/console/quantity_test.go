package console

import "testing"

func TestQuantity(t *testing.T) {
	for _, c := range []struct {
		metric string
		value  float64
		want   string
	}{
		{"free_bytes", 73182621696, "68.2 GiB"},
		{"free_bytes", 1023, "1023 B"},
		{"read_bytes_per_second", 2048, "2 KiB/s"},
		{"used_percent", 83.04, "83%"},
		{"in_bps", 1.5e6, "1.5 Mbit/s"},
		{"offset_ms", -2500, "-2.5 s"},
		{"uptime_seconds", 3 * 86400, "3 d"},
		{"count", 123456, "123456"},
	} {
		if got := quantity(c.metric, c.value); got != c.want {
			t.Errorf("%s: got %s, want %s", c.metric, got, c.want)
		}
	}
	for _, label := range metricLabels {
		if japanese().message(label) == label {
			t.Errorf("%q is not translated", label)
		}
	}
}
