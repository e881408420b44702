package japanese

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// maxLabelWords is the length of a clause that only says where a problem is, such as "job build".
const maxLabelWords = 2

// reading is one way to translate a text.
type reading struct {
	text string
	// words counts the English words that were replaced.
	words int
	// partial says that English prose remains, so the text cannot be a value of another clause.
	partial bool
	// quotes says that whatever follows is not Futago's own text.
	quotes bool
}

// translate translates the clauses of a text by three rules:
//   - A clause is translated whole or not at all. Names, commands and quoted values stay as they are.
//   - Nothing is translated after a clause that quotes.
//   - The cause of an unknown clause is not translated, because its origin is unknown too. That of a label is.
func (table *clauseTable) translate(text string) string {
	lookups := maxLookups
	return table.sentence(text, &lookups).text
}

func (table *clauseTable) sentence(text string, lookups *int) (all reading) {
	var out strings.Builder
	unknownCause := false
	for text != "" && !all.quotes {
		first, separator, rest := cutClause(text)
		r := reading{text: first, partial: true}
		if !unknownCause {
			r = table.best(first, lookups)
		}
		label := !unknownCause && len(strings.Fields(first)) <= maxLabelWords
		unknownCause = r.partial && !label && separator == ": "
		if separator == "; " && r.words > 0 {
			separator = "。"
		}
		out.WriteString(r.text + separator)
		all.words += r.words
		all.partial = all.partial || r.partial
		all.quotes = r.quotes && separator != "。"
		text = rest
	}
	all.text = out.String() + text
	return all
}

// best chooses the reading of a clause that translates the most words.
func (table *clauseTable) best(text string, lookups *int) reading {
	*lookups--
	best := reading{text: text, partial: isProse(text)}
	if *lookups < 0 || len(text) > maxClause {
		return best
	}
	if named, words := table.named(text); words > 0 {
		best = reading{text: named, words: words}
	}
	for _, c := range table.clauses {
		values, matches := c.match(text)
		if !matches {
			continue
		}
		r := table.read(c, values, lookups)
		if !r.partial && r.words > best.words {
			best = r
		}
	}
	return best
}

// read fills in the translation of a clause. Values of several words are clauses in turn.
func (table *clauseTable) read(c clause, values []string, lookups *int) reading {
	r := reading{words: c.words(), quotes: c.quotes}
	vague := r.words == 1 || r.words == 2 // such as "{} on {}", which the text of another program can match
	var pairs []string
	for i, value := range values {
		number := strconv.Itoa(i + 1)
		pairs = append(pairs, "#"+number, cmp.Or(table.nouns[value], " "+value+" "))
		noun := table.nouns[value] != "" && strings.Contains(c.translation, "#"+number)
		if strings.Contains(value, " ") && !noun {
			inner := table.sentence(value, lookups)
			bracketed := strings.HasSuffix(c.parts[i], "(") && strings.HasPrefix(c.parts[i+1], ")")
			doubtful := vague && inner.words == 0 && value[0] >= 'A'
			if doubtful || inner.partial && !bracketed {
				return reading{partial: true}
			}
			value = inner.text
			r.words += inner.words
			r.quotes = r.quotes || inner.quotes && !bracketed
		}
		pairs = append(pairs, "$"+number, value)
	}
	r.text = strings.NewReplacer(pairs...).Replace(c.translation)
	return r
}

// grammarWords occur in English prose, and not in a value such as a time, a quantity or a list of names.
var grammarWords = strings.Fields("an and are as at because but by did does for from has in is it its no not of on or the to was which with")

// isProse reports whether a text has a word of grammar, or two plain words in a row, outside quotes.
// A command is not prose.
func isProse(text string) bool {
	if !strings.Contains(text, " ") || strings.HasPrefix(text, "futago ") && !strings.Contains(text, ", ") {
		return false
	}
	for i, passage := range strings.Split(text, `"`) {
		if i%2 == 1 {
			continue
		}
		afterPlain := false
		for word := range strings.FieldsSeq(passage) {
			bare := strings.Trim(word, "(),.")
			plain := len(bare) > 1 && strings.Trim(bare, "abcdefghijklmnopqrstuvwxyz") == ""
			if plain && (afterPlain || slices.Contains(grammarWords, bare)) {
				return true
			}
			afterPlain = plain && strings.HasSuffix(word, bare)
		}
	}
	return false
}
