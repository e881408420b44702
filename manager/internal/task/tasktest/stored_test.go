package tasktest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/manager/internal/task/tasktest"
)

// content lists the open alerts of jobs and groups, the sessions and the groups' states.
func content(s *tasktest.Sim) (lines []string) {
	for _, a := range s.Alerts(alert.Query{}) {
		if a.Unit != "" || a.Key == "broken" || a.Key == "sick" {
			lines = append(lines, fmt.Sprint("alert ", a.ID, a.Title(), a.Priority, a.Since, len(a.Notified)))
		}
	}
	page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{})
	s.Must(err)
	for _, h := range page.Sessions {
		lines = append(lines, fmt.Sprint("session ", h.ID, h.Unit, h.Day, h.Whole.State, h.Whole.Status))
	}
	groups, err := s.Replica().Store.GroupStates(s.Context())
	s.Must(err)
	for _, g := range groups {
		lines = append(lines, fmt.Sprint("group ", g.Group, g.Wanted, g.Host, g.Grant))
	}
	return lines
}

func TestSimStoredClusterUpgradesWhole(t *testing.T) {
	tasktest.RunStored(t, func(s *tasktest.Sim) {
		before := content(s)
		ops := s.Channel("ops")
		if v := s.Replica().Machine.Version(private.Key{}); v != clusterversion.V3 || len(before) < 8+4+2 {
			s.Fatalf("the cluster is at version %d, and has %q", v, before)
		}
		time.Sleep(6 * time.Second)
		s.RaiseVersion()
		s.Transfer()
		time.Sleep(10 * time.Second)
		s.Must(s.Replica().Store.Check(s.Context()))
		if after := content(s); !slices.Equal(after, before) {
			s.Errorf("before the upgrade: %q\nafter it: %q", before, after)
		}
		for _, m := range ops.Accepted() {
			if n := m.Alerts[0]; n.Unit != "" || (n.Priority.Closes() && strings.HasPrefix(n.Name, "group-")) {
				s.Errorf("the upgrade has sent %+v", m)
			}
		}
	})
}
