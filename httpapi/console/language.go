package console

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"html/template"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/fact"
	ja "github.com/futago/futago/internal/fact/japanese"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// japaneseText has lines of an English text, a tab, and its translation. A text with a tag
// or an action is replaced wherever it occurs in a template's source; any other only if it
// is a whole element, branch or label. A text that starts with ^ is a regular expression for
// functions t and state, which translate what the program wrote. Users' data is never translated.
// The first translation of a text applies.
func japaneseText() string {
	pages, _ := japaneseCatalogue()
	return pages
}

// japaneseCatalogue returns the two sections of ja.tsv: the texts of pages, and those of scripts.
func japaneseCatalogue() (pages, scripts string) {
	pages, scripts, _ = strings.Cut(string(concatenate(templateFiles, "templates", "ja.tsv")), "# scripts\n")
	return pages, scripts
}

// japaneseScript gives function t of console.js its texts, in which {} stands for a value.
func japaneseScript() []byte {
	_, scripts := japaneseCatalogue()
	texts := map[string]string{}
	for line := range strings.Lines(scripts) {
		english, translation, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		texts[english] = translation
	}
	script := bytes.NewBufferString("window.translations = ")
	encoder := json.NewEncoder(script)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(texts) // of strings, into memory
	return script.Bytes()
}

const (
	languageCookie = "futago-language"
	languageHeader = "Content-Language"
)

// chooseLanguage records the reader's language in the response, where [console.write] finds it.
func chooseLanguage(w http.ResponseWriter, r *http.Request) {
	if chosen := languageOf(r); chosen != "" {
		w.Header().Set(languageHeader, chosen)
	}
}

func languageOf(r *http.Request) string {
	wanted := r.Header.Get("Accept-Language")
	if c, err := r.Cookie(languageCookie); err == nil {
		wanted = c.Value
	}
	return ja.Choose(wanted)
}

type translator struct {
	words    map[string]string
	patterns []textPattern
	passages *strings.Replacer
	texts    *regexp.Regexp
	pages    templateCache
}

type textPattern struct {
	english     *regexp.Regexp
	translation string
}

var japanese = sync.OnceValue(func() *translator {
	tr := &translator{words: map[string]string{}, texts: regexp.MustCompile(`(>|\}\}|(?:label|placeholder|title)=")([^<>{}"]+)(<|\{\{|"|$)`)}
	var passages []string
	for line := range strings.Lines(japaneseText()) {
		english, translation, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		switch {
		case strings.HasPrefix(english, "^"):
			tr.patterns = append(tr.patterns, textPattern{regexp.MustCompile(english + "$"), translation})
		case strings.ContainsAny(english, "<{"):
			passages = append(passages, english, translation)
		default:
			if _, known := tr.words[english]; !known {
				tr.words[english] = translation
			}
		}
	}
	tr.passages = strings.NewReplacer(passages...)
	return tr
})

func (tr *translator) word(text string) string {
	english := strings.TrimSpace(text)
	if translation, found := tr.words[english]; found {
		return strings.Replace(text, english, translation, 1)
	}
	return text
}

// message translates a text that may contain values.
func (tr *translator) message(text string) string {
	if translation, found := tr.words[text]; found {
		return translation
	}
	for _, p := range tr.patterns {
		if p.english.MatchString(text) {
			return p.english.ReplaceAllString(text, p.translation)
		}
	}
	return ja.Sentence(text)
}

// say translates the fact beside a text, or else the text, which must be Futago's own.
func (tr *translator) say(text string, f *futago.Fact) string {
	if f == nil {
		return tr.message(text)
	}
	return ja.Beside(text, f)
}

// actor translates a description such as "local operator", but not a user's name.
func (tr *translator) actor(name string) string {
	if !strings.Contains(name, " ") {
		return name
	}
	return ja.Sentence(name)
}

// state translates a list such as "running, held". Its argument is of any string type.
// A statement with a cause ends the list, because the cause may quote text that has commas.
func (tr *translator) state(state any) string {
	parts := strings.Split(fmt.Sprint(state), ", ")
	for i, part := range parts {
		statement, _, caused := strings.Cut(part, ": ")
		if caused && strings.Contains(statement, " ") {
			cause := strings.TrimPrefix(strings.Join(parts[i:], ", "), statement+": ")
			parts = append(parts[:i], tr.message(statement)+": "+ja.Sentence(cause))
			break
		}
		parts[i] = tr.message(part)
	}
	return strings.Join(parts, "、")
}

// duration translates the units in a text such as "1 min 42 s".
func (tr *translator) duration(text string) string {
	words := strings.Split(text, " ")
	for i, word := range words {
		words[i] = cmp.Or(tr.words["unit of time "+word], word)
	}
	return strings.Join(words, " ")
}

// formatter is fmt.Sprintf in the reader's language.
type formatter func(format string, args ...any) string

func formatterOf(w http.ResponseWriter) formatter { return formatterIn(w.Header().Get(languageHeader)) }

func formatterIn(language string) formatter {
	translate := language == "ja"
	return func(format string, args ...any) string {
		if translate {
			format = japanese().word(format)
		}
		if args == nil {
			return format
		}
		return fmt.Sprintf(format, args...)
	}
}

func (tr *translator) source(text string) string {
	return tr.texts.ReplaceAllStringFunc(tr.passages.Replace(text), func(match string) string {
		parts := tr.texts.FindStringSubmatch(match)
		return parts[1] + tr.word(parts[2]) + parts[3]
	})
}

// templates returns the translation of a set of templates.
func (tr *translator) templates(english *template.Template) *template.Template {
	read := func(file string) string { return tr.source(source(file)) }
	return tr.pages.get(strings.TrimPrefix(english.Name(), pagePrefix), read, template.FuncMap{
		"t": func(text string) string { return markTimes(tr.message(text)) }, "state": tr.state, "duration": tr.duration, "actor": tr.actor,
		"say":  func(text string, f *futago.Fact) string { return markTimes(tr.say(text, f)) },
		"text": marking(ja.Language, (*fact.Language).Text), "statement": marking(ja.Language, (*fact.Language).Statement),
		"problem": problemIn(ja.Language), "background": backgroundIn(ja.Language),
		"measured": func(parts ...futago.Duration) string { return tr.duration(measured(parts...)) },
		"offset":   func(d futago.Duration) string { return tr.duration(offset(d)) },
		"took":     func(from, to time.Time) string { return tr.duration(took(from, to)) },
		"quantity": func(metric string, v float64) string { return tr.duration(quantity(metric, v)) },
		"limit":    func(metric string, v float64) string { return tr.duration(limitText(metric, v)) },
		"reading":  func(v monitoring.Value) string { return tr.duration(reading(v)) },
	})
}
