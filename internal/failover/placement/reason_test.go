package placement

import (
	"testing"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

func TestNeed_FormerHostCannotStop(t *testing.T) {
	for _, blocked := range []bool{false, true} {
		g := futago.GroupStatus{
			State: futago.GroupState{Wanted: true, Host: "b", Grant: 2},
			On: []futago.GroupOnHostStatus{
				{Host: "a", Grant: 1, Phase: futago.GroupStopping, Blocked: blocked, StopFailed: "db: failed"},
				{Host: "b", Grant: 2, Phase: futago.GroupRunning},
			},
		}
		got := need(&g)
		if fact.Is(got, groupfact.Stray) != blocked {
			t.Errorf("blocked = %t: the group needs %q", blocked, fact.Text(got))
		}
	}
}
