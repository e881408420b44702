package console

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
)

// Limits of one text. What is beyond them stays in English.
const (
	maxClause  = 600 // bytes
	maxLookups = 400
)

// clause is an English clause, cut at its values. Those are $1 to $9 in the translation.
type clause struct {
	parts       []string
	translation string
}

// clauseTable translates the sentences that managers compose, such as findings and reasons.
// They reach the console as English text, also from the database and from other releases.
type clauseTable []clause

func managerClauses() (table clauseTable) {
	for line := range strings.Lines(string(concatenate(templateFiles, "templates", "clauses-ja.tsv"))) {
		if english, translation, found := strings.Cut(strings.TrimSuffix(line, "\n"), "\t"); found {
			table = append(table, clause{strings.Split(english, "{}"), translation})
		}
	}
	return table
}

// clausesScript gives errors-ja.js the managers' clauses, except short ones that another text could match.
func clausesScript() []byte {
	all := map[string]string{}
	for _, c := range managerClauses() {
		if words := c.words(); words > 2 || words > 1 && c.parts[0] != "" {
			all[strings.Join(c.parts, "{}")] = c.translation
		}
	}
	object, _ := json.Marshal(all) // of strings
	return []byte("function managerClauses() { return " + string(object) + "; }\n")
}

func (c clause) words() int {
	return len(strings.FieldsFunc(strings.Join(c.parts, " "), func(r rune) bool { return r < 'A' }))
}

// loadClauses reads clauses-ja.tsv, and the errors that forms translate in the browser.
func loadClauses() clauseTable {
	table := managerClauses()
	_, script, _ := strings.Cut(string(concatenate(staticFiles, "static", "errors-ja.js")), "const clauses = ")
	object, _, _ := strings.Cut(script, ",\n  };")
	var ofForms map[string]string
	_ = json.Unmarshal([]byte(object+"}"), &ofForms) // a test translates one of them
	own := len(table)
	for english, translation := range ofForms {
		table = append(table, clause{strings.Split(english, "{}"), translation})
	}
	slices.SortFunc(table[own:], func(a, b clause) int { return slices.Compare(a.parts, b.parts) })
	slices.SortStableFunc(table, func(a, b clause) int { return a.rank() - b.rank() })
	return table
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
func (table clauseTable) translate(text string) string {
	lookups := maxLookups
	text, _ = table.sentence(text, &lookups)
	return text
}

// sentence also returns how many English words it replaced.
func (table clauseTable) sentence(text string, lookups *int) (_ string, words int) {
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
func (table clauseTable) best(text string, lookups *int) (best string, most int) {
	best = text
	*lookups--
	if *lookups < 0 || len(text) > maxClause {
		return best, 0
	}
	for _, c := range table {
		values, ok := c.match(text)
		if !ok {
			continue
		}
		words := c.words()
		var pairs []string
		vague := words == 1 || words == 2 // such as "{} on {}", which the text of another program can match
		for i, value := range values {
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
