package futago_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestDate(t *testing.T) {
	tokyo := time.FixedZone("", 9*3600)
	d := futago.DateOf(time.Date(2027, 1, 31, 8, 0, 0, 0, tokyo)) // still the 30th in UTC
	if got := d.String(); got != "2027-01-31" || d.UTC().Weekday() != time.Sunday {
		t.Errorf("got %s, a %s", got, d.UTC().Weekday())
	}
	for _, text := range []string{`""`, `"1970-01-02"`, `"2024-02-29"`, `"9999-12-31"`} {
		var d futago.Date
		if err := json.Unmarshal([]byte(text), &d); err != nil {
			t.Errorf("%s: %v", text, err)
		} else if b, err := json.Marshal(d); err != nil || string(b) != text {
			t.Errorf("%s became %s, %v", text, b, err)
		}
	}
	for _, text := range []string{"1970-01-01", "1969-12-31", "2027-02-29", "2027-1-1", "31.12.2027", "2027-01-01T00:00:00Z"} {
		if err := d.UnmarshalText([]byte(text)); futago.CodeOf(err) != futago.CodeInvalid {
			t.Errorf("%s was taken as %s", text, d)
		}
	}
}
