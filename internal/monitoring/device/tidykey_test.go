package device

import "testing"

func TestTidyKey(t *testing.T) {
	for key, want := range map[string]string{"Fan Fan  A": "Fan A", "Fan Tray 1": "Fan Tray 1", "1 1": "1 1"} {
		if got := tidyKey(key); got != want {
			t.Errorf("%q became %q, want %q", key, got, want)
		}
	}
}
