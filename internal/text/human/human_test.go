package human

import (
	"testing"
	"time"
)

func TestDuration(t *testing.T) {
	for d, want := range map[time.Duration]string{
		0: "0s", 1500 * time.Millisecond: "1.5s", time.Minute: "1m", 90 * time.Second: "1m 30s", time.Hour + time.Second: "1h", 718 * time.Hour: "29d 22h",
	} {
		got := Duration(d)
		if got != want {
			t.Errorf("%s: got %q, want %q", d, got, want)
		}
	}
}

func TestNearest(t *testing.T) {
	names := []string{"on", "thresholds", "web1", "web10"}
	for word, want := range map[string]string{"tresholds": "thresholds", "wbe1": "web1", "WEB10": "web10", "colour": "", "id": ""} {
		got := Nearest(word, names)
		if got != want {
			t.Errorf("%s: got %q, want %q", word, got, want)
		}
	}
}
