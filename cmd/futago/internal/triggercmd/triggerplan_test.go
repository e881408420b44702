package triggercmd

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestPlanFoldsOnlyEqualStarts(t *testing.T) {
	var starts []futago.PlannedStart
	for minute := range 20 {
		starts = append(starts, futago.PlannedStart{At: time.Unix(int64(60*minute), 0), Trigger: "poll"})
	}
	starts[5].Trigger, starts[9].Problem = "backup", "cancelled"
	rows := planRows(starts, true)
	if len(rows) != 3 || rows[0].more != 17 || !rows[0].last.Equal(starts[19].At) || rows[1].Trigger != "backup" || rows[2].Problem == "" {
		t.Errorf("got %d rows, the first is %+v", len(rows), rows[0])
	}
	if n := len(planRows(starts, false)); n != len(starts) {
		t.Errorf("a pipe gets %d rows", n)
	}
}
