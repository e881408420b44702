package cli

import (
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/textfile"
)

// ParseMoment reads a flag's date with a time. One without an offset is local.
func ParseMoment(flag, text string) (time.Time, error) {
	at, isTime := textfile.Time(text, time.Local)
	_, notADay := ParseDay(text)
	if !isTime || notADay == nil {
		return at, futago.Errorf(futago.CodeInvalid, "%s: %q is not a date with a time", flag, text).WithAction("write it like '2027-01-31 23:00'")
	}
	return at, nil
}
