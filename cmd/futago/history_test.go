package main

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/recovery/forecast"
	"github.com/futago/futago/internal/site/service/servicetest"
)

// past is a manager that has a history of switches, and stands still.
type past struct {
	servicetest.Empty
	status   futago.ClusterStatus
	switches []futago.Switch
	fates    map[futago.MemberID][]futago.GroupFate
}

func (p *past) Member() futago.MemberID           { return futago.MemberA }
func (p *past) Leader() (futago.MemberID, string) { return futago.MemberA, "a:7700" }

func (p *past) Status(context.Context) (futago.ClusterStatus, error) { return p.status, nil }

func (p *past) Switches(_ context.Context, _ uint64, limit int) ([]futago.Switch, error) {
	return p.switches[:min(limit, len(p.switches))], nil
}

func (p *past) Switch(_ context.Context, term uint64) (futago.Switch, error) {
	for _, s := range p.switches {
		if s.Term == term {
			return s, nil
		}
	}
	return futago.Switch{}, futago.Errorf(futago.CodeNotFound, "no switch is recorded for term %d", term)
}

func (p *past) WhatIf(context.Context) (futago.Forecast, error) {
	return forecast.Of(&p.status, forecast.Options{
		Heartbeat: 500 * time.Millisecond, Process: 300 * time.Millisecond, Host: 2 * time.Second, Switches: p.switches, Fates: p.fates,
	}), nil
}

func (p *past) serve(t *testing.T) (dir string) { return serve(t, p) }

// serve serves a backend where the command line looks for this host's manager.
func serve(t *testing.T, b servicetest.All) (dir string) {
	t.Helper()
	api, err := httpapi.New(httpapi.Options{Services: servicetest.Of(b), Gatherer: prometheus.NewRegistry(), Version: "test", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	dir = t.TempDir()
	ln, err := (&net.ListenConfig{}).Listen(t.Context(), "unix", filepath.Join(dir, manager.SocketName))
	if err != nil {
		t.Fatal(err)
	}
	s := &http.Server{Handler: api.LocalHandler(), ReadHeaderTimeout: time.Minute}
	done := make(chan error, 1)
	go func() { done <- s.Serve(ln) }()
	t.Cleanup(func() {
		_ = s.Close()
		<-done //nolint:errcheck // it was closed
	})
	return dir
}

// futagoPrints runs a command line and compares what it prints.
func futagoPrints(t *testing.T, code int, want string, args ...string) {
	t.Helper()
	var out, errw strings.Builder
	if got := run(t.Context(), args, &out, &errw); got != code {
		t.Errorf("%v: exit code %d, want %d", args, got, code)
	}
	if d := cmp.Diff(strings.TrimPrefix(want, "\n"), out.String()+errw.String()); d != "" {
		t.Errorf("%v: %s", args, d)
	}
}

func newPast() *past {
	at := time.Date(2026, 11, 22, 3, 0, 0, 0, time.UTC)
	ms := func(n int) futago.Duration { return futago.Duration(time.Duration(n) * time.Millisecond) }
	running := futago.LocalStatus{State: "running"}
	return &past{
		status: futago.ClusterStatus{
			ClusterName: "plant1", Redundancy: futago.RedundancyFull, Leader: futago.MemberA, ReportedBy: futago.MemberA, Now: at,
			Members: []futago.MemberStatus{
				{Member: futago.MemberA, Address: "a:7700", Reachable: true, Local: running}, {Member: futago.MemberB, Address: "b:7700", Reachable: true, Local: running},
			},
			ThirdVote: futago.ThirdVoteStatus{Kind: "register", Reachable: true, Holders: "a,b"},
		},
		switches: []futago.Switch{
			{
				Term: 12, From: "b", To: "a", At: at.Add(-time.Hour), Cause: futago.CauseDied, Detail: "killed by signal 9",
				Detect: ms(3), Elect: ms(160), Barrier: ms(12), Address: ms(7),
			},
			{Term: 7, From: "a", To: "b", At: at.Add(-72 * time.Hour), Cause: futago.CausePlanned, Detail: "asked by \x1b[2Jmai", Elect: ms(40), Barrier: ms(5)},
			{Term: 2, To: "a", At: at.Add(-96 * time.Hour), Cause: futago.CauseStarted, Elect: ms(400), Barrier: ms(5)},
		},
	}
}

func TestWhy(t *testing.T) {
	p := newPast()
	dir := p.serve(t)
	futagoPrints(t, 0, `
TIME(UTC)            TERM  WHAT HAPPENED
2026-11-22 02:00:00  12    manager a took over from b, whose process died (killed by signal 9): detect 3.0 + elect 160.0 + barrier 12.0 + address 7.0 = 182.0 ms
2026-11-19 03:00:00  7     manager b took over from a as planned (asked by ␛[2Jmai): elect 40.0 + barrier 5.0 = 45.0 ms
`, "why", "--dir", dir, "-n", "2", "-v")
	futagoPrints(t, 0, `
TIME(UTC)            TERM  WHAT HAPPENED
2026-11-18 03:00:00  2     manager a leads since the cluster started; that took 405ms
`, "why", "--dir", dir, "--term", "2")
	futagoPrints(t, 0, `
[
  {
    "term": 2,
    "to": "a",
    "at": "2026-11-18T03:00:00Z",
    "cause": "started",
    "detect": "0s",
    "elect": "400ms",
    "barrier": "5ms",
    "address": "0s"
  }
]
`, "why", "--dir", dir, "--term", "2", "-o", "json")
	futagoPrints(t, program.ExitNotFound, "futago: no switch is recorded for term 9\n", "why", "--dir", dir, "--term", "9")
	p.switches = nil
	futagoPrints(t, 0, "No change of leader is recorded yet.\n", "why", "--dir", dir)
}

func TestWhatIf(t *testing.T) {
	p := newPast()
	dir := p.serve(t)
	futagoPrints(t, 0, `
FULL  cluster plant1, as manager a sees it at 2026-11-22T03:00:00Z

IF THIS FAILS NOW     THE SERVICE          PAUSE               LOST     WHAT TO DO
disk of manager a     continues on b       1.0s, at most 2.0s  nothing  a new disk, then futago token join --member a
host of manager a     continues on b       1.0s, at most 2.0s  nothing  bring the host back
link between a and b  continues on a or b  1.0s, at most 2.0s  nothing  fix the network between them
disk of manager b     continues on a       0.2s, at most 0.5s  nothing  a new disk, then futago token join --member b
host of manager b     continues on a       0.2s, at most 0.5s  nothing  bring the host back
process of manager b  continues on a       0.2s, at most 0.5s  nothing  nothing: it restarts automatically
process of manager a  continues on b       0.2s, at most 0.3s  nothing  nothing: it restarts automatically
third vote            continues on a       none                nothing  bring back the third vote

If a second part fails before the first one is repaired:
AFTER                 IT SURVIVES  IT STOPS WITH               LOST
disk of a             third vote   manager b                   everything, if disk of b fails
host or process of a  third vote   manager b                   writes acknowledged by one manager, if disk of b fails
link                  third vote   manager a, manager b        writes acknowledged by one manager, if disk of a or disk of b fails
disk of b             third vote   manager a                   everything, if disk of a fails
host or process of b  third vote   manager a                   writes acknowledged by one manager, if disk of a fails
third vote            nothing      manager a, manager b, link  nothing
`, "what-if", "--dir", dir)
	p.fates = map[futago.MemberID][]futago.GroupFate{"a": {{Group: "files", To: "b"}, {Group: "db", Why: "no other can run it"}, {Group: "web", To: "b"}}}
	var out strings.Builder
	if run(t.Context(), []string{"what-if", "--dir", dir}, &out, &out); !strings.Contains(out.String(), `
IF THIS FAILS NOW     GROUP       WHAT HAPPENS TO IT
host of manager a     files, web  to b
host of manager a     db          stops: no other can run it
link between a and b  files, web  to b, if b leads then
`) {
		t.Error(out.String())
	}
	p.fates = nil
	p.status.Redundancy, p.status.Leader, p.status.ThirdVote.Reachable = futago.RedundancyStoppedSafe, "", false
	p.status.Members[1] = futago.MemberStatus{Member: futago.MemberB, Address: "b:7700"}
	futagoPrints(t, 0, `
STOPPED-SAFE  cluster plant1, as manager a sees it at 2026-11-22T03:00:00Z
Manager b does not answer and may be leading: run futago what-if there. The rest assumes that it has stopped.
The service has stopped: bring back manager b, or the third vote.

IF THIS FAILS NOW     THE SERVICE  PAUSE  LOST                                WHAT TO DO
disk of manager b     stops        -      writes acknowledged by one manager  bring back the third vote
disk of manager a     stops        -      nothing                             bring back manager b and the third vote
host of manager a     stops        -      nothing                             bring back any two of manager a, manager b and the third vote
process of manager a  stops        -      nothing                             bring back any two of manager a, manager b and the third vote
`, "what-if", "--dir", dir)
}

// TestStatus_CheckInMaintenance: monitoring is told of what nobody has announced.
func TestStatus_CheckInMaintenance(t *testing.T) {
	p := newPast()
	dir := p.serve(t)
	check := func(what string, want int) {
		t.Helper()
		var out strings.Builder
		if got := run(t.Context(), []string{"status", "--check", "--dir", dir}, &out, &out); got != want {
			t.Errorf("%s: exit code %d, want %d\n%s", what, got, want, out.String())
		}
	}
	check("all well", program.ExitOK)
	work := futago.Maintenance{Member: futago.MemberB, Until: p.status.Now.Add(time.Hour), By: "mai"}
	p.status.Members[1].Reachable = false
	p.status.Redundancy, p.status.Findings = futago.RedundancyNoSpare, []string{work.String()}
	p.status.FindingFacts = []*futago.Fact{clusterfact.Maintenance(work)}
	check("away", program.ExitFailed)
	p.status.Maintenance = []futago.Maintenance{work}
	check("away in maintenance", program.ExitOK)
	p.status.Findings = append(p.status.Findings, "the third vote does not answer")
	check("and something else", program.ExitFailed)
	p.status.Findings, p.status.Leader = p.status.Findings[:1], ""
	check("and nobody leads", program.ExitFailed)
}
