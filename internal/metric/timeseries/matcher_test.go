package timeseries

import (
	"regexp"
	"slices"
	"testing"
)

func FuzzListedValues(f *testing.F) {
	for _, pattern := range []string{`(a\.b|c)`, `a|b\|c`, `(a)|(b)`, `(a\)`, `a|`, `\d`, `(?i)a`, `a.b`, `日本\-1`} {
		f.Add(pattern, "a.b")
	}
	f.Fuzz(func(t *testing.T, pattern, other string) {
		values := listedValues(pattern)
		if values == nil {
			return
		}
		re := regexp.MustCompile("^(?s:" + pattern + ")$")
		for _, v := range append([]string{other, ""}, values...) {
			if re.MatchString(v) != slices.Contains(values, v) {
				t.Errorf("%q lists %q, which is wrong about %q", pattern, values, v)
			}
		}
	})
}
