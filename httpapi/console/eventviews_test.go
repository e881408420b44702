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
