package alertcmd

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
)

func TestBriefStateNamesEveryChannel(t *testing.T) {
	a := alert.Alert{Priority: alert.Critical, Outcomes: []alert.Outcome{
		{Channel: "chat", State: alert.StateNotified},
		{Channel: "team", State: alert.StatePartial, Error: strings.Repeat("x", 200)},
		{Channel: "pager", State: alert.StateFailing, Error: "403"},
	}}
	if got := briefState(a); got != "notified on chat, partly notified on team: "+strings.Repeat("x", 24)+"…, failing on pager: 403" {
		t.Error(got)
	}
}
