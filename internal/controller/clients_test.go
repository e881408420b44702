package controller

import "testing"

func TestEverywhere(t *testing.T) {
	for listen, want := range map[string]uint16{
		":7700": 7700, "[::]:7700": 7700, "0.0.0.0:7700": 0, "10.77.0.10:7700": 0, "[fd77::a]:7700": 0, "": 0, ":http": 0, ":70000": 0,
	} {
		if got := everywhere(listen); got != want {
			t.Errorf("%q: %d, want %d", listen, got, want)
		}
	}
}
