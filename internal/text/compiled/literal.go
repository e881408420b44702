package compiled

import (
	"regexp/syntax"
	"slices"
	"unicode"
	"unicode/utf8"
)

// AppendFolded maps each rune to the smallest one that (?i) treats as equal.
func AppendFolded(b []byte, s string) []byte {
	for _, r := range s {
		if 'a' <= r && r <= 'z' {
			r -= 'a' - 'A'
		} else if r >= utf8.RuneSelf {
			for unicode.SimpleFold(r) > r {
				r = unicode.SimpleFold(r)
			}
			r = unicode.SimpleFold(r)
		}
		b = utf8.AppendRune(b, r)
	}
	return b
}

const maxLiterals = 4

// requiredLiterals returns the longest folded texts that every match of a pattern contains.
func requiredLiterals(pattern string) []string {
	re, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return nil
	}
	list := appendLiterals(nil, re)
	slices.SortStableFunc(list, func(a, b string) int { return len(b) - len(a) })
	return slices.Clone(list[:min(len(list), maxLiterals)])
}

func appendLiterals(list []string, re *syntax.Regexp) []string {
	switch re.Op {
	case syntax.OpLiteral:
		return append(list, string(AppendFolded(nil, string(re.Rune))))
	case syntax.OpConcat, syntax.OpCapture, syntax.OpPlus:
		for _, sub := range re.Sub {
			list = appendLiterals(list, sub)
		}
	default:
	}
	return list
}
