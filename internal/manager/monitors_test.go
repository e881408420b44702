package manager_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/agent"
	"github.com/futago/futago/agent/identity"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/test/tier"
)

// awaitReply polls until a pattern matches the reply to a GET.
func (s *site) awaitReply(at futago.MemberID, path, pattern string) {
	s.t.Helper()
	s.require(path+" matching "+pattern, func() error {
		var body json.RawMessage
		err := s.client(at, func(c *client.Client) error { return c.Do(s.t.Context(), "GET", "/api/v1"+path, "", nil, &body) })
		if err == nil && !regexp.MustCompile(pattern).Match(body) {
			return fmt.Errorf("got %.2000s", body)
		}
		return err
	})
}

// monitorAlerts waits until exactly these monitors have open, or resolved, alerts.
func (s *site) monitorAlerts(at futago.MemberID, resolved bool, want ...string) (list []alert.Alert) {
	s.t.Helper()
	s.require(fmt.Sprint("alerts ", want), func() error {
		var page alert.Page
		body, _ := s.rest(at, 200, "GET", fmt.Sprint("/alerts?resolved=", resolved), "")
		s.must(json.Unmarshal([]byte(body), &page))
		list = slices.DeleteFunc(page.Alerts, func(a alert.Alert) bool { return a.Source != alert.FromMonitor })
		slices.SortFunc(list, func(a, b alert.Alert) int { return strings.Compare(a.Name, b.Name) })
		if !slices.EqualFunc(list, want, func(a alert.Alert, name string) bool { return a.Name == name }) {
			return fmt.Errorf("got %+v", list)
		}
		return nil
	})
	return list
}

func (s *site) setMonitor(at futago.MemberID, name, format string, args ...any) {
	s.t.Helper()
	s.rest(at, 200, "PUT", "/monitors/"+name, fmt.Sprintf(`{"name":%q,"on":"linux","every":"1s",%s}`, name, fmt.Sprintf(format, args...)))
}

func TestMonitors_Leader(t *testing.T) {
	t.Parallel()
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/hang" {
			<-r.Context().Done()
		} else if _, password, _ := r.BasicAuth(); password == "s3cret" {
			w.WriteHeader(http.StatusTeapot)
		}
	}))
	t.Cleanup(web.Close)
	s := newPair(t)
	at := s.leader(futago.MemberA)
	s.rest(at, 200, "PUT", "/nodes/n1", `{"id":"n1","platform":"linux"}`)
	s.rest(at, 200, "PUT", "/calendars/never", `{"name":"never","time_zone":"UTC","rules":[{"days":["2001-01-01"]}]}`)
	s.setMonitor(at, "closed", `"calendar":"never","http":{"url":%q,"status":[500]}`, web.URL)
	s.setMonitor(at, "hang", `"timeout":"5m","http":{"url":"%s/hang"}`, web.URL)
	s.setMonitor(at, "shop", `"http":{"url":%q,"user":"u","password":"s3cret"}`, web.URL)
	s.monitorAlerts(at, false, "shop")
	s.awaitReply(at.Peer(), "/monitor-status?limit=1", `"not monitored".*"next":"closed/n1"`)
	s.awaitReply(at.Peer(), "/monitor-status?limit=1&after=hang/n1", `status 418`)
	shown, _ := s.rest(at, 200, "GET", "/monitors/shop", "")
	if result, _ := s.rest(at, 200, "POST", "/monitor-tests", shown); strings.Contains(shown, "s3cret") || !strings.Contains(result, "status 418") {
		t.Errorf("the password must be masked, yet used by a test: %s %s", shown, result)
	}
}

// enrolMonitored enrols a real agent for node n1.
func (s *site) enrolMonitored(t *testing.T, at futago.MemberID) (_ config.Agent, start func() (stop func())) {
	t.Helper()
	cfg := config.DefaultAgent()
	cfg.DataDir, cfg.Facilities, cfg.Interval, cfg.AwakePort = t.TempDir(), []futago.FacilityID{"n1"}, futago.Duration(time.Second), 0
	for _, n := range []string{"n1", "n2"} {
		s.rest(at, 200, "PUT", "/nodes/"+n, fmt.Sprintf(`{"id":%q,"platform":"linux","unmanaged":%t}`, n, n == "n2"))
	}
	token := s.agentToken(at, map[string][]futago.FacilityID{"facilities": cfg.Facilities})
	_, err := identity.Enrol(t.Context(), identity.Enrolment{Dir: cfg.DataDir, Name: "n1", Token: token})
	s.must(err)
	return cfg, func() (stop func()) {
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() {
			done <- agent.Run(ctx, agent.Options{Config: cfg, Shim: testShim, Logger: slog.New(slog.NewTextHandler(t.Output(), nil))})
		}()
		stop = sync.OnceFunc(func() {
			cancel()
			s.must(<-done)
		})
		t.Cleanup(stop)
		return stop
	}
}

func TestMonitors_LogsWaitForSpace(t *testing.T) {
	const a, b = futago.MemberA, futago.MemberB
	s, file := twoSmallDisks(t), filepath.Join(t.TempDir(), "app.log")
	_, start := s.enrolMonitored(t, a)
	s.setMonitor(a, "app", `"log":{"path":%q,"from_start":true}`, file)
	s.setMonitor(a, "exists", `"command":{"run":["test","-e",%q]}`, file)
	start()
	s.awaitReply(a, "/monitor-status?monitor=app", "no file matches")
	// The standby first: a leader that is short of space pauses only until it learns that its peer has some.
	s.fill(b, 70<<20)
	s.fill(a, 70<<20)
	s.awaitReply(a, "/monitor-status?monitor=app", "until the managers have free disk space")
	s.must(os.WriteFile(file, []byte("held back\n"), 0o600))
	s.awaitReply(a, "/monitor-status?monitor=exists", `"ok"`)
	if events, _ := s.rest(a, 200, "GET", "/events?facility=n1", ""); strings.Contains(events, "held back") {
		t.Error("a log line was stored while intake was paused")
	}
	s.free(a)
	s.free(b)
	s.awaitReply(a, "/events?facility=n1", `"held back"`)
}

func TestMonitors_Agent(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s, dir := newPair(t), t.TempDir()
	at := s.leader(futago.MemberA)
	cfg, start := s.enrolMonitored(t, at)
	write := func(name, text string) { s.must(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)) }
	write("1.log", "before\n")
	// The command fails three times in a row for each marker file.
	s.setMonitor(at, "blip", `"command":{"run":["sh","-c","cd %s; ! { mv marker second || mv second third || { rm third && touch done; }; }"]}`, dir)
	s.setMonitor(at, "app", `"log":{"path":"%s/*.log","from_start":true}`, dir)
	stop := start()
	const events = "/events?facility=n1&limit=1000"
	s.awaitReply(at, events, `"before"`)
	s.awaitReply(at, "/monitor-status?monitor=blip", `"ok"`)

	// Without any manager, a restarted agent checks by its stored plan and keeps the results.
	s.mustStop(at.Peer())
	s.mustStop(at)
	stop()
	write("2.log", strings.Repeat("during\n", 500))
	stop = start()
	write("marker", "")
	s.require("checks during the outage", func() error { return os.Remove(filepath.Join(dir, "done")) })
	stop()
	s.start(at)
	s.start(at.Peer())
	stop = start()
	s.awaitWord(at, futago.RedundancyFull)
	at = s.leader(at)
	s.monitorAlerts(at, true, "blip")

	// A report whose reply was lost is repeated at the next leader.
	up, err := agent.Uplink(cfg)
	s.must(err)
	defer up.Close()
	report := monitoring.Report{Entries: []monitoring.Entry{
		{Stream: "s", Number: 1, Monitor: "app", Node: "n1", Line: &monitoring.Line{Text: "repeated"}},
		{Stream: "s", Number: 2, Monitor: "app", Node: "n2", Line: &monitoring.Line{Text: "foreign"}},
	}}
	write("3.log", "drained\n")
	s.awaitReply(at, events, `"drained"`)
	s.must(up.Send(t.Context(), monitoring.ReportPath, report, nil))
	s.mustStop(at)
	at = at.Peer()
	s.must(up.Send(t.Context(), monitoring.ReportPath, report, nil))
	write("4.log", "after\n")
	s.awaitReply(at, events, `"after"`)
	all, _ := s.rest(at, 200, "GET", "/events?limit=1000", "")
	for text, want := range map[string]int{"before": 1, "during": 500, "repeated": 1, "foreign": 0, "after": 1} {
		if got := strings.Count(all, `"message":"`+text+`"`); got != want {
			t.Errorf("%d events %q, want %d", got, text, want)
		}
	}

	// A lost agent is one alert. It recovers even if its outbox was damaged meanwhile.
	s.awaitReply(at, "/monitor-status?monitor=agent-connection", `"ok"`)
	stop()
	lost := s.monitorAlerts(at, false, monitoring.AgentConnection)[0]
	if fact.Find(lost.Fact, alertfact.AgentStopped) == nil {
		t.Errorf("the alert does not say that the agent was stopped: %s", lost.Message)
	}
	outbox, err := os.Stat(filepath.Join(cfg.DataDir, "monitors.db"))
	if err != nil || outbox.Mode().Perm() != 0o600 {
		t.Errorf("others can read the secrets of the agent's checks: %v, %v", outbox, err)
	}
	s.must(os.WriteFile(filepath.Join(cfg.DataDir, "monitors.db"), []byte(strings.Repeat("x", 1<<16)), 0o600))
	write("marker", "")
	start()
	s.monitorAlerts(at, true, monitoring.AgentConnection, "blip", "blip")
}
