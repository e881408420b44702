package coordinator

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestBeingPlaced(t *testing.T) {
	now := time.Now()
	for name, c := range map[string]struct {
		state futago.GroupState
		want  bool
	}{
		"new":               {futago.GroupState{Wanted: true, Since: now}, true},
		"no host takes it":  {futago.GroupState{Wanted: true, Since: now.Add(-time.Minute)}, false},
		"it has run before": {futago.GroupState{Wanted: true, Since: now, Event: futago.GroupFailover}, false},
	} {
		if beingPlaced(&futago.GroupStatus{State: c.state}, now) != c.want {
			t.Errorf("%s: want %t", name, c.want)
		}
	}
}
