package monitoring

import (
	"fmt"
	"regexp/syntax"
	"slices"
	"strconv"
	"unicode"

	"github.com/futago/futago/internal/text/compiled"
)

// Labelled gives the values of a get or walk their MIB's labels, in place. Expect may match a label in place of its number.
func (s SNMP) Labelled(r Result, labels map[string]string) Result {
	if len(labels) == 0 {
		return r
	}
	expect, triesLabels := s.Expect.Regexp(), s.Expect.hasWord()
	for n := range r {
		item := &r[n]
		if len(item.Values) != 1 {
			continue
		}
		number := strconv.FormatFloat(item.Values[0].Value, 'f', -1, 64)
		label := labels[number]
		switch isExpected := triesLabels && compiled.Brief().Match(expect, label); {
		case label == "":
		case item.Outcome == "", item.Outcome == Failed && isExpected:
			item.Outcome, item.Message, item.Author = "", label, ByTarget
		case item.Outcome == Failed:
			item.Message = fmt.Sprintf("%q does not match %q", label+"("+number+")", s.Expect)
		}
	}
	return r
}

// hasWord reports whether a pattern spells out a letter. One without, such as [^3], is meant for numbers only.
func (p Pattern) hasWord() bool {
	var spells func(*syntax.Regexp) bool
	spells = func(re *syntax.Regexp) bool {
		return re.Op == syntax.OpLiteral && slices.ContainsFunc(re.Rune, unicode.IsLetter) || slices.ContainsFunc(re.Sub, spells)
	}
	re, err := syntax.Parse(string(p), syntax.Perl)
	return err == nil && spells(re)
}
