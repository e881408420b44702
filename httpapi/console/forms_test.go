package console

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/site/kinds/forms"
)

func TestEveryFormIsListedAndTranslated(t *testing.T) {
	var texts []string
	for _, k := range forms.Kinds() {
		i := slices.IndexFunc(settings, func(s setting) bool { return kindOf(s.Plural) == k })
		if i < 0 {
			t.Fatalf("settings lacks %s", k.Describe().Plural)
		}
		texts = append(texts, settings[i].Group, settings[i].Title, settings[i].About)
	}
	for _, f := range flows {
		texts = append(texts, f.Title, f.about)
	}
	for _, text := range texts {
		if japanese().message(text) == text {
			t.Errorf("ja.tsv lacks %q", text)
		}
	}
}

func TestFormScriptsAreTranslated(t *testing.T) {
	var texts []string
	scripts := concatenate(staticFiles, "static", "form*.js", "config.js", "add*.js", "callurl.js", "menu.js", "situation.js", "terms.js", "unsaved.js", "monitoring.js", "jobs.js", "enrolment.js", "profile.js", "tokens.js", "noderemoval.js", "uses.js", "changes.js", "calendar.js", "work.js")
	for _, match := range regexp.MustCompile(`\b(?:(?:t|refuse|hint)\(|fieldError\(\s*\S+\s)\s*"([^"]+)"`).FindAllSubmatch(scripts, -1) {
		texts = append(texts, string(match[1]))
	}
	if len(texts) == 0 {
		t.Fatal("found no texts")
	}
	for _, shipped := range templates.All(nil) {
		texts = append(texts, shipped.Description)
		for _, p := range shipped.Parameters {
			texts = append(texts, p.Description)
		}
	}
	translations := string(japaneseScript())
	for _, text := range texts {
		if text != "" && !strings.Contains(translations, `"`+text+`":`) {
			t.Errorf("ja.tsv lacks %q", text)
		}
	}
}
