package console

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
)

func TestSilenceShowsWhichProblemsItCovers(t *testing.T) {
	for _, c := range []struct {
		concern           alert.Concern
		priority          alert.Priority
		english, japanese string
	}{
		{"", alert.Warning, "failure and thresholds", "障害としきい値"},
		{alert.Threshold, alert.Warning, "thresholds only", "しきい値のみ"},
		{alert.Failure, alert.Critical, "failure only", "障害のみ"},
		{alert.Failure, alert.Warning, "unless critical", "危険を除く"},
	} {
		a := alert.Alert{Source: alert.FromMonitor, Name: "web", Concern: c.concern, Priority: c.priority}
		silence := alert.Silence{Subject: &a.Subject, Priorities: a.SilencedPriorities()}
		row, templates := silenceRowOf(&silence, time.Time{}), templatesOf("silences")
		var english, translated strings.Builder
		err := japanese().templates(templates).ExecuteTemplate(&translated, "silence-covers", row)
		if err != nil || !strings.Contains(translated.String(), c.japanese) {
			t.Errorf("got %q, %v, want %s", &translated, err, c.japanese)
		}
		err = templates.ExecuteTemplate(&english, "silence-covers", row)
		if err != nil || !strings.Contains(english.String(), c.english) {
			t.Errorf("got %q, %v, want %s", &english, err, c.english)
		}
	}
}
