package tasktest_test

import (
	"fmt"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// This file checks what the stored clusters have from 0.7.0 on.

func wantExemptedNode(s *tasktest.Sim) {
	if ports := checkedPorts(s)["h3"]; !slices.Equal(ports, []uint16{10}) {
		s.Errorf("the checked ports of h3 are %v, want only that of its copy", ports)
	}
}

func wantSharedScope(s *tasktest.Sim) {
	if nodes := s.Replica().Machine.Index().Nodes("nginx"); fmt.Sprint(nodes) != "[h5 h6]" {
		s.Errorf("the scope nginx has %v, want h5 and h6", nodes)
	}
	m, _, err := monitoring.Monitors.Records().Get(s.Context(), s.Records(), "nginx-page")
	s.Must(err)
	if m.On != "nginx" {
		s.Errorf("got %+v, want the template's monitor on the site's scope", m)
	}
}

// storedPorts returns the ports of sw1, of which the second has lost its link.
func storedPorts() (ports monitoring.Result) {
	for n := 1; n <= 6; n++ {
		port := monitoring.Item{Key: fmt.Sprint("eth", n), Index: fmt.Sprint(n)}
		if n == 2 {
			port.Outcome, port.Message = monitoring.Down, "the link is down"
			ports = append(ports, port.With("up", 0))
			continue
		}
		ports = append(ports, port.With("up", 1).With("used_percent", 1).With("errors_per_second", 0))
	}
	return ports
}

func isOfPort(subject alert.Subject) bool {
	return subject.Name == "switch-ports" || subject.Name == "standard-link"
}

func wantAlertsOfPort(s *tasktest.Sim) {
	var got []string
	for _, a := range s.Alerts(alert.Query{}) {
		if isOfPort(a.Subject) {
			got = append(got, fmt.Sprint(a.Name, "[", a.Key, "] on ", a.Node))
		}
	}
	slices.Sort(got)
	if want := []string{"standard-link[2] on sw1", "switch-ports[eth2] on sw1"}; !slices.Equal(got, want) {
		s.Errorf("got the alerts %q, want %q", got, want)
	}
}

// wantFoundVariable approves the open session, and checks that its last job gets the value of its first.
func wantFoundVariable(s *tasktest.Sim) {
	page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Unit: "dump"})
	s.Must(err)
	if len(page.Sessions) != 1 {
		s.Fatalf("got %+v, want one session", page.Sessions)
	}
	id := page.Sessions[0].ID
	approve := futago.JobOperation{Session: id, Job: "ask", Verb: futago.JobVerbApprove, By: "test"}
	s.Must(s.Propose(&command.OperateSession{Operation: approve}))
	session, err := s.Replica().Store.Session(s.Context(), id)
	s.Must(err)
	last := slices.IndexFunc(session.Runs, func(r futago.SessionRun) bool { return r.Job == "c" })
	if last < 0 {
		s.Fatalf("job c has no run in %+v", session.Runs)
	}
	run, err := s.Replica().Store.Run(s.Context(), session.Runs[last].Run)
	s.Must(err)
	if run.Batch.Order.Env["FUTAGO_VAR_FILE"] != "shop.sql" {
		s.Errorf("got the run %+v, want the found value in its environment", run)
	}
}
