package coordinator_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/reset"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func TestSimPairsAreSeparate(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		for name, want := range map[string]bool{"fs1": true, "fs2": true, "fs3": false, "web1": false} {
			orders, _ := json.Marshal(s.node(name).orders)
			if bytes.Contains(orders, []byte("hunter22")) != want {
				s.Errorf("%s gets %s", name, orders)
			}
		}
		own, err := s.ReportGroups(futago.GroupReport{Host: "a"})
		if err != nil || len(own.Groups) > 0 {
			s.Errorf("a manager's host gets %+v, %v", own, err)
		}
		event := groupdef.NodeEvent{Group: "share", What: groupfact.StoppedByForce.New("disk", "fs1", fact.Output("hunter22"))}
		if err := s.Services().Groups.NodeEvent(s.Context(), s.node("web1").agent, event); futago.CodeOf(err) != futago.CodeForbidden {
			s.Errorf("an event about another pair's group: %v", err)
		}
		s.Must(s.Services().Groups.NodeEvent(s.Context(), s.node("fs1").agent, event))
		message := s.ops.Await("group-stop", alert.Warning).Message
		if strings.Contains(message, "hunter22") || !strings.Contains(message, "fs1") {
			s.Errorf("the alert says %q", message)
		}
		event = groupdef.NodeEvent{What: reset.Fact("fs2", futago.HostReset{Cause: "a stop hung"})}
		s.Must(s.Services().Groups.NodeEvent(s.Context(), s.node("fs2").agent, event))
		s.ops.Await("host-reset", alert.Warning)

		s.refuses(kinds.Pairs, `{"name":"x","nodes":["fs1","fs2","fs3"]}`, "exactly two")
		s.refuses(kinds.Pairs, `{"name":"x","nodes":["fs3","web1"]}`, `belongs to pair "web"`)
		s.refuses(kinds.Pairs, `{"name":"x","nodes":["fs3","ALL"]}`, "ALL")
		s.refuses(kinds.Pairs, `{"name":"files","nodes":["fs3","fs2"]}`, "runs on host fs1")
		s.refuses(kinds.Groups, strings.Replace(shareGroup, "files", "web", 1), "runs on host fs1")
		s.refuses(kinds.Groups, strings.Replace(shareGroup, `"pair"`, `"hosts":["fs1","web1"],"pair"`, 1), "not in pair")
		s.refuses(kinds.Groups, strings.Replace(shareGroup, `"mount"`, `"may_overlap":true,"mount"`, 1), "never run on both")

		b, err := record.Begin(s.Context(), s.Records(), record.Configuration)
		s.Must(errors.Join(err, kinds.Pairs.Records().Put(&b, "files", groupdef.Pair{Name: "files", Nodes: []futago.FacilityID{"fs3", "fs2"}})))
		if err := s.Propose(command.Of(entry.WriteRecords(b))); futago.CodeOf(err) != futago.CodeConflict {
			s.Errorf("apply takes a node with a group out of its pair: %v", err)
		}
	}))
}

func TestSimPairsOutlastTheManagers(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		s.Set(kinds.Groups, "%s", strings.Replace(shareGroup, `"pair"`, `"manual":true,"pair"`, 1))
		s.Transfer()
		s.Outage(time.Minute)
		s.node("fs1", cutOff)
		s.node("fs2", cutOff)
		time.Sleep(30 * time.Second)
		s.node("fs2", repair)
		time.Sleep(tasktest.GroupLease - time.Second)
		s.node("fs1", repair)
		time.Sleep(10 * time.Second)
		s.undisturbed("fs1", "web1")

		s.Restore(s.Backup(), 10*time.Second)
		time.Sleep(20 * time.Second)
		s.undisturbed("fs1", "web1")
	}))
}

func TestSimPairOutlastsARestoreThatLacksIt(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		s.Restore(s.withoutPairs, 10*time.Second)
		time.Sleep(3 * time.Minute)
		s.undisturbed("fs1", "web1")
		message := s.ops.Await("group-host", alert.Warning).Message
		if len(s.Leader().Groups.LostPairs()) != 2 || !strings.Contains(message, "futago pair set") {
			s.Errorf("the status has %v, and the alert says %q", s.Leader().Groups.LostPairs(), message)
		}

		s.Set(kinds.Pairs, `{"name":"files","nodes":["fs1","fs2"]}`)
		time.Sleep(time.Minute)
		s.undisturbed("fs1", "web1")
		state, err := s.Replica().Store.GroupState(s.Context(), "share")
		if err != nil || state.Host != "fs1" || !state.DefinitionLost || len(s.Leader().Groups.LostPairs()) != 1 {
			s.Errorf("state %+v, %v; want the group held on fs1", state, err)
		}
	}))
}

func TestSimOverlapSkipsOnlyTheStop(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		s.node("web1", powerOff)
		took := s.awaitRuns("web2")
		if took > tasktest.GroupLease+time.Second {
			s.Errorf("a group that may overlap was taken over after %s", took)
		}
		s.node("web1", repair)
		time.Sleep(20 * time.Second)
		s.Set(kinds.Groups, siteGroup, false)
		s.node("web2", powerOff)
		took = s.awaitRuns("web1")
		if took < futago.DefaultStopWithin.D() {
			s.Errorf("a group that may no longer overlap was taken over after %s", took)
		}
		s.undisturbed("fs1")
	}))
}

// A host that is out of reach keeps its group on the promises of the node that was replaced.
func TestSimReplacedNodeWaitsForItsPeer(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		s.node("fs1", cutOff)
		s.node("fs2", cutOff)
		s.Set(kinds.Pairs, `{"name":"files","nodes":["fs1","fs3"]}`)
		message := s.ops.Await("group-down", alert.Critical).Message
		if !strings.Contains(message, "--confirm-off fs1") {
			s.Errorf("the alert says %q", message)
		}
		time.Sleep(30 * time.Second)
		s.node("fs1", repair)
		s.ops.Await("group-down", alert.OK)
		s.undisturbed("fs1")
		s.node("fs1", cutOff)
		s.awaitRuns("fs3")
	}))
}

func TestSimOneHostIsTheNode(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		s.boot("clone", &simNode{agent: s.node("fs1").agent, machine: "another"})
		s.boot("successor", &simNode{agent: s.enrol("successor", "web1")})
		s.Transfer()
		s.ops.Await("group-host", alert.Warning)
		for name, want := range map[string]string{"clone": "a second machine", "successor": "futago agents remove web1"} {
			n := s.node(name)
			if n.orders.Revision != "" || !strings.Contains(fmt.Sprint(n.err), want) {
				s.Errorf("the %s gets %+v, %v", name, n.orders, n.err)
			}
		}
		s.node("clone", powerOff)
		renewed := s.enrol("renewed", "fs1")
		s.node("fs1", func(n *simNode) { n.agent = renewed })
		s.node("web1", cutOff)
		s.Must(s.Propose(&command.DeleteAgent{AgentID: "web1"}))
		s.awaitRuns("web2")
		s.ops.Await("group-host", alert.OK)
		s.undisturbed("fs1")
		s.node("web2", powerOff)
		s.awaitRuns("successor")
	}))
}

func TestSimNodeIsFenced(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		var works atomic.Bool
		s.OnFence(func(d fence.Device, a fence.Action) (fence.Result, error) {
			switch {
			case !works.Load():
				return fence.Result{}, errors.New("no route to the BMC")
			case a == fence.PowerOff:
				s.node(d.Host, powerOff)
			}
			return fence.Result{Off: s.node(d.Host).off}, nil
		})
		s.Set(fence.Devices, `{"name":"bmc","host":"web1","agent":"fence_ipmilan"}`)
		s.ops.Await("group-host", alert.Warning)
		s.undisturbed("web1")
		s.node("web1", cutOff)
		s.ops.Await("group-down", alert.Critical)
		if s.node("web2").starts > 0 {
			s.Error("the group has moved without fencing")
		}
		works.Store(true)
		s.awaitRuns("web2")
		if !s.node("web1").off {
			s.Error("the silent node is still on")
		}
	}))
}

func TestSimGroupLeavesAFaultyNetwork(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		for _, name := range []string{"fs1", "web1", "web2"} {
			s.node(name, func(n *simNode) {
				n.network = []futago.CheckStatus{{Name: selfcheck.Network, State: futago.CheckFailing, Detail: "no gateway", Switch: true}}
			})
		}
		s.awaitRuns("fs2")
		s.ops.Await("group-host", alert.Warning)
		s.undisturbed("web1")
	}))
}

func TestSimPairsUnderFaults(t *testing.T) {
	names := []string{"fs1", "fs2", "web1", "web2"}
	tasktest.Seeds(t, 2, withPairs(func(s *pairSite) {
		for range 8 {
			s.Disturb()
			for _, name := range names {
				s.node(name, []func(*simNode){repair, repair, cutOff, powerOff}[s.Rand.IntN(4)])
			}
			time.Sleep(s.Within(25 * time.Second))
		}
		s.Heal()
		for _, name := range names {
			s.node(name, repair)
		}
		s.awaitRuns("fs1", "fs2")
		s.awaitRuns("web1", "web2")
	}))
}
