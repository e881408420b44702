package monitors_test

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task/tasktest"
)

// useLocally gives nodes a template on their own agents, and returns the warnings.
func useLocally(s *tasktest.Sim, template string, password resource.Secret, nodes ...string) string {
	s.Helper()
	in := templates.TemplateIntent{Template: template, Names: nodes, Values: futago.TemplateValues{"via": "_agent", "unit": "db.service"}}
	if password != "" {
		in.Account = &monitoring.Login{User: "futago", Password: password}
	}
	who := tasktest.Actor()
	_, err := s.Services().Monitors.UseTemplate(s.Context(), who, in)
	s.Must(err)
	return strings.Join(who.Request.Notes, "\n")
}

func (h *linuxHost) plan() (plan monitoring.Plan) {
	h.s.Await("the plan", func() (err error) {
		ctx, cancel := context.WithTimeout(h.s.Context(), 10*time.Second)
		defer cancel()
		plan, err = h.s.Leader().Monitors.Plan(ctx, futago.Agent{ID: "agent"})
		return err
	})
	return plan
}

// openAfter reports one result for all network checks for some minutes, and returns the names of the node's open alerts that nothing withholds.
func (h *linuxHost) openAfter(item monitoring.Item) (names []string) {
	for range 12 {
		var r monitoring.Report
		plan := h.plan()
		for _, a := range slices.Concat(plan.Assignments, plan.Relayed) {
			e := monitoring.Entry{Monitor: a.Monitor, Node: a.Node, Revision: a.Revision, At: time.Now(), Result: monitoring.Result{item}}
			if a.Target == nil {
				e.Result = slices.Clone(h.results[a.Monitor])
			}
			r.Entries = append(r.Entries, e)
		}
		h.s.Must(h.s.Leader().Monitors.Report(h.s.Context(), futago.Agent{ID: "agent"}, r))
		time.Sleep(time.Minute)
	}
	for _, a := range h.s.Alerts(alert.Query{}) {
		if a.Node == "n1" && a.Withheld == "" {
			names = append(names, string(a.Priority)+" "+a.Name)
		}
	}
	return names
}

func TestSimServiceHasOneAlert(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newLinuxHost(s, "systemd_units")
		h.failedUnits()
		want := func(item monitoring.Item, alerts ...string) {
			t.Helper()
			if got := h.openAfter(item); !slices.Equal(got, alerts) {
				t.Errorf("got the alerts %q, want %q", got, alerts)
			}
		}
		if notes := useLocally(s, "mariadb", "", "n1"); !strings.Contains(notes, "needs an account") {
			t.Errorf("without an account, the warnings are %q", notes)
		}
		useLocally(s, "mariadb-replication", "", "n1")
		want(monitoring.Item{}, "unknown mariadb-connections")

		if notes := useLocally(s, "mariadb", "pw-first", "n1"); strings.Contains(notes, "account") {
			t.Errorf("with an account, the warnings are %q", notes)
		}
		want(monitoring.Item{Outcome: monitoring.NoData, SignIn: monitoring.Denied}, "unknown mariadb-connections")
		rejected := monitoring.Item{Outcome: monitoring.NoData, SignIn: monitoring.Denied}.Saying(alertfact.SignInRejected.New("mysql", "futago", ""))
		want(rejected, "warning mariadb-connections")
		h.failedUnits("db.service")
		want(monitoring.Item{Outcome: monitoring.Failed, SignIn: monitoring.Unreached}, "critical mariadb-connections")
		h.failedUnits()
		want(monitoring.Item{}.With("used_percent", 1).With("oldest_seconds", 0).With("dump_seconds", 0).With("wait_seconds", 0).With("lag_seconds", 0))
	})
}

func TestSimAgentGetsOnlyItsOwnAccounts(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newLinuxHost(s)
		s.AddNodes("n2", "n3")
		if notes := useLocally(s, "postgresql", "pw-others", "n2", "n3"); !strings.Contains(notes, "2 hosts receive the same password") {
			t.Errorf("the warnings are %q", notes)
		}
		useLocally(s, "postgresql", "pw-old", "n1")
		useLocally(s, "postgresql", "pw-own", "n1")
		useLocally(s, "redis", "pw-dropped", "n1")
		_, err := s.Services().Monitors.UseTemplate(s.Context(), tasktest.Actor(), templates.TemplateIntent{Template: "redis", Names: []string{"n1"}, Action: templates.Drop})
		s.Must(err)
		plan := h.plan()
		doc, err := json.Marshal(plan)
		s.Must(err)
		plan.Relayed = slices.DeleteFunc(plan.Relayed, func(a monitoring.Assignment) bool { return a.Request != "" }) // a new password is tried at once
		if got := slices.Compact(regexp.MustCompile(`pw-\w+`).FindAllString(string(doc), -1)); len(plan.Relayed) != 7 || !slices.Equal(got, []string{"pw-own"}) {
			t.Errorf("%d checks have the passwords %q", len(plan.Relayed), got)
		}
		if monitoring.Address(&plan.Relayed[1].Target.Node) != "127.0.0.1" || plan.Relayed[1].Unit != "db.service" {
			t.Errorf("got %+v", plan.Relayed[1])
		}
	})
}

// passwordsByPort returns the passwords of a plan's SQL checks.
func passwordsByPort(plan monitoring.Plan) (list []string) {
	for _, a := range plan.Relayed {
		list = append(list, fmt.Sprint(a.Check.SQL.Port, " ", string(a.Check.SQL.Password)))
	}
	slices.Sort(list)
	return slices.Compact(list)
}

func TestSimNamedUseHasItsOwnAccount(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newLinuxHost(s)
		_, err := s.Services().Monitors.UseTemplate(s.Context(), tasktest.Actor(), templates.TemplateIntent{
			Template: "postgresql", Names: []string{"n1"}, Use: "reports", Values: futago.TemplateValues{"via": "_agent", "port": "5433"},
			Account: &monitoring.Login{User: "futago", Password: "pw-second"},
		})
		s.Must(err)
		useLocally(s, "postgresql", "", "n1")
		if got := passwordsByPort(h.plan()); !slices.Equal(got, []string{"5433 pw-second"}) {
			t.Errorf("without an account of the first use, the checks sign in with %q", got)
		}
		useLocally(s, "postgresql", "pw-first", "n1")
		if got := passwordsByPort(h.plan()); !slices.Equal(got, []string{"5432 pw-first", "5433 pw-second"}) {
			t.Errorf("the checks sign in with %q", got)
		}
	})
}

// denyingHost is a host whose agent refuses network checks.
type denyingHost struct{ *linuxHost }

func (h denyingHost) Presence(node futago.FacilityID) monitoring.Presence {
	p := h.linuxHost.Presence(node)
	p.Relays = false
	return p
}

func TestSimAgentThatDeniesRelayGetsNoPassword(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newLinuxHost(s)
		useLocally(s, "postgresql", "pw-own", "n1")
		s.SetAgents(denyingHost{h})
		denied := h.plan()
		if got := passwordsByPort(denied); !slices.Equal(got, []string{"5432 " + futago.Masked}) || !denied.Relayed[0].Understood() {
			t.Errorf("the agent gets %q", got)
		}
		s.SetAgents(h)
		if plan := h.plan(); plan.Revision == denied.Revision || !slices.Equal(passwordsByPort(plan), []string{"5432 pw-own"}) {
			t.Errorf("once it relays, it gets %q at revision %s", passwordsByPort(plan), plan.Revision)
		}
	})
}

func TestSimDismissalStays(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("n1")
		for _, d := range []discovery.OfferDismissal{{Template: "redis"}, {Template: "nginx"}, {Template: "redis"}, {Template: "nginx", Undo: true}} {
			d.Node = "n1"
			s.Must(s.Services().Monitors.DismissOffer(s.Context(), tasktest.Actor(), d))
		}
		records, err := s.Services().Monitors.ScanRecords()
		s.Must(err)
		if got, _, err := discovery.Dismissals.Get(s.Context(), records, "n1"); err != nil || !slices.Equal(got, []string{"redis"}) {
			t.Errorf("got %q, %v", got, err)
		}
	})
}

func TestSimLogMonitorRaisesItsOwnAlert(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		h := newLinuxHost(s)
		send := func(text string) {
			h.plan()
			e := monitoring.Entry{Monitor: "app", Node: "n1", At: time.Now(), Line: &monitoring.Line{File: "app.service", Text: text, Severity: "err"}}
			s.Must(s.Leader().Monitors.Report(s.Context(), futago.Agent{ID: "agent"}, monitoring.Report{Entries: []monitoring.Entry{e}}))
			time.Sleep(time.Minute)
		}
		s.Set(monitoring.Monitors, `{"name":"app","on":"n1","every":"1h","log":{"journal":{}}}`)
		send("before the alert was asked for")
		s.Set(monitoring.Monitors, `{"name":"app","on":"n1","every":"1h","runbook":"call Ann","log":{"journal":{},"alert":{"priority":"critical","expire":"10m"}}}`)
		send("disk lost")
		send("disk still lost")
		time.Sleep(15 * time.Minute)
		got := h.ops.Notices("app")
		if len(got) != 2 || got[0].Priority != alert.Critical || got[0].Message != "disk lost" || got[0].Runbook != "call Ann" || got[1].Reason != alert.Expired {
			t.Errorf("got %+v", got)
		}
	})
}
