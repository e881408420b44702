package fact

import (
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/futago/futago/internal/futago"
)

// Language is how facts are rendered.
type Language struct {
	// Texts selects a kind's statement and advice.
	Texts func(*Kind) (statement, advice string)
	// Brief selects a kind's brief statement.
	Brief func(*Kind) string
	// Sentence translates the text of a [Sentence].
	Sentence func(string) string
	// Member names a member of the cluster.
	Member func(futago.MemberID) string
	// See points to a [Kind.See]. If it is nil, that is left out.
	See func(command string) string
	// Comma joins the items of a list, and Semicolon statements.
	Comma, Semicolon string

	zone *time.Location // see [Language.In]
}

// English is the language of every text field.
var English = &Language{
	Texts:    func(k *Kind) (string, string) { return k.English, k.Advice },
	Brief:    func(k *Kind) string { return k.Brief },
	Sentence: func(text string) string { return text },
	Member: func(m futago.MemberID) string {
		if m == futago.MemberW {
			return "the third member w"
		}
		return "manager " + string(m)
	},
	See:       func(command string) string { return "see " + command },
	Comma:     ", ",
	Semicolon: "; ",
}

// Text renders a fact in English, with its advice. It returns "" for nil.
func Text(f *futago.Fact) string { return English.Text(f) }

// Statement renders a fact in English, without its advice.
func Statement(f *futago.Fact) string { return English.Statement(f) }

// Advice renders only a fact's advice, in English.
func Advice(f *futago.Fact) string { return English.Advice(f) }

// OnPage returns the language without its pointers to commands.
func (l Language) OnPage() *Language {
	l.See = nil
	return &l
}

// Advice renders only a fact's advice.
func (l *Language) Advice(f *futago.Fact) string {
	_, advice := l.render(f)
	return advice
}

// Known reports whether this program can render all of a fact. A later release may send other codes.
func Known(f *futago.Fact) bool {
	if f == nil || kinds[f.Code] == nil {
		return false
	}
	known := f.Cause == nil || Known(f.Cause)
	for _, parts := range f.Parts {
		for _, part := range parts {
			known = known && Known(part)
		}
	}
	return known
}

// Text renders a fact with its advice.
func (l *Language) Text(f *futago.Fact) string {
	statement, advice := l.render(f)
	switch {
	case advice == "":
		return statement
	case strings.Contains(kinds[f.Code].English, ": "): // the colon is taken
		return statement + l.Semicolon + advice
	default:
		return statement + ": " + advice
	}
}

// Statement renders a fact without its advice.
func (l *Language) Statement(f *futago.Fact) string {
	statement, _ := l.render(f)
	return statement
}

// Headline renders the first thing that a fact says, in one line and without advice.
func (l *Language) Headline(f *futago.Fact) string {
	if Is(f, all) {
		return l.Headline(Part(f, "items"))
	}
	text, _, _ := strings.Cut(l.Statement(f), "\n")
	switch {
	case !Known(f) || Is(f, output):
		return text
	case l.Brief(kinds[f.Code]) != "" && f.Args[asWritten] == "":
		e := expansion{Language: l, fact: f}
		return e.expand(l.Brief(kinds[f.Code]))
	}
	text, _, _ = strings.Cut(text, l.Semicolon)
	text, _, _ = strings.Cut(text, English.Semicolon) // a translated sentence keeps it
	return text
}

func (l *Language) render(f *futago.Fact) (statement, advice string) {
	switch {
	case f == nil:
		return "", ""
	case f.Args[asWritten] != "":
		return f.Args[asWritten], ""
	case Is(f, sentence):
		return l.convertTimes(l.Sentence(f.Args["text"])), ""
	case kinds[f.Code] == nil:
		return f.Code, ""
	}
	statement, advice = l.Texts(kinds[f.Code])
	if command := kinds[f.Code].See; command != "" && l.See != nil {
		statement += l.Semicolon + l.See(command)
	}
	e := expansion{Language: l, fact: f}
	return e.expand(statement), e.expand(advice)
}

// expansion fills in the texts of one fact.
type expansion struct {
	*Language
	fact *futago.Fact
	// used names the parts that were rendered. Each appears once, so that the text of a fact from
	// outside cannot grow faster than the fact.
	used []string
}

// expand fills in a text of a [Kind].
func (e *expansion) expand(text string) string {
	var out strings.Builder
	for text != "" {
		before, rest, _ := strings.Cut(text, "[")
		passage, after, bracketed := strings.Cut(rest, "]")
		filled, _ := e.fill(before)
		out.WriteString(filled)
		filled, complete := e.fill(passage)
		if bracketed && !strings.Contains(passage, "{") {
			out.WriteString("[" + passage + "]")
		} else if complete {
			out.WriteString(filled)
		}
		text = after
	}
	return out.String()
}

// fill replaces the placeholders of a text, and reports whether each had a value.
func (e *expansion) fill(text string) (_ string, complete bool) {
	var out strings.Builder
	complete = true
	for text != "" {
		before, rest, found := strings.Cut(text, "{")
		out.WriteString(before)
		if !found {
			break
		}
		placeholder, after, _ := strings.Cut(rest, "}")
		value := e.value(placeholder)
		if e.zone != nil && value != "" && strings.HasPrefix(after, " UTC") { // the text has the zone, and not the argument
			value, after = e.convertTimes(value+" UTC"), strings.TrimPrefix(after, " UTC")
		}
		out.WriteString(value)
		complete = complete && value != ""
		text = withoutGap(value, after)
	}
	return out.String(), complete
}

// withoutGap returns the text after a value. Japanese has a space after a Latin name, but none between its own words.
func withoutGap(value, after string) string {
	rest := strings.TrimPrefix(after, " ")
	last, _ := utf8.DecodeLastRuneInString(value)
	next, _ := utf8.DecodeRuneInString(rest)
	scripts := []*unicode.RangeTable{unicode.Han, unicode.Hiragana, unicode.Katakana}
	if unicode.IsOneOf(scripts, last) && unicode.IsOneOf(scripts, next) {
		return rest
	}
	return after
}

func (e *expansion) value(placeholder string) string {
	if name, member := strings.CutPrefix(placeholder, "@"); member {
		return e.Member(futago.MemberID(e.fact.Args[name]))
	}
	name, statements := strings.CutPrefix(placeholder, ";")
	parts := e.fact.Parts[name]
	if name == causeParam {
		parts = []*futago.Fact{e.fact.Cause}
	}
	if len(parts) == 0 || slices.Contains(e.used, name) {
		return e.arg(e.fact, name)
	}
	e.used = append(e.used, name)
	texts := make([]string, len(parts))
	for i, part := range parts {
		texts[i] = e.Text(part)
	}
	if statements {
		return strings.Join(texts, e.Semicolon)
	}
	return strings.Join(texts, e.Comma)
}
