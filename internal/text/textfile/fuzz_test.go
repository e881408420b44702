package textfile

import (
	"testing"
	"time"
	"unicode/utf8"
)

func FuzzValues(f *testing.F) {
	for _, s := range []string{"2027/1/4 9:05", "１，０００", "15m", "2027-01-04T09:05:00+09:00", "2027-01-01T00:00:00+24:00", "TRUE", "\xff\xfea\x00", "\x82\xa0"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if text, err := Decode([]byte(s)); err == nil && !utf8.ValidString(text) {
			t.Errorf("decoded as %q", text)
		}
		_, _ = Bool(s)
		_, _ = Int(s)
		_, _, _ = Dates(s), Clock(s), FieldName(s)
		want, isTime := Time(s, time.UTC)
		if _, err := want.MarshalJSON(); isTime && err != nil {
			t.Error(err)
		}
		if got, ok := TimeOrAgo(s, time.Unix(1e9, 0), time.UTC); isTime && (!ok || !got.Equal(want)) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}
