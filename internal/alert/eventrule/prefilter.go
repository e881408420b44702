package eventrule

import (
	"cmp"
	"regexp/syntax"
	"slices"

	"github.com/coregx/ahocorasick"

	"github.com/futago/futago/internal/text/compiled"
)

// These bound the size of the automaton.
const (
	maxLiteral      = 16 // bytes
	maxAlternatives = 16
)

// clause lists case-folded literals. A matching text contains at least one of them.
type clause []string

func (c clause) shortest() int {
	return len(slices.MinFunc(c, func(a, b string) int { return len(a) - len(b) }))
}

func literalClauses(s string) (all []clause) {
	b := compiled.AppendFolded(nil, s)
	for i := 0; i < len(b); i += maxLiteral / 2 {
		end := min(i+maxLiteral, len(b))
		all = append(all, clause{string(b[max(end-maxLiteral, 0):end])})
		if end == len(b) {
			break
		}
	}
	return all
}

// required returns clauses that every match of re satisfies.
func required(re *syntax.Regexp) (all []clause) {
	switch re.Op {
	case syntax.OpLiteral:
		return literalClauses(string(re.Rune))
	case syntax.OpConcat, syntax.OpCapture, syntax.OpPlus, syntax.OpRepeat:
		if re.Op == syntax.OpRepeat && re.Min == 0 {
			return nil
		}
		for _, sub := range re.Sub {
			all = append(all, required(sub)...)
		}
		return all
	case syntax.OpAlternate:
		var union clause
		for _, sub := range re.Sub {
			branch := required(sub)
			if branch == nil {
				return nil
			}
			union = append(union, slices.MaxFunc(branch, func(a, b clause) int { return a.shortest() - b.shortest() })...)
		}
		if len(union) <= maxAlternatives {
			return []clause{union}
		}
	default:
	}
	return nil
}

func (m *matcher) clauses() []clause {
	all := literalClauses(m.tagLiteral())
	scanned := m.Text == "" || m.Text == "${message}" || m.Text == "${line}"
	if re, err := syntax.Parse(string(m.Pattern), syntax.Perl); err == nil && scanned {
		all = append(all, required(re)...)
	}
	return all
}

// prefilter finds the rules that may match an event in one pass over its text.
type prefilter struct {
	automaton *ahocorasick.Automaton
	byLiteral [][]int // positions of rules
	byTrap    map[string][]int
	always    []int

	text  []byte
	found []int
}

func newPrefilter(rules []*Compiled) (p *prefilter, err error) {
	p = &prefilter{byTrap: map[string][]int{}}
	options, uses := make([][][]clause, len(rules)), map[string]int{}
	for i, r := range rules {
		for _, m := range []*matcher{r.event, r.clear} {
			if m == nil {
				continue
			}
			switch clauses := m.literals(); {
			case clauses != nil:
				options[i] = append(options[i], clauses)
				for _, literal := range slices.Concat(clauses...) {
					uses[literal]++
				}
			case m.Trap == "":
				p.always = append(p.always, i)
			default:
				for _, oid := range m.traps {
					p.byTrap[oid] = append(p.byTrap[oid], i)
				}
			}
		}
	}
	builder, ids := ahocorasick.NewBuilder(), map[string]int{}
	for i := range options {
		for _, clauses := range options[i] {
			for _, literal := range mostSelective(clauses, uses) {
				if _, known := ids[literal]; !known {
					ids[literal], p.byLiteral = len(p.byLiteral), append(p.byLiteral, nil)
					builder.AddPattern([]byte(literal))
				}
				p.byLiteral[ids[literal]] = append(p.byLiteral[ids[literal]], i)
			}
		}
	}
	if len(ids) > 0 {
		p.automaton, err = builder.Build()
	}
	return p, err
}

// mostSelective prefers literals that are long and that few rules share.
func mostSelective(clauses []clause, uses map[string]int) clause {
	cost := func(c clause) (sum float64) {
		for _, literal := range c {
			sum += float64(uses[literal]) / float64(len(literal)*len(literal))
		}
		return sum
	}
	return slices.MinFunc(clauses, func(a, b clause) int { return cmp.Compare(cost(a), cost(b)) })
}

// candidates returns sorted positions, valid until the next call.
func (p *prefilter) candidates(v view) []int {
	p.found, p.text = append(p.found[:0], p.always...), compiled.AppendFolded(compiled.AppendFolded(p.text[:0], v.text), v.line)
	if v.SNMP != nil { // the only text that does not contain the message
		p.found, p.text = append(p.found, p.byTrap[v.SNMP.TrapOID]...), compiled.AppendFolded(p.text, v.Message)
	}
	p.text = compiled.AppendFolded(p.text, v.repeated[1])
	if p.automaton != nil {
		matches := p.automaton.FindAllOverlapping(p.text)
		slices.SortFunc(matches, func(a, b ahocorasick.Match) int { return a.PatternID - b.PatternID })
		for _, m := range slices.CompactFunc(matches, func(a, b ahocorasick.Match) bool { return a.PatternID == b.PatternID }) {
			p.found = append(p.found, p.byLiteral[m.PatternID]...)
		}
	}
	slices.Sort(p.found)
	return slices.Compact(p.found)
}
