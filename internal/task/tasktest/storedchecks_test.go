package tasktest_test

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/eventrule/packs"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

// wantShippedChecks compares the monitors of shipped templates, and the rules of a pack, with those of a new site.
func wantShippedChecks(s *tasktest.Sim) {
	monitors, err := monitoring.Monitors.All(s.Context(), s.Records())
	s.Must(err)
	for _, m := range monitors {
		t := templates.Lookup(templates.All(nil), m.From.Owner())
		if !t.Shipped {
			continue
		}
		fresh, err := t.Render(m.On, map[string]string{"url": "http://site.test/"})
		if err != nil { // it takes no URL
			fresh, err = t.Render(m.On, nil)
		}
		s.Must(err)
		for _, want := range fresh {
			i := slices.IndexFunc(monitors, func(o monitoring.Monitor) bool {
				return o.On == m.On && o.From.Owner() == t.Name && o.From.Member == want.Name
			})
			if i < 0 {
				s.Errorf("%s lacks %s", m.On, want.Name)
				continue
			}
			got := &monitors[i]
			isSame := reflect.DeepEqual(got.Check, want.Check) && reflect.DeepEqual(got.Thresholds, want.Directed().Thresholds)
			if !isSame || got.From.Version != t.Version || got.Confirm != want.Confirm {
				s.Errorf("got %+v, want %+v", got, want)
			}
		}
	}
	shipped, err := packs.Rules([]string{"standard"}, "")
	s.Must(err)
	for _, want := range shipped {
		got, found, err := eventrule.Rules.Records().Get(s.Context(), s.Records(), want.Name)
		s.Must(err)
		if found && !reflect.DeepEqual(got, want) {
			s.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestSimUpgradeCausesNoStorm(t *testing.T) {
	const hosts = 200
	tasktest.RunStoredFrom(t, replicatest.StoredV8, func(s *tasktest.Sim) {
		var hasDiskFailed atomic.Bool
		s.OnCheck(func(ctx context.Context, c *monitoring.Check, n *futago.Node) monitoring.Result {
			if c.SNMP == nil || c.SNMP.Table != "sensors" {
				return answerAsStored(ctx, c, n)
			}
			r := monitoring.Result{{Key: "inlet"}}
			if !monitoring.IsOn(c.SNMP.AllStates) {
				return r
			}
			disk := monitoring.Item{Key: "disk"}
			if n.ID == "host7" && hasDiskFailed.Load() {
				disk.Outcome = monitoring.Failed
			}
			return append(r, disk, monitoring.Item{Key: "fan", Outcome: monitoring.Failed}, monitoring.Item{Key: "power", Outcome: monitoring.Failed})
		})
		var nodes []futago.FacilityID
		for i := range hosts {
			nodes = append(nodes, futago.FacilityID(fmt.Sprint("host", i)))
		}
		s.AddNodes(nodes...)
		chat, boss := s.Channel("chat"), s.Channel("boss")
		s.Set(alert.Routes, `{"name":"parts","alerts":["parts"],"channels":["chat"],"group_by":["node"],"escalate":[{"after":"2m","channels":["boss"]}]}`)
		s.Set(monitoring.Monitors, `{"name":"parts","on":"linux","snmp":{"table":"sensors"}}`)
		time.Sleep(time.Minute)
		if open := s.Alerts(alert.Query{Name: "parts"}); len(open) > 0 {
			s.Fatalf("before the upgrade: %+v", open[0])
		}

		s.RaiseVersion()
		time.Sleep(time.Minute)
		hasDiskFailed.Store(true)
		time.Sleep(9 * time.Minute)
		got := chat.Accepted()
		if len(got) != 2 {
			s.Fatalf("got %d messages, want the disk's and the summary", len(got))
		}
		if disk := got[0]; disk.Upgrade || len(disk.Alerts) != 1 || disk.Alerts[0].Key != "disk" {
			s.Errorf("the first message is %+v", disk)
		}
		if summary := got[1]; !summary.Upgrade || len(summary.Alerts)+summary.Unlisted < 2*hosts {
			s.Errorf("the summary lists %d alerts, and counts %d more", len(summary.Alerts), summary.Unlisted)
		}
		if escalated := boss.Notices("parts"); len(escalated) != 1 || escalated[0].Key != "disk" {
			s.Errorf("got %d escalations, want that of the disk", len(escalated))
		}
	})
}
