package hostchecks

import "testing"

func TestPerformanceDataIsNotReadInPart(t *testing.T) {
	for text, values := range map[string]int{"1m30s": 0, "0xFF": 0, "1:30": 0, "1'000": 0, "1m3": 1, "1ms": 1, "2x": 1, "1;1:30": 1} {
		if got := parseNagios(output{stdout: "OK|t=" + text}); len(got.Values) != values {
			t.Errorf("%s: got %+v", text, got.Values)
		}
	}
}
