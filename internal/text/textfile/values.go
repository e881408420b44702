package textfile

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/width"

	"github.com/futago/futago/internal/futago"
)

// Fold normalises a keyword, number or date: trimmed, lower case and half width.
func Fold(s string) string { return strings.ToLower(strings.TrimSpace(width.Fold.String(s))) }

// FieldName turns a heading like "Host Names" into the field name host_names.
func FieldName(s string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(Fold(s), "-", " ")), "_")
}

// Bool reads a truth value, also as Excel writes it in European languages.
func Bool(s string) (value, ok bool) {
	switch Fold(s) {
	case "true", "yes", "y", "on", "1", "wahr", "vrai", "verdadero", "vero", "waar", "verdadeiro", "sant":
		return true, true
	case "false", "no", "n", "off", "0", "falsch", "faux", "falso", "onwaar", "falskt":
		return false, true
	}
	return false, false
}

// zeroFraction has at most two digits, because 1.000 may mean a thousand.
var zeroFraction = regexp.MustCompile(`[.,]00?$`)

// Int reads a whole number. Leading zeros do not make it octal.
func Int(s string) (int64, error) {
	s = strings.ReplaceAll(zeroFraction.ReplaceAllString(Fold(s), ""), "_", "")
	if strings.ContainsAny(s, "xob") {
		return strconv.ParseInt(s, 0, 64)
	}
	if f, err := strconv.ParseFloat(s, 64); err == nil && strings.Contains(s, "e") { // 1.0E+03
		s = strconv.FormatFloat(f, 'f', -1, 64)
	}
	return strconv.ParseInt(s, 10, 64)
}

var (
	yearFirst = regexp.MustCompile(`\b(\d{4})[-/.年](\d\d?)[-/.月](\d\d?)日?`)
	clock     = regexp.MustCompile(`^(\d\d?)[:時](\d\d)(?::00|分)?$`)
)

// Dates rewrites each date that starts with its year, like 2027/1/11, as 2027-01-11. Other
// orders are ambiguous and stay as they are.
func Dates(s string) string {
	return yearFirst.ReplaceAllStringFunc(width.Fold.String(s), func(date string) string {
		m := yearFirst.FindStringSubmatch(date)
		return fmt.Sprintf("%s-%02s-%02s", m[1], m[2], m[3])
	})
}

// Clock rewrites a time of day like 9:00 or 9:00:00 as 09:00.
func Clock(s string) string {
	if m := clock.FindStringSubmatch(Fold(s)); m != nil {
		return fmt.Sprintf("%02s:%s", m[1], m[2])
	}
	return s
}

// Time reads a date with an optional time and offset. Without an offset it is in zone.
func Time(s string, zone *time.Location) (time.Time, bool) {
	s = strings.Replace(strings.ToUpper(Dates(Fold(s))), "T", " ", 1)
	for _, layout := range []string{time.DateTime, "2006-01-02 15:04", time.DateOnly} {
		for _, offset := range []string{"", "Z07:00", " Z07:00", "Z0700", " Z0700"} {
			if t, err := time.ParseInLocation(layout+offset, s, zone); err == nil {
				_, err = t.MarshalText() // Parse accepts an offset of 24 hours, which RFC 3339 does not
				return t, err == nil
			}
		}
	}
	return time.Time{}, false
}

// TimeOrAgo is Time, or a duration back from now.
func TimeOrAgo(s string, now time.Time, zone *time.Location) (time.Time, bool) {
	var d futago.Duration
	if d.UnmarshalText([]byte(s)) == nil {
		return now.Add(-d.D().Abs()), true
	}
	return Time(s, zone)
}
