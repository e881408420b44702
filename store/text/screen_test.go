package text

import (
	"bytes"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
)

func TestScreen_PassesWhatMatches(t *testing.T) {
	pieces := rapid.SampledFrom([]string{
		" ", "-", "link", "LINK", "ｌｉｎｋ", "lin\u212a", "l\u0130nk", "lI\u0307nk", "ﬁle", "file", "x²", "é", "e\u0301", "Σ", "\xe3", "\x81",
		"障害", "ガ", "カ\u3099", "ｶﾞ", "한", "\u1112\u1161\u11ab", "00:1A:2B:3C:4D:5E", "2001:0db8:0:0:0:0:0:1", "7",
	})
	rapid.Check(t, func(t *rapid.T) {
		trap := &futago.Trap{Message: strings.Join(rapid.SliceOfN(pieces, 1, 5).Draw(t, "message"), ""), Host: "Bare"}
		encoded := pieces.Draw(t, "before") + trap.Message + pieces.Draw(t, "after")
		Fields(trap, func(s string) {
			Tokens(s, nil, func(token []byte) {
				if q := Parse(string(token)); NewMatcher(q, nil).Match(trap) && !q.Screen([]string{"Bare"})([]byte(encoded)) {
					t.Errorf("%q is ruled out for %q", encoded, token)
				}
			})
		})
	})
	for query, want := range map[string]bool{"link down": false, "LINK u*": true, "link 復旧": false, "障害": true} {
		if got := Parse(query).Screen(nil)([]byte("\xff\x80Link up 障害")); got != want {
			t.Errorf("%s: %t", query, got)
		}
	}
}

func TestContainsFolded_EqualsContainsOfLowerCase(t *testing.T) {
	letters := rapid.SampledFrom([]byte("aAb@`!\x01\x00\xc3\xe3"))
	rapid.Check(t, func(t *rapid.T) {
		b := rapid.SliceOfN(letters, 0, 40).Draw(t, "text")
		needle := rapid.SliceOfN(letters, 1, 3).Draw(t, "needle")
		if len(b) > 0 && rapid.Bool().Draw(t, "a part") {
			from := rapid.IntRange(0, len(b)-1).Draw(t, "from")
			needle = bytes.Clone(b[from:rapid.IntRange(from+1, len(b)).Draw(t, "to")])
		}
		folded := bytes.Clone(b)
		lowerASCII(folded)
		lowerASCII(needle)
		if containsFolded(b, needle) != bytes.Contains(folded, needle) {
			t.Errorf("%q in %q", needle, b)
		}
	})
}
