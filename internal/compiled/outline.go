package compiled

import (
	"regexp"
	"regexp/syntax"
)

const (
	// largeSteps is the smallest pattern that gets an outline.
	largeSteps = 64
	// An outline has at most one part in outlineShare of its pattern's steps and memory.
	outlineShare = 4
)

// outlineOf returns the pattern with + and * in place of its repetition counts. That matches
// whatever the pattern matches, so it rules out most texts at a fraction of the cost.
// It is nil if it saves too little.
func outlineOf(pattern string, c Cost) *Pattern {
	if c.Steps < largeSteps {
		return nil
	}
	tree, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return nil
	}
	dropCounts(tree)
	expression := noOnePass + tree.String()
	o, err := Estimate(expression)
	if err != nil || o.Worst > c.Worst/outlineShare || o.Bytes > c.Bytes/(outlineShare+1) {
		return nil
	}
	re, err := regexp.Compile(expression)
	if err != nil {
		return nil
	}
	return &Pattern{Regexp: re, steps: o.Worst}
}

func dropCounts(re *syntax.Regexp) {
	if re.Op == syntax.OpRepeat {
		if re.Op = syntax.OpPlus; re.Min == 0 {
			re.Op = syntax.OpStar
		}
	}
	for _, sub := range re.Sub {
		dropCounts(sub)
	}
}

// ruledOut reports whether the outline shows that the text has no match.
func (p *Pattern) ruledOut(text string) bool {
	o := p.outline()
	return o != nil && o.work(text) <= freeWork && !o.MatchString(text)
}
