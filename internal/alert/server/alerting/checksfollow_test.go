package alerting

import (
	"reflect"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

func TestFollowingEqualsFullLoad(t *testing.T) {
	s, view := replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)), watchChecks()
	edits := replicatest.NewEdits(s, 0)
	for step := range 200 {
		did := edits.Step()
		followed, err := view.Get(t.Context(), s.Replica())
		s.Must(err)
		whole, err := watchChecks().Get(t.Context(), s.Replica())
		s.Must(err)
		nodes := s.Replica().Machine.Index()
		for _, id := range nodes.Nodes(futago.ScopeAll) {
			if got, want := followed.Of(nodes, id), whole.Of(nodes, id); !reflect.DeepEqual(got, want) {
				t.Fatalf("step %d, after %s: node %s has %v, want %v", step, did, id, got, want)
			}
		}
	}
}
