package eventrule

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/compiled"
)

const (
	// selective is the length from which a literal keeps a rule from most events.
	selective = 3
	// literalBytes is the prefilter's memory for one byte of a literal.
	literalBytes = 256
	absenceBytes = 256 // for one node
)

// Expression implements [resource.Pattern].
func (p Pattern) Expression() string { return string(p) }

func (r *Rule) estimate() (c resource.Cost) {
	if r.Disabled {
		return c
	}
	for _, m := range []*Match{&r.Event, r.Clear} {
		if m == nil {
			continue
		}
		clauses, widest := (&matcher{Match: *m}).clauses(), 0
		for _, literals := range clauses {
			c.Bytes, widest = c.Bytes+64*int64(len(literals)), max(widest, len(literals)*maxLiteral)
		}
		c.Bytes += int64(widest) * literalBytes
		if m.Trap == "" && m.tagLiteral() == "" && !slices.ContainsFunc(clauses, func(c clause) bool { return c.shortest() >= selective }) {
			pattern, _ := compiled.Estimate(string(m.Pattern)) // both were validated
			exclude, _ := compiled.Estimate(string(m.Exclude))
			c.EventSteps += (pattern.Steps + exclude.Steps) * int64(max(1, strings.Count(m.Text, "${")))
		}
	}
	if r.On != "" {
		c.Spreads = append(c.Spreads, resource.NodeSet(r.On))
		if r.Absent != 0 {
			c.Spreads = append(c.Spreads, resource.Spread{On: r.On, Bytes: absenceBytes})
		}
	}
	return c
}
