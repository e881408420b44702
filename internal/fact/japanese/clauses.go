package japanese

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

// Limits of one text. What is beyond them stays in English.
const (
	maxClause  = 600 // bytes
	maxLookups = 400
)

// catalogue has lines of an English clause with {} for each value, a tab, and its translation.
// The values are $1 to $9 there, or #1 to #9 if one is a noun. The nouns follow the line "# nouns".
// A third field, "quotes", marks a clause that is followed by the text of another program or of a user.
//
//go:embed messages.tsv
var catalogue string

// clause is an English clause, cut at its values.
type clause struct {
	parts       []string
	translation string
	quotes      bool
}

// clauseTable translates Futago's own texts that have no fact, such as errors and results of checks.
type clauseTable struct {
	clauses []clause
	nouns   map[string]string
}

func (c clause) words() int {
	return len(strings.FieldsFunc(strings.Join(c.parts, " "), func(r rune) bool { return r < 'A' }))
}

var clauses = sync.OnceValue(func() *clauseTable {
	table := &clauseTable{nouns: map[string]string{}}
	phrases, nouns, _ := strings.Cut(catalogue, "# nouns\n")
	for line := range strings.Lines(phrases) {
		english, translation, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		translation, quotes := strings.CutSuffix(translation, "\tquotes")
		table.clauses = append(table.clauses, clause{strings.Split(english, "{}"), translation, quotes})
	}
	for line := range strings.Lines(nouns) {
		english, translation, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		table.nouns[english] = translation
	}
	slices.SortStableFunc(table.clauses, func(a, b clause) int { return a.rank() - b.rank() })
	return table
})

// named translates the noun before a quoted name, as in `route "ops"`.
func (table *clauseTable) named(text string) (_ string, words int) {
	noun, name, _ := strings.Cut(text, ` "`)
	if table.nouns[noun] == "" || strings.IndexByte(name, '"') != len(name)-1 || name == "" {
		return text, 0
	}
	return table.nouns[noun] + ` "` + name, 1
}

// rank decides between readings that translate as many words. The lowest is the outermost clause.
func (c clause) rank() int {
	switch {
	case len(c.parts) > 1 && strings.HasPrefix(c.parts[1], ". "): // a second sentence
		return -1
	case c.parts[0] != "":
		return 0
	case strings.HasPrefix(c.parts[1], ",") || strings.HasPrefix(c.parts[1], " ("):
		return 1
	}
	return 2
}

// indexOutside returns the first position of any separator that is outside brackets and quotes, or -1.
func indexOutside(text string, separators ...string) int {
	depth, quoted := 0, false
	for i := range len(text) {
		if depth == 0 && !quoted && slices.ContainsFunc(separators, func(s string) bool { return strings.HasPrefix(text[i:], s) }) {
			return i
		}
		switch c := text[i]; {
		case c == '"':
			quoted = !quoted
		case c == '(' && !quoted:
			depth++
		case c == ')' && !quoted:
			depth = max(depth-1, 0)
		}
	}
	return -1
}

// cutClause returns the first clause of a text, and the separator after it.
func cutClause(text string) (first, separator, rest string) {
	if i := indexOutside(text, "; ", ": "); i >= 0 {
		first, separator, rest = text[:i], text[i:i+2], text[i+2:]
	} else {
		first = text
	}
	if line, _, broken := strings.Cut(first, "\n"); broken {
		return line, "\n", text[len(line)+1:]
	}
	return first, separator, rest
}

func (c clause) match(text string) (values []string, ok bool) {
	last := len(c.parts) - 1
	if text, ok = strings.CutPrefix(text, c.parts[0]); !ok || last == 0 {
		return nil, ok && text == ""
	}
	if text, ok = strings.CutSuffix(text, c.parts[last]); !ok {
		return nil, false
	}
	for _, part := range c.parts[1:last] {
		if !strings.Contains(text, part) {
			return nil, false
		}
		i := indexOutside(text, part)
		if i <= 0 {
			return nil, false
		}
		values, text = append(values, text[:i]), text[i+len(part):]
	}
	return append(values, text), text != ""
}
