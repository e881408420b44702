package task

import "testing"

func TestSourceMode(t *testing.T) {
	for goos, want := range map[string]uint32{"windows": 0o644, "linux": 0o666} {
		if got := sourceMode(0o666, goos); got != want {
			t.Errorf("from %s: %o, want %o", goos, got, want)
		}
	}
}
