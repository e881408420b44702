package search

import (
	"context"
	"slices"
	"strings"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
	"github.com/futago/futago/store/text"
)

// maxNamedTraps is for how many traps it is quicker to look up each OID than to read all traps.
const maxNamedTraps = 16

// uploadedNames returns nil if a query has no use for them.
func (x *Index) uploadedNames(ctx context.Context, q futago.EventQuery) (*mib.Table, error) {
	if x.o.Names == nil || q.Text == "" {
		return nil, nil //nolint:nilnil // nil stands for no names
	}
	names, err := x.o.Names(ctx)
	if err != nil || len(names.Vocabulary().Words) == 0 {
		return nil, err
	}
	return names, nil
}

// choice is what the index can say about one term of a query: a matching event has all words of
// one of the alternatives, or else is an SNMP trap if anyTrap is set.
type choice struct {
	alternatives [][]word
	anyTrap      bool
}

// choicesOf leaves out the terms that any event may match. names may be nil.
func choicesOf(q text.Query, names *mib.Table) (list []choice) {
	for _, term := range q.Terms() {
		if slices.ContainsFunc(term, func(c text.Clause) bool { return c.Not || len(wordsOf(c)) == 0 }) {
			continue
		}
		var ch choice
		for _, c := range term {
			ch.alternatives = append(ch.alternatives, wordsOf(c))
			if names != nil {
				ch.addNamed(c, names.Vocabulary())
			}
		}
		list = append(list, ch)
	}
	return list
}

// addNamed adds the traps that can show a clause only by the names of uploaded MIBs.
func (ch *choice) addNamed(c text.Clause, v *mib.Vocabulary) {
	var traps []string
	add := func(m mib.Meaning) {
		traps, ch.anyTrap = append(traps, m.Traps...), ch.anyTrap || m.Elsewhere
	}
	for i, token := range c.Tokens {
		partial := i == 0 && c.Infix || i == len(c.Tokens)-1 && c.Prefix
		ofDateOrMAC := len(token) <= len("2027") && strings.Trim(token, "0123456789abcdef") == ""
		ch.anyTrap = ch.anyTrap || v.Formats && ofDateOrMAC
		if !partial {
			add(v.Words[token])
			continue
		}
		for name, meaning := range v.Words {
			if strings.Contains(name, token) {
				add(meaning)
			}
		}
	}
	ch.anyTrap = ch.anyTrap || len(traps) > maxNamedTraps
	for i := 0; i < len(traps) && !ch.anyTrap; i++ {
		ch.alternatives = append(ch.alternatives, wordsOf(text.Parse(traps[i])[0]))
	}
}

// withChoice adds the events of a segment that may match a term to s.
func (x *Index) withChoice(ctx context.Context, c *litedb.Conn, s *set, seg uint64, ch choice) error {
	for _, words := range ch.alternatives {
		if err := x.withWords(ctx, c, s, seg, words); err != nil {
			return err
		}
	}
	if !ch.anyTrap {
		return nil
	}
	return x.or(ctx, c, s, seg, exact(classKind, byte(futago.KindSNMPTrap)))
}
