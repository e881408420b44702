package notify

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

func TestJapaneseMessageIsJapaneseThroughout(t *testing.T) {
	full := alertfact.DiskFull.New("used_percent", "/data", "94%", alertfact.Above.New("90%"), nil)
	for _, c := range []struct {
		source  alert.Source
		message string
		f       *futago.Fact
		want    string
	}{
		{alert.FromMonitor, fact.Text(full), full, "ディスク /data の使用率が 94% です（しきい値 90% 超過）"},
		{alert.FromMonitor, "3 of 5 workers failed", fact.Output("3 of 5 workers failed"), "3 of 5 workers failed"},
		{alert.FromRule, "try again", nil, "try again"},
		{alert.FromSystem, "try again", nil, "もう一度お試しください"},
	} {
		notice := alert.Notice{Source: c.source, Name: "n", Priority: alert.Warning, Message: c.message, Fact: c.f}
		l := must((&Channel{Language: "ja"}).compose(alert.Message{Alerts: []alert.Notice{notice}}))
		if !strings.Contains(l.Text, "\n"+c.want+"\n") || l.Alerts[0].Message != c.message {
			t.Errorf("got %q and the data %q, want %q and %q", l.Text, l.Alerts[0].Message, c.want, c.message)
		}
	}
}
