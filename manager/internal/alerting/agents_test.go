package alerting

import (
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

func TestConflictAlertFollowsItsCause(t *testing.T) {
	w := watch{open: map[alert.Subject]alert.Priority{}}
	for _, cause := range []string{"a clone", "a clone", "two agents", "two agents"} {
		w.Conflicts = func() (map[futago.FacilityID]string, bool) { return map[futago.FacilityID]string{"n1": cause}, true }
		w.agentConflicts()
	}
	if len(w.signals) != 2 || !w.signals[1].Refresh || w.signals[1].Message != "two agents" {
		t.Errorf("got %+v", w.signals)
	}
}
