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
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestChooseLanguage(t *testing.T) {
	for _, c := range [][3]string{{"", "", ""}, {"ja-JP,en;q=0.5", "", "ja"}, {"de,en;q=0.9,ja;q=0.8", "", "en"}, {"ja", "en", "en"}, {"en", "ja", "ja"}, {";;", "", ""}} {
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", http.NoBody)
		r.Header.Set("Accept-Language", c[0])
		if c[1] != "" {
			r.Header.Set("Cookie", languageCookie+"="+c[1])
		}
		chooseLanguage(w, r)
		if w.Header().Get(languageHeader) != c[2] {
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
	for line := range strings.Lines(japaneseText()) {
		if english, _, found := strings.Cut(line, "\t"); !found || english[0] != '^' && strings.ContainsAny(english, "<{") && !strings.Contains(all.String(), english) {
			t.Errorf("no template contains %q", english)
		}
	}
}

func TestTemplatesHaveNoUntranslatedText(t *testing.T) {
	// Names and terms that Japanese operators use as they are.
	kept := regexp.MustCompile(`Futago|English|JavaScript|Linux|Raft|SQLite|[Ss]yslog|ProcID|MsgID|inform|generic|specific|ActiveConn|InActConn|OutBPS|begin\*|nodes/web1|&quot;`)
	code, tags := regexp.MustCompile(`\{\{.*?\}\}|<code>.*?</code>`), regexp.MustCompile(`<[^>]*>`)
	attributes, english := regexp.MustCompile(`(?:label|placeholder|title)="([^"]*)"`), regexp.MustCompile(`[A-Za-z ]*[a-z]{2}[A-Za-z ]*`)
	for _, name := range slices.Concat(templateNames()) {
		html := code.ReplaceAllString(japanese().source(source(name)), "|")
		texts := []string{tags.ReplaceAllString(html, "|")}
		for _, match := range attributes.FindAllStringSubmatch(html, -1) {
			texts = append(texts, match[1])
		}
		if left := english.FindAllString(kept.ReplaceAllString(strings.Join(texts, "|"), ""), -1); left != nil {
			t.Errorf("%s.html: ja.tsv lacks %q", name, left)
		}
	}
}

func TestTranslatedMessages(t *testing.T) {
	for english, want := range map[string]string{
		"running, held": "実行中、保留", "skipped, abnormal -1": "スキップ、異常 -1", "running on a": "a で稼働中",
		"flapping, acknowledged by all": "フラッピング、all が確認済み", "not in the list": "not in the list",
		"flapping, not delivered on bad: the receiver replied 400: held, running": "フラッピング、bad へ未達: 受信側の応答は 400 でした: held, running",
	} {
		if got := japanese().state(english); got != want {
			t.Errorf("%s: got %s, want %s", english, got, want)
		}
	}
	w := httptest.NewRecorder()
	w.Header().Set(languageHeader, "ja")
	job := futago.Job{Run: &futago.JobCommand{Command: "stop"}, When: &futago.JobCondition{Job: "end"}, Repeat: &futago.JobRepeat{Times: 3, Interval: futago.Duration(time.Hour)}}
	if d := formatterOf(w).define(&job, 0)[0]; d.What != "stop" || d.When != "end の後" || !slices.Equal(d.Notes, []string{"1h ごとに 3 回"}) {
		t.Errorf("got %+v", d)
	}
	for _, n := range nav {
		if japanese().message(n.Name) == n.Name || n.Section != "" && japanese().message(n.Section) == n.Section {
			t.Errorf("ja.tsv lacks %q or %q", n.Name, n.Section)
		}
	}
}
