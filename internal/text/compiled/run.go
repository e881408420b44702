package compiled

import (
	"regexp/syntax"
	"unicode/utf8"
)

// minRun is the shortest run that is worth a pass over the text.
const minRun = 8

// run is a number of consecutive characters of one class that every match contains, as in
// \S{300,}. An outline's automaton ignores counts, so it passes nearly any text for such a pattern.
type run struct {
	length int
	member [utf8.RuneSelf + wideClasses]bool // by classOf
}

// widen makes r the longest run that re requires, if that is longer.
func (r *run) widen(re *syntax.Regexp) {
	repeats := re.Op == syntax.OpRepeat && re.Min > 0
	if !repeats && re.Op != syntax.OpConcat && re.Op != syntax.OpCapture && re.Op != syntax.OpPlus {
		return
	}
	for _, sub := range re.Sub {
		if repeats && sub.Op == syntax.OpCharClass && re.Min >= max(minRun, r.length) {
			*r = run{length: re.Min}
			eachClass(sub.Rune, func(class rune) { r.member[class] = true })
		}
		r.widen(sub)
	}
}

func (r *run) occursIn(text string) bool {
	n := 0
	for _, c := range text {
		if n >= r.length {
			break
		}
		n++
		if !r.member[classOf(c)] {
			n = 0
		}
	}
	return n >= r.length
}
