package japanese

import (
	"cmp"
	_ "embed"
	"slices"
	"strconv"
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
//
//go:embed messages.tsv
var catalogue string

// clause is an English clause, cut at its values.
type clause struct {
	parts       []string
	translation string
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
		table.clauses = append(table.clauses, clause{strings.Split(english, "{}"), translation})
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
		return text[:i], text[i : i+2], text[i+2:]
	}
	return text, "", ""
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

// translate translates each clause that it knows. Values of several words are clauses in turn;
// names and quoted text stay as they are.
func (table *clauseTable) translate(text string) string {
	lookups := maxLookups
	text, _ = table.sentence(text, &lookups)
	return text
}

// sentence also returns how many English words it replaced.
func (table *clauseTable) sentence(text string, lookups *int) (_ string, words int) {
	var out strings.Builder
	for text != "" {
		first, separator, rest := cutClause(text)
		translation, n := table.best(first, lookups)
		if separator == "; " && n > 0 {
			separator = "。"
		}
		out.WriteString(translation + separator)
		text, words = rest, words+n
	}
	return out.String(), words
}

// best chooses the reading of a clause that translates the most words.
func (table *clauseTable) best(text string, lookups *int) (best string, most int) {
	*lookups--
	if *lookups < 0 || len(text) > maxClause {
		return text, 0
	}
	best, most = table.named(text)
	for _, c := range table.clauses {
		values, ok := c.match(text)
		if !ok {
			continue
		}
		words := c.words()
		var pairs []string
		vague := words == 1 || words == 2 // such as "{} on {}", which the text of another program can match
		for i, value := range values {
			pairs = append(pairs, "#"+strconv.Itoa(i+1), cmp.Or(table.nouns[value], " "+value+" "))
			if strings.Contains(value, " ") {
				translation, n := table.sentence(value, lookups)
				value, words = translation, words+n
				ok = ok && (!vague || n > 0 || value[0] < 'A')
			}
			pairs = append(pairs, "$"+strconv.Itoa(i+1), value)
		}
		if ok && words > most {
			best, most = strings.NewReplacer(pairs...).Replace(c.translation), words
		}
	}
	return best, most
}
