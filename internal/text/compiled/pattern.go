package compiled

import (
	"errors"
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"sync"
)

// Limits of one pattern.
const (
	MaxPatternBytes = 16 << 10
	// MaxSteps limits [Cost.Steps].
	MaxSteps = 5000
	// MaxMemory limits [Cost.Bytes] and [Cost.Running] each.
	MaxMemory = 4 << 20
)

const (
	// Package regexp gives an anchored program below onePassLimit instructions a table for
	// each instruction, with a copy of its character classes: 5 MB for ^[\pL\pN ]{1,200}$.
	onePassLimit = 1000
	// maxOnePass is the largest such table that [Regexp] permits.
	maxOnePass = 16 << 10
	// noOnePass matches nothing, but hides the anchor.
	noOnePass = "(?:)"

	instructionBytes = 96 // with the slack of a growing slice
	regexpBytes      = 512
)

// Cost is an upper estimate for a pattern.
type Cost struct {
	// Steps is the work for each character of the text: the instructions that can be active
	// at once. A literal counts as one.
	Steps int64
	// Bytes is the memory of the result of [Regexp], and OnePass what [regexp.Compile] adds.
	Bytes, OnePass int64
	// Running is the memory of one search that returns the groups.
	Running int64
	// Worst is Steps with each place at which a literal can overlap itself. The job engine uses
	// it while it applies an entry, so a change needs a new cluster version.
	Worst int64
}

// program counts what an expression becomes once its repetitions are written out.
type program struct {
	instructions, steps int64
	overlaps            int64
	ranges              int64 // in the tables of all instructions
	first               int64 // in the classes that can match first
}

func (p *program) add(q program, times int64) {
	p.instructions += q.instructions * times
	p.steps += q.steps * times
	p.overlaps += q.overlaps * times
	p.ranges += q.ranges * times
}

// measure also adds the memory of classes and literals, which repetitions share, to text.
func measure(re *syntax.Regexp, text *int64) (p program) {
	*text += 4 * int64(cap(re.Rune))
	switch n := int64(len(re.Rune)); re.Op {
	case syntax.OpLiteral:
		return program{instructions: n, steps: 1, overlaps: overlaps(re.Rune), ranges: 4 * n, first: 4} // with folded case
	case syntax.OpCharClass:
		return program{instructions: 1, steps: 1, ranges: n / 2, first: n / 2}
	default:
	}
	times, own := int64(1), int64(1)
	switch re.Op {
	case syntax.OpConcat:
		own = 0
	case syntax.OpAlternate:
		own = int64(len(re.Sub))
	case syntax.OpCapture, syntax.OpStar:
		own = 2
	case syntax.OpRepeat:
		times = int64(max(re.Min, re.Max, 1))
		own = times - int64(re.Min) + 1
	default:
	}
	for _, sub := range re.Sub {
		q := measure(sub, text)
		p.add(q, times)
		p.first += q.first
	}
	p.first = max(p.first, 2)
	p.add(program{instructions: 1, steps: 1}, own)
	return p
}

// overlaps counts the further matches of a literal that can be in progress, as in "aaab".
func overlaps(literal []rune) (n int64) {
	for i, r := range literal {
		if i > 0 && r == literal[0] { // the parser has folded the case
			n++
		}
	}
	return n
}

// anchored reports whether an expression contains ^ or \A.
func anchored(re *syntax.Regexp) bool {
	return re.Op == syntax.OpBeginText || slices.ContainsFunc(re.Sub, anchored)
}

// Estimate parses a pattern without compiling it.
func Estimate(pattern string) (Cost, error) {
	re, err := syntax.Parse(pattern, syntax.Perl)
	if e, ok := errors.AsType[*syntax.Error](err); ok && e.Code == syntax.ErrInvalidRepeatSize {
		return Cost{}, fmt.Errorf("%w; write {min,max} with counts of at most 1000, where nested counts multiply, or use + and *", err)
	} else if err != nil {
		return Cost{}, err
	}
	var text int64
	p := measure(re, &text)
	c := Cost{Steps: p.steps, Worst: p.steps + p.overlaps, Bytes: regexpBytes + int64(len(pattern)) + text + p.instructions*instructionBytes}
	// Each of two queues has a thread for each active instruction, with the positions of all groups.
	c.Running = 2 * (20*p.instructions + p.steps*(48+16*int64(re.MaxCap()+1)))
	if anchored(re) {
		// The table of a branch joins those of the instructions that it leads to.
		c.OnePass = 24 * (p.ranges + min(p.steps, onePassLimit)*p.first)
		c.OnePass = min(c.OnePass, 24*onePassLimit*p.first)
	}
	if c.OnePass <= maxOnePass {
		c.Bytes, c.OnePass = c.Bytes+c.OnePass, 0
	}
	if c.Steps >= outlineSteps {
		c.Bytes += outlineBytes
	}
	return c, nil
}

// Check refuses a pattern that is too costly. It leaves syntax errors to the compiler.
func Check(pattern string) error {
	if len(pattern) > MaxPatternBytes {
		return fmt.Errorf("the pattern %.40q is longer than %d bytes", pattern, MaxPatternBytes)
	}
	switch c, _ := Estimate(pattern); {
	case c.Steps > MaxSteps:
		return fmt.Errorf("the pattern %.40q needs %d steps for each character, and the limit is %d; use smaller repetition counts, or + and *", pattern, c.Steps, MaxSteps)
	case max(c.Bytes, c.Running) > MaxMemory:
		return fmt.Errorf("the pattern %.40q needs %d KiB of memory, and the limit is %d KiB; use fewer groups and smaller repetition counts",
			pattern, max(c.Bytes, c.Running)>>10, MaxMemory>>10)
	}
	return nil
}

var patterns shared[string, Pattern]

// Regexp compiles a pattern, whatever it costs. Callers must not call Longest.
func Regexp(pattern string) (*Pattern, error) {
	return patterns.get(pattern, func() (*Pattern, error) {
		c, err := Estimate(pattern)
		if err != nil {
			return nil, err
		}
		expression := pattern
		if c.OnePass > 0 {
			expression = noOnePass + pattern
		}
		re, err := regexp.Compile(expression)
		return &Pattern{
			Regexp: re, steps: max(1, c.Worst),
			literals: sync.OnceValue(func() []string { return requiredLiterals(pattern) }),
			outline:  sync.OnceValue(func() *outline { return outlineOf(pattern, c) }),
		}, err
	})
}

// Source returns the pattern as it was written.
func Source(p *Pattern) string { return strings.TrimPrefix(p.String(), noOnePass) }
