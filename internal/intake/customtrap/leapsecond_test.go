package customtrap

import (
	"testing"
	"time"
)

func TestLeapSecondIsTheSecondBefore(t *testing.T) {
	want := time.Date(2016, 12, 31, 23, 59, 59, 0, time.UTC)
	for text, valid := range map[string]bool{
		"2016-12-31T23:59:60Z": true, "2017-01-01 08:59:60 JST": true, "2016-12-31 23:58:60": false, "2016-12-31 23:59:61": false,
	} {
		if at, ok := parseDate(text, time.UTC); ok != valid || ok && !at.Equal(want) {
			t.Errorf("%s: %s, %t", text, at, ok)
		}
	}
}
