package coordinator

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

func TestExitedCommandRaisesGroupDown(t *testing.T) {
	for name, c := range map[string]struct {
		verdicts []string
		problem  string
		open     bool
	}{
		"never passed":            {[]string{"failed", "failed"}, "", true},
		"the server has died":     {[]string{"passed", "failing", "exited", "exited"}, "", true},
		"only failing":            {[]string{"failing", "failing", "failing"}, "", false},
		"one reading":             {[]string{"passed", "exited"}, "", false},
		"the group reacts":        {[]string{"exited", "exited"}, "its script exited", false},
		"restarted, and unproven": {[]string{"exited", "exited", "failing", "failing"}, "", true},
		"repaired":                {[]string{"exited", "exited", "passed", "passed"}, "", false},
	} {
		w, now := newWatch(task.NewAlerts(nil)), time.Now()
		for _, verdict := range c.verdicts {
			now = now.Add(statusInterval)
			smb := futago.ResourceOnHost{Name: "smb", Phase: futago.GroupRunning, Verdict: verdict, Problem: c.problem}
			on := futago.GroupOnHost{Phase: futago.GroupRunning, Resources: []futago.ResourceOnHost{smb}}
			w.update([]futago.GroupStatus{{
				Name: "g", State: futago.GroupState{Host: "a", Wanted: true},
				On: []futago.GroupOnHostStatus{{Host: "a", HeardAt: now, GroupOnHost: on}},
			}}, now)
		}
		if open := w.alerts.IsOpen(alert.System(groupDown, "g", alert.Critical, nil).Subject); open != c.open {
			t.Errorf("%s: open is %t", name, open)
		}
	}
}
