package manager_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/configdir"
	"github.com/futago/futago/internal/test/tier"
)

// A standby has not applied the leader's latest change yet. What undoes that change is a change there too.
func TestStandbyNeverFindsNothingToChange(t *testing.T) {
	tier.Long(t)
	leader := newAdmin(t)
	s, standby := leader.s, leader.at.Peer()
	undo := map[futago.FacilityID]func(futago.Node) error{
		"put": func(n futago.Node) error { return s.putNode(standby, n) },
		"apply": func(n futago.Node) error {
			return s.client(standby, func(c *client.Client) error {
				file := fmt.Appendf(nil, "nodes: [{id: %s, name: %s}]", n.ID, n.Name)
				plan, err := configdir.PlanFiles(t.Context(), c, map[string][]byte{"repository.yaml": file}, false)
				if err != nil {
					return err
				}
				return plan.Apply(t.Context())
			})
		},
	}
	var wg sync.WaitGroup
	for id, write := range undo {
		wg.Go(func() {
			for round := range 25 {
				wanted, got := futago.Node{ID: id, Platform: futago.PlatformOther, Name: "wanted"}, futago.Node{}
				err := s.putNode(leader.at, futago.Node{ID: id, Platform: futago.PlatformOther, Name: "drifted"})
				if err == nil {
					err = write(wanted)
				}
				if err == nil {
					err = s.client(leader.at, func(c *client.Client) error { return c.Get(t.Context(), "/api/v1/nodes/"+string(id), nil, &got) })
				}
				if err != nil || got.Name != wanted.Name {
					t.Errorf("%s, round %d: the name is %q: %v", id, round, got.Name, err)
					return
				}
			}
		})
	}
	wg.Wait()
}
