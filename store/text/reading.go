package text

import (
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
)

// Reading says what the query's operators do, because text that is copied from a log may have them by accident.
func (q Query) Reading() (facts []*futago.Fact) {
	excluded := slices.DeleteFunc(slices.Clone(q), func(c Clause) bool { return !c.Not })
	if len(excluded) > 0 {
		facts = append(facts, inputfact.SearchExcludes.New(excluded.quoted()))
	}
	for _, alternatives := range q.Terms() {
		if len(alternatives) > 1 {
			facts = append(facts, inputfact.SearchAlternatives.New(alternatives.quoted()))
		}
	}
	return facts
}

// quoted lists the words of each clause.
func (q Query) quoted() string {
	var list []string
	for _, c := range q {
		list = append(list, strconv.Quote(strings.Join(c.Tokens, " ")))
	}
	return strings.Join(list, ", ")
}
