package console

import (
	"regexp"
	"testing"
)

func TestPatternOfAnEventMatchesOnOtherDays(t *testing.T) {
	for line, later := range map[string]string{
		"31: *Jan  4 04:10:00.120: %LINK-3-UPDOWN: Interface Gi0/4, changed state to down": "7: Feb 14 09:00:00.000: %LINK-3-UPDOWN: Interface Gi0/9, changed state to down",
		"backup of Mon Jan  4 04:10:00 failed (May I retry?)":                              "backup of Sun Feb 14 09:00:00 failed (May I retry?)",
	} {
		if re := regexp.MustCompile(string(patternOf(line))); !re.MatchString(line) || !re.MatchString(later) || re.MatchString("Feb 14 09:00:00 ok") {
			t.Errorf("%q has the pattern %s", line, re)
		}
	}
}

func TestPatternOfAnEventKeepsItsOutcomeButNoID(t *testing.T) {
	for _, c := range []struct{ line, matched, unmatched string }{
		{
			"payment failed for order 3fa85f64-5717-4562-b3fc-2c963f66afa6",
			"payment failed for order b1946ac9-2c3e-4d1f-a7e0-deadbeefcafe",
			"payment made for order 3fa85f64-5717-4562-b3fc-2c963f66afa6",
		},
		{"backup 7 finished with exit code 1", "backup 8 finished with exit code 1", "backup 7 finished with exit code 0"},
		{"backup finished with exit code 1", "backup finished with exit code 1.", "backup finished with exit code 10"},
		{"upstream returned status 500", "upstream returned status 500 twice", "upstream returned status 200"},
		{"page defaced in 3f9453d2", "page defaced in cafe1234", "page changed in 3f9453d2"},
	} {
		re := regexp.MustCompile(string(patternOf(c.line)))
		if !re.MatchString(c.line) || !re.MatchString(c.matched) || re.MatchString(c.unmatched) {
			t.Errorf("%q has the pattern %s", c.line, re)
		}
	}
}
