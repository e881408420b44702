package cli

import (
	"testing"
	"time"
)

func TestPeriodOfOneDateIsThatDay(t *testing.T) {
	for period, want := range map[[2]string]time.Duration{
		{"2027-01-05", "2027-01-05"}: 24 * time.Hour, {"2027-01-05", "2027-01-06"}: 24 * time.Hour,
		{"2027-01-05 00:00", "2027-01-05 00:00"}: 0, {"", ""}: 0, {"2h", "1h"}: time.Hour,
	} {
		if from, to, err := ParsePeriod(period[0], period[1], time.Now()); err != nil || to.Sub(from) != want {
			t.Errorf("%q: %s to %s, %v", period, from, to, err)
		}
	}
}
