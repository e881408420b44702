package coordinator_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// maintain puts a node into maintenance, or ends that with 0.
func (s *pairSite) maintain(node futago.MemberID, d time.Duration) {
	s.Helper()
	hosts, err := s.Replica().Store.GroupHosts(s.Context())
	s.Must(err)
	for _, h := range hosts {
		if h.Host == node {
			h.Step++
			h.Maintenance = &futago.Maintenance{Member: node, Until: time.Now().Add(d)}
			s.Must(s.Propose(&command.StepGroupHost{State: h}))
		}
	}
}

func (s *pairSite) team(name, selector string) *tasktest.Receiver {
	r := s.Channel(name)
	s.Set(alert.Routes, `{"name":%q,"channels":[%[1]q],"group_wait":"0s",%s}`, name, selector)
	return r
}

func (s *pairSite) silence(name, on string) {
	s.Set(alert.Silences, `{"name":%q,"on":[%s],"until":%q}`, name, on, time.Now().Add(time.Hour).Format(time.RFC3339))
}

func (s *pairSite) pagedNobody(r *tasktest.Receiver, names ...string) {
	s.Helper()
	for _, name := range names {
		if len(r.Notices(name)) > 0 {
			s.Errorf("%s was sent: %+v", name, r.Notices(name))
		}
	}
}

func TestSimPatchDay(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		for _, nodes := range [][2]string{{"fs2", "fs1"}, {"fs1", "fs2"}} {
			patched, serving := nodes[0], nodes[1]
			s.maintain(futago.MemberID(patched), time.Hour)
			s.awaitRuns(serving)
			s.node(patched, powerOff)
			time.Sleep(time.Minute)
			s.Outage(20 * time.Second)
			time.Sleep(time.Minute)
			s.undisturbed(serving)
			listed := s.Alerts(alert.Query{On: patched, Name: "group-*"})
			if len(listed) != 1 || listed[0].Withheld != "maintenance of node "+patched {
				s.Errorf("node %s has the alerts %+v", patched, listed)
			}
			s.node(patched, repair)
			s.maintain(futago.MemberID(patched), 0)
		}
		time.Sleep(5 * time.Minute)
		s.pagedNobody(s.ops, "group-standby", "group-down", "group-failover", "group-link", "group-host")
	}))
}

// A check that began in the maintenance fails just after it. A fault that lasts is still sent.
func TestSimCheckThatSpansTheEndOfMaintenance(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		var down atomic.Bool
		s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
			if down.Load() {
				return monitoring.Result{{Outcome: monitoring.Failed}}
			}
			return monitoring.Result{{}}
		})
		s.Set(monitoring.Monitors, `{"name":"ping","on":"fs2","every":"5s","confirm":1,"ping":{}}`)
		failAfterMaintenance := func(length time.Duration) {
			s.maintain("fs2", time.Hour)
			time.Sleep(time.Minute)
			s.maintain("fs2", 0)
			down.Store(true)
			time.Sleep(length)
		}
		failAfterMaintenance(20 * time.Second)
		if len(s.Alerts(alert.Query{Name: "ping"})) != 1 {
			s.Fatal("the check has opened no alert")
		}
		down.Store(false)
		time.Sleep(5 * time.Minute)
		s.pagedNobody(s.ops, "ping")

		s.Set(monitoring.Monitors, `{"name":"slow","on":"fs2","every":"10m","confirm":1,"ping":{}}`)
		s.maintain("fs2", time.Hour)
		down.Store(true)
		for len(s.Alerts(alert.Query{Name: "slow"})) == 0 {
			time.Sleep(10 * time.Second)
		}
		down.Store(false)
		s.maintain("fs2", 0)
		time.Sleep(30 * time.Minute)
		s.pagedNobody(s.ops, "ping", "slow")

		failAfterMaintenance(130 * time.Second)
		if len(s.ops.Notices("ping")) != 1 {
			s.Errorf("a lasting fault was sent as %+v", s.ops.Notices("ping"))
		}
	}))
}

func TestSimStandbyThatStaysOffIsReported(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		s.maintain("fs2", 2*time.Minute)
		s.node("fs2", powerOff)
		time.Sleep(3 * time.Minute)
		s.pagedNobody(s.ops, "group-standby")
		time.Sleep(time.Minute)
		s.ops.Await("group-standby", alert.Warning)
		s.node("fs1", powerOff)
		s.node("fs2", repair)
		s.awaitRuns("fs2")
	}))
}

func TestSimLostExemptNodeWaits(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		team := s.team("team", `"on":["fs2"]`)
		backup := s.Backup()
		s.silence("first", `"fs1"`)
		s.silence("second", `"fs2"`)
		s.maintain("fs2", time.Hour)
		s.node("fs2", powerOff)
		time.Sleep(10 * time.Second)
		s.node("fs1", cutOff)
		message := team.Await("group-down", alert.Critical).Message
		if !strings.Contains(message, "--confirm-off fs1") {
			s.Errorf("the alert says %q", message)
		}
		s.Restore(backup, 10*time.Second)
		s.node("fs2", repair)
		time.Sleep(time.Minute)
		s.node("fs1", repair)
		time.Sleep(time.Minute)
		s.undisturbed("fs1")
		if s.node("fs1").lease.Exempt {
			s.Error("the node is still exempt beside its standby")
		}
	}))
}

func TestSimAlertsOfAPairHaveItsNodes(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		files, web := s.team("files", `"on":["fs2"]`), s.team("web", `"on":["web1"]`)
		others := s.team("others", `"except":[{"on":["fs1","fs2"]}]`)
		s.silence("both", `"web1","web2"`)
		s.node("fs1", powerOff)
		s.node("web1", powerOff)
		for _, r := range []*tasktest.Receiver{files, others} {
			r.Await("group-failover", alert.Warning)
			r.Await("group-standby", alert.Warning)
		}
		s.pagedNobody(web, "group-failover", "group-standby")
		if sent := s.ops.Notices("group-failover"); len(sent) != 1 || sent[0].Key != "share" || sent[0].Node != "" {
			s.Errorf("want only the failover of share, under its earlier identity: %+v", sent)
		}
	}))
}

func TestSimOneOwner(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		group := func(name, pair, resource string) json.RawMessage {
			return fmt.Appendf(nil, `{"name":%q,"pair":%q,"manual":true,"resources":[{"name":"r",%s}]}`, name, pair, resource)
		}
		set := func(docs ...json.RawMessage) error { return s.Change(kinds.Groups, resource.Change{Set: docs}) }
		const first, second = `"address":{"address":"192.0.2.20/24"}`, `"address":{"address":"192.0.2.21/24"}`
		s.refuses(kinds.Groups, strings.Replace(shareGroup, "share", "copy", 1), "group copy cannot have the mount point /srv, which belongs to group share")
		err := set(group("x", "files", first), group("y", "files", first))
		if futago.CodeOf(err) != futago.CodeConflict {
			s.Errorf("two new groups with one address: %v", err)
		}
		s.Must(set(group("x", "files", first), group("y", "files", second)))
		s.Must(set(group("x", "files", second), group("y", "files", first)))
		s.Must(set(group("z", "web", first)))

		var stored futago.Group
		s.Must(json.Unmarshal(group("earlier", "files", first), &stored))
		s.Must(s.Propose(&command.PutGroup{Group: stored}))
		s.Must(set(group("earlier", "files", `"start_retries":1,`+first)))
		s.refuses(kinds.Groups, string(group("third", "files", first)), "group third cannot have the address 192.0.2.20")
	}))
}
