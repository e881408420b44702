package console

import (
	"html/template"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestChooseLanguage(t *testing.T) {
	for _, c := range [][3]string{{"", "", ""}, {"ja-JP,en;q=0.5", "", "ja"}, {"de,en;q=0.9,ja;q=0.8", "", "en"}, {"ja", "en", "en"}, {"en", "ja", "ja"}, {";;", "", ""}} {
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", http.NoBody)
		if r.Header.Set("Accept-Language", c[0]); c[1] != "" {
			r.Header.Set("Cookie", languageCookie+"="+c[1])
		}
		if chooseLanguage(w, r); w.Header().Get(languageHeader) != c[2] {
			t.Errorf("%q: got %v", c, w.Header())
		}
	}
}

// A translation must parse, and leave alone what scripts, styles and forms depend on.
func TestTranslatedTemplates(t *testing.T) {
	files, err := fs.Glob(templateFiles, "templates/*.html")
	if err != nil {
		t.Fatal(err)
	}
	attributes := regexp.MustCompile(`\s(?:class|id|name|value|href|action|method|type|data-renew|data-from)="[^"]*"`)
	sorted := func(text string) []string { return slices.Sorted(slices.Values(attributes.FindAllString(text, -1))) }
	var all strings.Builder
	for _, file := range files {
		english := source(strings.TrimSuffix(strings.TrimPrefix(file, "templates/"), ".html"))
		all.WriteString(english)
		translated := japanese().source(english)
		if _, err := template.New("").Funcs(funcs).Parse(translated); err != nil || !slices.Equal(sorted(english), sorted(translated)) {
			t.Errorf("%s does not parse, or its attributes changed: %v", file, err)
		}
	}
	for line := range strings.Lines(japaneseText) {
		if english, _, found := strings.Cut(line, "\t"); !found || strings.ContainsAny(english, "<{") && !strings.Contains(all.String(), english) {
			t.Errorf("no template contains %q", english)
		}
	}
}
