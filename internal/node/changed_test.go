package node

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestChangesEqualAComparison(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	pick := func(prefix string) futago.FacilityID { return futago.FacilityID(fmt.Sprint(prefix, random.IntN(5))) }
	x := New(nil, nil)
	for step := range 3000 {
		var c futago.RepositoryChange
		switch random.IntN(4) {
		case 0:
			c.Nodes = []futago.Node{{ID: pick("n"), Name: fmt.Sprint(step)}}
		case 1:
			c.Remove = []futago.FacilityID{pick("n"), pick("s")}
		default:
			s := futago.Scope{ID: pick("s"), Nodes: slices.Compact(slices.Sorted(slices.Values(idList{pick("n"), pick("n")})))}
			if parent := pick("s"); parent < s.ID {
				s.Parent = parent
			}
			c.Scopes = []futago.Scope{s}
		}
		old := x
		x = old.Updated(c, 0, time.Time{})
		whole, affected := Of(x.Repository()), x.ChangesSince(old).Affected
		for i := range 5 {
			scope, id := futago.FacilityID(fmt.Sprint("s", i)), futago.FacilityID(fmt.Sprint("n", i))
			if !slices.Equal(x.Nodes(scope), whole.Nodes(scope)) {
				t.Fatalf("step %d, %+v: %s has %v, want %v", step, c, scope, x.Nodes(scope), whole.Nodes(scope))
			}
			differs := old.node(id) != x.node(id) || !slices.Equal(old.ScopesOf(id), x.ScopesOf(id))
			if differs && !slices.Contains(affected, id) {
				t.Fatalf("step %d, %+v: %s is not among %v", step, c, id, affected)
			}
		}
	}
}
