package clustercmd

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/drill"
	"github.com/futago/futago/internal/text/aligned"
)

func TestFailedDrillNamesItsCause(t *testing.T) {
	const second = futago.Duration(time.Second)
	for _, c := range []struct {
		fault      func(*drill.Report)
		row, cause string
	}{
		{func(r *drill.Report) { r.Unavailable = []string{"writes"} }, `writes +still down after 1s +2s +FAIL`, "no service after the switch: writes"},
		{func(r *drill.Report) { r.Switch.To = "a" }, `writes +1s +2s +PASS`, "the standby did not take over"},
		{func(r *drill.Report) { r.Redundant = 0 }, `FULL again +not yet +FAIL`, "not fully recovered"},
		{func(r *drill.Report) { r.Waiting = 3 }, `3 now +0 now +FAIL`, "not fully recovered"},
		{func(r *drill.Report) { r.BackMeasures, r.BackPromise = r.Measures, second/2 }, `writes +1s +500ms +FAIL`, "exceeded its target"},
	} {
		r := drill.Report{Redundant: second, Measures: []drill.Measure{{What: "writes", Pause: second}}}
		r.Drill.Leader, r.Drill.Promise, r.Switch.To = "a", 2*second, "b"
		c.fault(&r)
		var out strings.Builder
		showDrill(aligned.NewWriter(&out), r, false, false)
		if !regexp.MustCompile(c.row).MatchString(out.String()) || !strings.HasSuffix(out.String(), "\nFAIL\n") {
			t.Errorf("want %q and a final FAIL:\n%s", c.row, &out)
		}
		if err := drillFailure(r); !strings.Contains(err.Error(), c.cause) {
			t.Errorf("%v, want %q", err, c.cause)
		}
	}
}
