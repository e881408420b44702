package console

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestPeriodsUseTheReadersZone(t *testing.T) {
	c := &console{o: Options{Now: func() time.Time { return time.Date(2026, 12, 26, 16, 0, 0, 0, time.UTC) }}}
	for _, x := range [][4]string{
		{"Asia/Tokyo", "2026-12-26 22:00", "26 13:00:00", "26 13:01:00"},
		{"Asia/Tokyo", "2026-12-26", "25 15:00:00", "26 15:00:00"},
		{"Asia/Tokyo", "02:30", "25 17:30:00", "25 17:31:00"},
		{"Asia/Tokyo", "2026-12-26 22:00:05", "26 13:00:05", "26 13:00:06"},
		{"Asia/Tokyo", "22:00:05.250", "26 13:00:05.25", "26 13:00:05.251"},
		{"Asia/Tokyo", "00:30:00", "26 15:30:00", "26 15:30:01"},
		{"Asia/Tokyo", "2026-12-26T10:00:00Z", "26 10:00:00", "26 10:00:00"},
		{"Nowhere", "2026-12-26 12:00", "26 12:00:00", "26 12:01:00"},
	} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", http.NoBody)
		r.Header.Set("Cookie", zoneCookie+"="+x[0])
		from, to, err := parsePeriod(x[1], x[1], c.localNow(r))
		if first, last := from.Format("02 15:04:05.999"), to.Format("02 15:04:05.999"); err != nil || first != x[2] || last != x[3] {
			t.Errorf("%q: got %s to %s, %v", x, from, to, err)
		}
	}
}

func TestPeriodMustNotEndBeforeItBegins(t *testing.T) {
	_, _, err := parsePeriod("2026-12-26 12:00", "2026-12-26 11:00", time.Date(2026, 12, 27, 0, 0, 0, 0, time.UTC))
	if futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("got %v, want a refusal", err)
	}
}
