package console

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

func TestAlertListTranslatesOnlyOwnText(t *testing.T) {
	const plugin = "CRITICAL: 3 of 5 workers failed"
	full := alertfact.DiskFull.New("used_percent", "/data", "94%", alertfact.Above.New("90%"), nil)
	for _, c := range []struct {
		message string
		f       *futago.Fact
		want    string
	}{
		{plugin, fact.Output(plugin), plugin},
		{plugin, nil, plugin}, // as an earlier version stored it
		{fact.Text(full), full, "ディスク /data の使用率が 94% です"},
		{"try again", fact.Sentence("try again"), "<bdi>もう一度お試しください</bdi>"},
		{fact.Text(alertfact.AgentUnseen.New(nil)), alertfact.AgentUnseen.New(nil), "<bdi>エージェントが接続していません</bdi>"},
	} {
		a := alert.Alert{Source: alert.FromMonitor, Name: "workers", Priority: alert.Critical, Message: c.message, Fact: c.f}
		var page strings.Builder
		if err := japanese().templates(templatesOf("alerts")).ExecuteTemplate(&page, "alert-cells", map[string]any{"Row": alertRowOf(&a, false)}); err != nil {
			t.Fatal(err)
		}
		if _, cell, _ := strings.Cut(page.String(), `<td class="clip"`); !strings.Contains(cell[strings.Index(cell, ">"):], c.want) {
			t.Errorf("got %s, want %s", cell, c.want)
		}
	}
}

func TestGroupHistoryTranslatesOnlyOwnText(t *testing.T) {
	const output = "manager b is the standby"
	said := groupfact.OfScript("the command exited with status 1: " + output + "; check what the command tests")
	step := groupfact.Moves.New("a", groupfact.MonitorFailed.New("chk", nil, said))
	report, english := groupfact.Report.New("g1", step), fact.Text(step)
	for want, f := range map[string]*futago.Fact{
		"a へ移動します。理由: 監視 chk が失敗しました: コマンドがステータス 1 で終了しました: " + output + "。コマンドが検査する対象を確認してください": report,
		english: nil, // as an earlier version stored it
	} {
		e := futago.Event{Trap: futago.Trap{Message: fact.Text(report), Own: &futago.InternalField{Topic: futago.GroupTopic, Fact: f}}}
		if got := japanese().say(english, stepFact(&e, english)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestTranslatePart(t *testing.T) {
	for body, want := range map[string]string{
		`[{"text":"try again"},{"text":"try again","fact":{"code":"output","args":{"text":"try again"}}}]`: `["もう一度お試しください","try again"]`,
		`[{"text":"try again","fact":{"code":"of-a-later-release"}}]`:                                      `["try again"]`,
		`{"text":"try again"}`:                                        "",
		"[" + strings.Repeat("{},", maxTranslateTexts) + "{}]":        "",
		`[{"text":"` + strings.Repeat("x", maxTranslateBytes) + `"}]`: "",
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/part/translate", strings.NewReader(body))
		err := new(console).translatePart(w, r, Caller{})
		if got := strings.TrimSpace(w.Body.String()); got != want || (futago.CodeOf(err) == futago.CodeInvalid) != (want == "") {
			t.Errorf("%.80s: got %s and %v, want %s", body, got, err, want)
		}
	}
}
