package yamljson

import (
	"strings"
	"testing"
)

func TestUnits(t *testing.T) {
	for text, want := range map[string]float64{
		"used_percent: 80%": 80, "used_percent: ８０ ％": 80, "free_bytes: 5GB": 5e9, "free_bytes: 1.5 GiB": 3 << 29, "in_bps: 100Mbps": 1e8,
		"latency_ms: 2s": 2000, "lag_seconds: 500ms": 0.5, "certificate_days: 14d": 14, "read_bytes_per_second: 2MB/s": 2e6, "lag_seconds: 0.07": 0.07,
	} {
		metric, _, _ := strings.Cut(text, ":")
		if got, err := ReadOne[map[string]float64]([]byte(text)); err != nil || got[metric] != want {
			t.Errorf("%s: got %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"free_bytes: 10%", "used_percent: 5GB", "value: 80%", "free_bytes: 5G", "free_bytes: GB", "free_bytes: 1e308TB", "certificate_days: 1M", "items: 2s"} {
		if got, err := ReadOne[map[string]float64]([]byte(text)); err == nil {
			t.Errorf("%s was read as %v", text, got)
		}
	}
}
