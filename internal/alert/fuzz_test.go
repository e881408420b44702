package alert

import (
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"
)

func FuzzMatchesText(f *testing.F) {
	f.Add("/var/*/[l]o?", "/var/a/b/[l]og")
	f.Fuzz(func(t *testing.T, pattern, text string) {
		got := matchesText(pattern, text)
		if !utf8.ValidString(pattern) || !utf8.ValidString(text) {
			return
		}
		re := regexp.MustCompile("(?s)^" + strings.NewReplacer(`\\`, `\\`, `\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(pattern)) + "$")
		if got != re.MatchString(text) {
			t.Errorf("got %v", got)
		}
	})
}
