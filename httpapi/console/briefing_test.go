package console

import (
	"fmt"
	"slices"
	"testing"

	"github.com/futago/futago/internal/site/timeline"
)

func TestBriefingPutsTheCauseBeforeTheNoise(t *testing.T) {
	noise := slices.Repeat([]timeline.Entry{{Kind: timeline.Log, Text: "noise"}, {Kind: timeline.Job, State: "succeeded", Text: "job"}}, 1000)
	var rows []*timelineRow
	for _, e := range append(noise,
		timeline.Entry{Kind: timeline.Log, Text: "rare"}, timeline.Entry{Kind: timeline.Alert, Text: "over"},
		timeline.Entry{Kind: timeline.Change, Text: "edit"}, timeline.Entry{Kind: timeline.Alert, Text: "open", Open: true},
	) {
		rows = append(rows, &timelineRow{Entry: e})
	}
	got := ""
	for _, row := range importantFirst(folded(rows), true) {
		got += fmt.Sprint(row.Text, "+", row.Repeats, " ")
	}
	if got != "open+0 edit+0 noise+999 job+999 rare+0 over+0 " {
		t.Error(got)
	}
}
