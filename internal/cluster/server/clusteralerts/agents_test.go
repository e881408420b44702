package clusteralerts

import (
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

func TestConflictAlertFollowsItsCause(t *testing.T) {
	w := watch{alerts: task.NewAlerts(nil)}
	for _, cause := range []string{"a clone", "a clone", "two agents", "two agents"} {
		w.Conflicts = func() (map[futago.FacilityID]string, bool) { return map[futago.FacilityID]string{"n1": cause}, true }
		w.agentConflicts()
	}
	if len(w.alerts.Pending()) != 2 || w.alerts.Pending()[1].Kind != alert.Refresh || w.alerts.Pending()[1].Message != "two agents" {
		t.Errorf("got %+v", w.alerts.Pending())
	}
}
