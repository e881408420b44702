package manager_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

func TestManager_StopWideRun(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	var r futago.Repository
	for i := range 450 {
		r.Nodes = append(r.Nodes, futago.Node{ID: futago.FacilityID(fmt.Sprint("n", i))})
	}
	s.must(s.client(s.leader(futago.MemberA), func(c *client.Client) error {
		var o httpapi.OrderedRuns
		s.must(c.Do(t.Context(), http.MethodPut, "/api/v1/repository", newKey(), r, nil))
		s.must(c.Do(t.Context(), http.MethodPost, client.RunsPath, newKey(), httpapi.NewRuns{Nodes: []futago.FacilityID{futago.ScopeAll}, Command: "true"}, &o))
		s.must(c.Do(t.Context(), http.MethodPost, client.RunsPath+"/"+o.Batch+"/stop", newKey(), struct{}{}, nil))
		page, err := c.Runs(t.Context(), futago.RunQuery{State: futago.RunStateStopped, Limit: futago.MaxPage})
		entries := map[uint64]int{}
		for _, run := range page.Runs {
			entries[run.Stop.ID/futago.RunsPerEntry]++
		}
		if len(page.Runs) != len(r.Nodes) || len(entries) != 3 {
			t.Errorf("stopped runs by entry: %v", entries)
		}
		return err
	}))
}
