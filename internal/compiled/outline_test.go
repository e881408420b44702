package compiled

import (
	"strings"
	"testing"
)

func TestOutlineRulesOut(t *testing.T) {
	p, text := mustCompile(t, `[\w ]{1,200}[=:]\d{3}[a-u]`), strings.Repeat("some words ", 40)
	if !p.ruledOut(text) || p.ruledOut(text+"=123a") {
		t.Errorf("the outline is %v", p.outline())
	}
}

func FuzzOutlineKeepsEveryMatch(f *testing.F) {
	f.Add(`(?i)^K{0,90}(?:b{0}|\bc{2,}?){1,30}$`, "kcc")
	f.Add(`(?ms)^.{0,200}x{0}$`, "\xff\n")
	f.Add(`(?P<n>a*){99}`, "")
	f.Fuzz(func(t *testing.T, pattern, text string) {
		if Check(pattern) != nil {
			return
		}
		if p, err := Regexp(pattern); err == nil && p.ruledOut(text) && p.MatchString(text) {
			t.Errorf("%s rules out %q, which %s matches", p.outline(), text, pattern)
		}
	})
}
