package console

import (
	_ "embed"
	"html/template"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"

	"golang.org/x/text/language"
)

// japaneseText has lines of an English text, a tab, and its translation. A text with a tag
// or an action is replaced wherever it occurs in a template's source; any other only if it
// is a whole element, branch or label. Data is never translated, except through function t.
//
//go:embed templates/ja.tsv
var japaneseText string

const (
	languageCookie = "futago-language"
	languageHeader = "Content-Language"
)

// chooseLanguage records the reader's language in the response, where [console.write] finds it.
func chooseLanguage(w http.ResponseWriter, r *http.Request) {
	wanted := r.Header.Get("Accept-Language")
	if c, err := r.Cookie(languageCookie); err == nil {
		wanted = c.Value
	}
	tags, _, _ := language.ParseAcceptLanguage(wanted[:min(len(wanted), 200)]) // else English
	for _, tag := range tags {
		if base, _ := tag.Base(); base.String() == "ja" || base.String() == "en" {
			w.Header().Set(languageHeader, base.String())
			return
		}
	}
}

type translator struct {
	words    map[string]string
	passages *strings.Replacer
	texts    *regexp.Regexp
	sets     sync.Map // parsed templates, by their files
}

var japanese = sync.OnceValue(func() *translator {
	tr := &translator{words: map[string]string{}, texts: regexp.MustCompile(`(>|\}\}|(?:label|placeholder|title)=")([^<>{}"]+)(<|\{\{|"|$)`)}
	var passages []string
	for line := range strings.Lines(japaneseText) {
		english, translation, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		if strings.ContainsAny(english, "<{") {
			passages = append(passages, english, translation)
		} else {
			tr.words[english] = translation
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

func (tr *translator) source(text string) string {
	return tr.texts.ReplaceAllStringFunc(tr.passages.Replace(text), func(match string) string {
		parts := tr.texts.FindStringSubmatch(match)
		return parts[1] + tr.word(parts[2]) + parts[3]
	})
}

// templates returns the translation of a set of templates.
func (tr *translator) templates(english *template.Template) *template.Template {
	var files []string
	for _, t := range english.Templates() {
		if file, ok := strings.CutSuffix(t.Name(), ".html"); ok {
			files = append(files, file)
		}
	}
	slices.Sort(files)
	key := strings.Join(files, " ")
	cached, _ := tr.sets.Load(key)
	set, found := cached.(*template.Template)
	if !found {
		set = template.New("").Funcs(funcs).Funcs(template.FuncMap{"t": tr.word})
		for _, file := range files {
			template.Must(set.New(file + ".html").Parse(tr.source(source(file))))
		}
		tr.sets.Store(key, set)
	}
	return set
}
