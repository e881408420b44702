package tasktest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

// content lists the open alerts of jobs, groups, checks and rules, the sessions and the groups' states.
func content(s *tasktest.Sim) (lines []string) {
	for _, a := range s.Alerts(alert.Query{}) {
		if a.Unit != "" || a.Key == "broken" || a.Key == "sick" || isOfCheckOrRule(a.Subject) || isOfPort(a.Subject) {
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
		lines = append(lines, fmt.Sprint("group ", g.Group, g.Wanted, g.Host, g.Grant, g.Held, g.Mirror))
	}
	return lines
}

func TestSimStoredClusterUpgradesWhole(t *testing.T) {
	t.Run("0.3.0", func(t *testing.T) { upgradeWhole(t, replicatest.StoredV3, clusterversion.V3) })
	t.Run("0.4.0", func(t *testing.T) { upgradeWhole(t, replicatest.StoredV4, clusterversion.V4) })
	t.Run("0.5.0", func(t *testing.T) { upgradeWhole(t, replicatest.StoredV5, clusterversion.V5) })
	t.Run("0.6.0", func(t *testing.T) { upgradeWhole(t, replicatest.StoredV6, clusterversion.V6) })
	t.Run("0.7.0", func(t *testing.T) { upgradeWhole(t, replicatest.StoredV7, clusterversion.V7) })
	t.Run("0.8.0", func(t *testing.T) { upgradeWhole(t, replicatest.StoredV8, clusterversion.V8) })
}

func upgradeWhole(t *testing.T, stored replicatest.Stored, version clusterversion.Version) {
	tasktest.RunStoredFrom(t, stored, func(s *tasktest.Sim) {
		s.OnCheck(answerAsStored)
		before := content(s)
		ops := s.Channel("ops")
		if v := s.Replica().Machine.Version(); v != clusterversion.Floor || len(before) < 8+4+2 {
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
		if version >= clusterversion.V4 {
			wantRoutineWork(s, version)
		}
		if version >= clusterversion.V5 {
			wantOwnValues(s)
			wantCallURL(s, stored)
			wantWaitingFiles(s, stored)
			wantHoldAndMirror(s)
		}
		if version >= clusterversion.V6 {
			wantAlertsOfChecksAndRules(s)
			wantEditedTemplates(s)
			wantShippedChecks(s)
			wantPairAndHeldSession(s)
		}
		if version == clusterversion.V7 {
			wantExemptedNode(s)
			wantSharedScope(s)
		}
		if version >= clusterversion.V7 {
			wantAlertsOfPort(s)
			wantFoundVariable(s)
		}
		for _, m := range ops.Accepted() {
			n := m.Alerts[0]
			groupRecovered := n.Priority.Closes() && strings.HasPrefix(n.Name, "group-")
			if n.Unit != "" || groupRecovered || isOfCheckOrRule(n.Subject) || isOfPort(n.Subject) {
				s.Errorf("the upgrade has sent %+v", m)
			}
		}
	})
}

// wantRoutineWork checks what the stored clusters have from 0.4.0 on.
func wantRoutineWork(s *tasktest.Sim, version clusterversion.Version) {
	var got []string
	page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{})
	s.Must(err)
	for _, h := range page.Sessions {
		got = append(got, fmt.Sprint(h.Whole.Status, " ", h.Unit, " ", h.Day))
	}
	monitors, err := monitoring.Monitors.All(s.Context(), s.Records())
	s.Must(err)
	for _, m := range monitors {
		got = append(got, "monitor "+m.Name)
	}
	own, err := templates.Templates.All(s.Context(), s.Records())
	s.Must(err)
	for _, t := range own {
		got = append(got, "template "+t.Name)
	}
	web, err := s.Replica().Store.GroupState(s.Context(), "web")
	s.Must(err)
	got = append(got, fmt.Sprint("web on ", web.Host))
	wanted := []string{
		"normal daily 2026-12-01", "normal daily 2026-12-02", "normal daily 2026-12-03", "web on a", "template shop",
		"monitor app", "monitor linux-disk", "monitor linux-disk-OSAKA",
	}
	if version == clusterversion.V4 { // it copies a monitor for a node's own values
		wanted = append(wanted, "monitor linux-disk-db2", "monitor shop-port-db1")
	}
	for _, want := range wanted {
		if !slices.Contains(got, want) {
			s.Errorf("got %q, want %q among them", got, want)
		}
	}
}
