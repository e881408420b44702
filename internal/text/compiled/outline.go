package compiled

import (
	"math/bits"
	"regexp/syntax"
	"slices"
	"unicode"
	"unicode/utf8"
)

const (
	// outlineSteps is the smallest pattern that gets an outline, and outlineBytes its memory.
	outlineSteps, outlineBytes = 4, 2304
	// The characters beyond ASCII share wideClasses classes.
	wideClasses = 64
	// An outline gives up after outlineEffort transitions for each byte.
	outlineEffort = 4
)

// positions is a set of the instructions of a pattern that read a character, and two flags.
type positions uint64

const (
	maxPositions           = 62
	matched      positions = 1 << 62
	matchedAtEnd positions = 1 << 63 // if no character follows
)

// outline is a bit-parallel automaton that matches whatever its pattern matches, and more: it
// ignores repetition counts, line and word boundaries, and all but the first maxPositions
// positions. It rules out most texts in a few nanoseconds a byte, which package regexp cannot,
// because it has no DFA.
type outline struct {
	atStart, anywhere positions // where a match can begin
	after             [maxPositions]positions
	reading           [utf8.RuneSelf + wideClasses]positions // by classOf
	required          run
}

func classOf(r rune) rune {
	if r < utf8.RuneSelf {
		return r
	}
	return utf8.RuneSelf + r%wideClasses
}

// outlineOf returns nil if an outline saves too little.
func outlineOf(pattern string, c Cost) *outline {
	if c.Steps < outlineSteps {
		return nil
	}
	tree, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return nil
	}
	var required run
	required.widen(tree)
	dropCounts(tree)
	prog, err := syntax.Compile(tree.Simplify())
	if err != nil {
		return nil
	}
	n, start := numbering{prog: prog}, uint32(prog.Start) //nolint:gosec // an index
	o := &outline{atStart: n.from(start, 0), anywhere: n.from(start, syntax.EmptyBeginText), required: required}
	for i := 0; i < len(n.order); i++ { // from extends the order, breadth first
		inst := &prog.Inst[n.order[i]]
		o.after[i] = n.from(inst.Out, syntax.EmptyBeginText)
		o.addReader(inst, 1<<i)
	}
	return o
}

func dropCounts(re *syntax.Regexp) {
	if re.Op == syntax.OpRepeat {
		re.Op = syntax.OpPlus
		if re.Min == 0 {
			re.Op = syntax.OpStar
		}
	}
	for _, sub := range re.Sub {
		dropCounts(sub)
	}
}

// addReader enters a position for each class of the characters that its instruction reads.
func (o *outline) addReader(inst *syntax.Inst, position positions) {
	if len(inst.Rune) == 1 {
		first := inst.Rune[0]
		o.reading[classOf(first)] |= position
		for r := unicode.SimpleFold(first); r != first && inst.MatchRune(r); r = unicode.SimpleFold(r) {
			o.reading[classOf(r)] |= position
		}
		return
	}
	eachClass(inst.Rune, func(class rune) { o.reading[class] |= position })
}

// eachClass visits the classes of the characters in spans, which are pairs of first and last.
func eachClass(spans []rune, visit func(class rune)) {
	for span := range slices.Chunk(spans, 2) {
		for r := span[0]; r <= min(span[1], max(span[0], utf8.RuneSelf)+wideClasses); r++ {
			visit(classOf(r))
		}
	}
}

// numbering gives instructions their positions in the order in which they are reached.
type numbering struct {
	prog  *syntax.Prog
	order []uint32
}

// from returns what an instruction leads to without a character, where the failing assertions fail.
func (n *numbering) from(pc uint32, failing syntax.EmptyOp) positions {
	set := n.walk(pc, failing|syntax.EmptyEndText, make([]bool, len(n.prog.Inst)))
	if n.walk(pc, failing, make([]bool, len(n.prog.Inst)))&matched != 0 {
		set |= matchedAtEnd
	}
	return set
}

func (n *numbering) walk(pc uint32, failing syntax.EmptyOp, seen []bool) positions {
	inst := &n.prog.Inst[pc]
	if seen[pc] || inst.Op == syntax.InstFail || inst.Op == syntax.InstEmptyWidth && inst.Arg&uint32(failing) != 0 {
		return 0
	}
	seen[pc] = true
	switch inst.Op {
	case syntax.InstMatch:
		return matched
	case syntax.InstAlt, syntax.InstAltMatch:
		return n.walk(inst.Out, failing, seen) | n.walk(inst.Arg, failing, seen)
	case syntax.InstCapture, syntax.InstEmptyWidth, syntax.InstNop:
		return n.walk(inst.Out, failing, seen)
	default:
	}
	if i := slices.Index(n.order, pc); i >= 0 {
		return 1 << i
	} else if len(n.order) == maxPositions {
		return matched
	}
	n.order = append(n.order, pc)
	return 1 << (len(n.order) - 1)
}

// rulesOut reports whether the text is certain to have no match.
func (o *outline) rulesOut(text string) bool {
	return o != nil && (o.rejects(text) || !o.required.occursIn(text))
}

// rejects runs the automaton.
func (o *outline) rejects(text string) bool {
	if o.atStart&matched != 0 {
		return false
	}
	next, effort := o.atStart, outlineEffort*len(text)+maxPositions
	last := matched // which no character gives
	for text != "" {
		r, size := utf8.DecodeRuneInString(text)
		read := next & o.reading[classOf(r)]
		text = text[size:]
		if read == last {
			text = o.skip(text, next, last)
			continue
		}
		for next, last = o.anywhere, read; read != 0; read &= read - 1 {
			next |= o.after[bits.TrailingZeros64(uint64(read))]
			effort--
		}
		if next == 0 || next&matched != 0 || effort < 0 {
			return next == 0
		}
	}
	return next&matchedAtEnd == 0
}

// skip cuts off the ASCII characters that change nothing, which is most of a typical text.
func (o *outline) skip(text string, next, last positions) string {
	for i := range len(text) {
		if c := text[i]; c >= utf8.RuneSelf || next&o.reading[c] != last {
			return text[i:]
		}
	}
	return ""
}
