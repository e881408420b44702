package tasktest_test

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/server/calls"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

// wantOwnValues checks the nodes' templates, as futago monitor uses shows them.
func wantOwnValues(s *tasktest.Sim) {
	monitors, err := monitoring.Monitors.All(s.Context(), s.Records())
	s.Must(err)
	own, err := templates.Templates.All(s.Context(), s.Records())
	s.Must(err)
	site := templates.Site{Index: s.Replica().Machine.Index(), Monitors: monitors}
	for node, want := range map[futago.FacilityID]string{
		"db1":   "shop paused=false map[port:9]",
		"db2":   "linux-host paused=false map[disk_warning:70]",
		"wiki":  "web-site paused=false map[url:wiki]",
		"store": "web-site paused=false map[contains:Checkout every:10s url:store]",
		"blog":  "web-site paused=true map[contains:Posts url:blog]",
	} {
		uses, err := templates.UsesOf(templates.All(own), site, node)
		s.Must(err)
		var got []string
		for _, u := range uses {
			if u.Values["url"] != "" {
				u.Values["url"] = path.Base(u.Values["url"]) // its port was random
			}
			got = append(got, fmt.Sprintf("%s paused=%t %v", u.Template, u.Paused, u.Values))
		}
		if !slices.Contains(got, want) {
			s.Errorf("node %s has %q, want %q among them", node, got, want)
		}
	}
}

// wantCallURL checks that the URL still works, and that its earlier call is remembered.
func wantCallURL(s *tasktest.Sim, stored replicatest.Stored) {
	call := monitoring.CallRequest{Monitor: "backup", Node: "db1", Secret: stored.CallSecret(), Signal: "start"}
	log, err := calls.Admit(s.Context(), s.Replica(), call, time.Now())
	if err != nil || log.Ended.IsZero() {
		s.Errorf("got %+v and %v, want the earlier call", log, err)
	}
	s.Must(s.Services().Monitors.TakeCall(s.Context(), call))
	call.Secret = "another"
	err = s.Services().Monitors.TakeCall(s.Context(), call)
	if futago.CodeOf(err) != futago.CodeNotFound {
		s.Errorf("another secret gives %v", err)
	}
}

func wantWaitingFiles(s *tasktest.Sim, stored replicatest.Stored) {
	owed, err := s.Services().Jobs.UnfinishedWork(s.Context(), "order")
	s.Must(err)
	var got []string
	for _, w := range owed {
		got = append(got, fmt.Sprint(path.Base(w.Inputs["trigger.path"]), " ", w.State))
	}
	want := []string{"2.txt waiting", "3.txt waiting"}
	if stored == replicatest.StoredV5 { // it has left both files to the agent
		want = nil
	}
	if !slices.Equal(got, want) {
		s.Errorf("got %q, want %q", got, want)
	}
}

func wantHoldAndMirror(s *tasktest.Sim) {
	kept, err := s.Replica().Store.GroupState(s.Context(), "kept")
	s.Must(err)
	if !kept.Held || kept.Host != futago.MemberA {
		s.Errorf("got %+v, want it held on a", kept)
	}
	files, err := s.Replica().Store.GroupState(s.Context(), "files")
	s.Must(err)
	if files.Mirror.Resource != "data" || files.Mirror.Outdated != futago.MemberB {
		s.Errorf("got %+v, want b's copy of data outdated", files.Mirror)
	}
}

// answerAsStored gives the checks of app1 and sw1 the results that they had when the cluster was stored.
func answerAsStored(_ context.Context, c *monitoring.Check, _ *futago.Node) monitoring.Result {
	if c.SNMP != nil {
		return storedPorts()
	}
	if c.TCP != nil {
		return monitoring.Failure(errors.New("connection refused"))
	}
	return monitoring.Result{monitoring.Item{}.With("latency_ms", 1)}
}

// isOfCheckOrRule selects the alerts that the stored clusters have from 0.6.0 on.
func isOfCheckOrRule(subject alert.Subject) bool {
	return subject.Node == "app1" || subject.Name == "slot"
}

func wantAlertsOfChecksAndRules(s *tasktest.Sim) {
	var got []string
	for _, a := range s.Alerts(alert.Query{}) {
		if isOfCheckOrRule(a.Subject) {
			got = append(got, fmt.Sprint(a.Name, "[", a.Key, "] ", a.Priority))
		}
	}
	slices.Sort(got)
	want := []string{"closed[] critical", "slot[1] critical", "slot[2] critical", "slow[] warning"}
	if !slices.Equal(got, want) {
		s.Errorf("got the alerts %q, want %q", got, want)
	}
}

func wantEditedTemplates(s *tasktest.Sim) {
	get := func(name string) monitoring.Monitor {
		m, _, err := monitoring.Monitors.Records().Get(s.Context(), s.Records(), name)
		s.Must(err)
		return m
	}
	cpu, disk, network := get("linux-cpu"), get("linux-disk"), get("linux-network")
	if cpu.Interval() != 5*time.Minute || len(disk.Overrides) != 1 || !network.Disabled {
		s.Errorf("the edits are lost: %+v, %+v, %+v", cpu, disk, network)
	}
	ports := checkedPorts(s)
	if !slices.Equal(ports["h1"], []uint16{22}) || !slices.Equal(ports["h2"], []uint16{2222}) {
		s.Errorf("the checked ports are %v, want 22 on h1 and 2222 on h2", ports)
	}
}

// checkedPorts returns the ports of the TCP monitors that cover each node and do not exempt it.
func checkedPorts(s *tasktest.Sim) map[futago.FacilityID][]uint16 {
	monitors, err := monitoring.Monitors.All(s.Context(), s.Records())
	s.Must(err)
	ports := map[futago.FacilityID][]uint16{}
	for _, m := range monitors {
		for _, node := range s.Replica().Machine.Index().Nodes(m.On) {
			exempts := func(o monitoring.Override) bool { return o.On == node && o.Disabled }
			if m.TCP != nil && !slices.ContainsFunc(m.Overrides, exempts) {
				ports[node] = append(ports[node], m.TCP.Port)
			}
		}
	}
	return ports
}

func wantPairAndHeldSession(s *tasktest.Sim) {
	pair, _, err := kinds.Pairs.Records().Get(s.Context(), s.Records(), "fs")
	s.Must(err)
	if fmt.Sprint(pair.Nodes) != "[fs1 fs2]" {
		s.Errorf("got the pair %+v", pair)
	}
	page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Unit: "paused"})
	s.Must(err)
	if len(page.Sessions) != 1 || !page.Sessions[0].Whole.Held {
		s.Errorf("got %+v, want one held session", page.Sessions)
	}
}
