package monitors_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimJoiningAScopeRestartsNoCheck(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		statuses := func() []monitoring.Status {
			time.Sleep(time.Minute)
			page, err := s.Leader().Monitors.Status(s.Context(), monitoring.Query{Limit: 10})
			s.Must(err)
			return page.Statuses
		}
		store := func(r futago.Repository) { s.Edit(func(e *node.Edit) error { return e.Import(r, false) }) }
		store(futago.Repository{Nodes: []futago.Node{{ID: "n"}}, Scopes: []futago.Scope{{ID: "LAB"}}})
		s.Set(monitoring.Monitors, `{"name":"a","on":"n","every":"24h","promql":{"query":"vector(1)"}}`)
		s.Set(monitoring.Monitors, `{"name":"b","on":"n","promql":{"query":"vector(1)"},"overrides":[{"on":"LAB","disabled":true}]}`)
		before := statuses()
		store(futago.Repository{Scopes: []futago.Scope{{ID: "LAB", Nodes: []futago.FacilityID{"n"}}}})
		if after := statuses(); len(before) != 2 || len(after) != 1 || after[0].At.IsZero() || !after[0].At.Equal(before[0].At) {
			s.Errorf("before %+v, after %+v", before, after)
		}
	})
}
