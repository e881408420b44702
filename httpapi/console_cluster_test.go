package httpapi_test

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

func TestConsole_Cluster(t *testing.T) {
	s := newServer(t)
	s.fake.switches = tookOver()
	s.fake.switches[1].Detail = hostile
	second := futago.Outcome{Fault: futago.Fault{Part: futago.PartDisk, Member: "b"}, Service: futago.ServiceStops, Lost: futago.LossAlone}
	s.fake.forecast.Outcomes = []futago.Outcome{{
		Fault: futago.Fault{Part: futago.PartHost, Member: "a"}, Service: futago.ServiceGoesOn, Leader: "b", Lost: futago.LossNothing,
		Writes: futago.Pause{About: futago.Duration(2 * time.Second)}, Action: "bring the host back", Then: []futago.Outcome{second},
	}}
	got := s.page(t, "/cluster")
	wantOrder(t, got, "<title>FULL – ", ">FULL</div>", "leader <strong>a</strong>", `databases <strong class="eq-equal">equal</strong>`,
		`class="diagram"`, ">Manager a<", ">leader<", ">Manager b<", ">standby<", ">Third vote<",
		"host of manager a", "continues on b", "2.0 s", "bring the host back", "disk of manager b", "writes acknowledged by one manager",
		"b → a", "process exited", "killed by signal 9", "3 ms", "160 ms", "12 ms", "7 ms", "182 ms", "cluster started")
	wantContains(t, got, "syslog/udp", "1\u202f234\u202f567")
	wantHarmless(t, "/cluster", got)
	if strings.Contains(got, `name="verb"`) || strings.Contains(got, "the <strong>standby</strong>") {
		t.Error("a viewer has buttons, or the leader calls itself the standby")
	}

	s.clock.add(2 * time.Second)
	s.fake.status.Members[1] = futago.MemberStatus{Member: "b", Address: "host-b:7700", Problem: "refused"}
	s.fake.status.Maintenance = []futago.Maintenance{{Member: "b", Until: at.Add(time.Hour), By: "mai", Reason: hostile}}
	s.fake.switches = nil
	for term := uint64(30); term > 0; term-- {
		s.fake.switches = append(s.fake.switches, futago.Switch{Term: term, To: "b", Cause: futago.CauseHung, Detect: -7e6, Elect: 9e6})
	}
	got = s.page(t, "/cluster")
	wantContains(t, got, ">maintenance</span>", `until <time datetime="2026-11-22T04:00:00Z"`, "by <bdi>mai</bdi>", `href="/cluster?before=11#history"`, `"Detection" class="n">–`, "<b>9 ms</b>")
	wantHarmless(t, "/cluster", got)
	if strings.Contains(got, "unreachable") || strings.Contains(got, "<bdi>refused") {
		t.Error("maintenance is shown as a fault")
	}
	if n := strings.Count(s.page(t, "/cluster?before=11"), "process hung"); n != 10 {
		t.Errorf("the second page has %d failovers, want 10", n)
	}
	s.fake.readErr = futago.Errorf(futago.CodeUnavailable, "this member is starting")
	wantContains(t, s.page(t, "/cluster"), ">FULL</div>", "this member is starting")
}

func TestConsole_OperateCluster(t *testing.T) {
	s := newServer(t)
	form := url.Values{"key": {formKey}, "verb": {"maintenance"}, "host": {"b"}, "for": {"2h"}, "reason": {"new disk"}}
	for _, change := range []url.Values{{"host": {"w"}}, {"verb": {"seize"}}, {"for": {"soon"}}, {"for": {"0s"}}, {"reason": {strings.Repeat("あ", 201)}}} {
		invalid := maps.Clone(form)
		maps.Copy(invalid, change)
		wantStatus(t, s.press(t, futago.RoleAdmin, "/cluster", invalid), http.StatusUnprocessableEntity)
	}
	press := func(verb string) {
		t.Helper()
		form.Set("verb", verb)
		wantStatus(t, s.press(t, futago.RoleOperator, "/cluster", form), http.StatusForbidden)
		wantStatus(t, s.press(t, futago.RoleAdmin, "/cluster", form), http.StatusSeeOther)
	}
	cluster := func(role futago.Role) string {
		return string(s.do(t, request{path: "/cluster", token: s.tokens[role]}).body)
	}
	wantContains(t, cluster(futago.RoleOperator), "A switchover or maintenance needs an admin.")
	wantContains(t, cluster(futago.RoleAdmin), "Its failover groups move to the other host.")
	press("maintenance")
	if m, _ := s.fake.status.InMaintenance("b"); !m.Until.Equal(at.Add(2*time.Hour)) || m.Reason != "new disk" || s.fake.forced {
		t.Errorf("maintenance %+v, forced %t", m, s.fake.forced)
	}
	wantContains(t, cluster(futago.RoleAdmin), `value="end-maintenance"`)
	press("end-maintenance")
	press("switch")
	if s.fake.status.Maintenance != nil || s.fake.leader != "b" {
		t.Errorf("maintenance %v, leader %s", s.fake.status.Maintenance, s.fake.leader)
	}
}

// everyMinute has two schedules that are due each minute.
type everyMinute struct{ *fake }

func (everyMinute) PlanTriggers(_ context.Context, from, until time.Time, _ batch.PlanLimit) (p futago.TriggerPlan, _ error) {
	for ; from.Before(until); from = from.Add(time.Minute) {
		p.Starts = append(p.Starts, futago.PlannedStart{At: from, Trigger: "poll", Unit: "poll"}, futago.PlannedStart{At: from, Trigger: "off", Unit: "off", Problem: hostile})
	}
	return p, nil
}

func TestConsole_Schedule(t *testing.T) {
	f := newFake()
	s := serveAs(t, f, everyMinute{f})
	wantContains(t, s.page(t, "/schedule"), "There are no triggers.")
	f.triggers = []futago.Trigger{{Name: "poll", Start: futago.JobStart{Unit: "poll"}, Schedule: &futago.Schedule{Cron: "* * * * *"}}}
	f.triggers = append(f.triggers, futago.Trigger{Name: "off", Start: futago.JobStart{Unit: "off"}, Schedule: &futago.Schedule{Cron: "5 22 * * *"}})
	got := s.page(t, "/schedule?days=999")
	wantOrder(t, got, `href="/schedule?days=31&amp;from=2026-12-23T03%3A00%3A00Z"`, `href="/sessions/s1"`, "daily at 22:05", "UTC", "* * * * *", ">300+<", `href="/jobs/poll?at=2026-11-22T03%3a00%3a00Z#plan"`, "will not run")
	wantHarmless(t, "/schedule", got)
	if n := strings.Count(got, "#plan"); n != 6 {
		t.Errorf("%d starts, want 3 of each trigger", n)
	}
	wantContains(t, s.page(t, "/schedule?trigger=poll&from=2026-11-22T03:50:00Z"), "2026-11-22 05:29", "from=2026-11-22T05%3A30%3A00Z")
	wantStatus(t, s.with(t, s.session(t), "GET", "/schedule?from=whenever", nil), http.StatusUnprocessableEntity)
}

func TestConsole_LinkFromAnotherSite(t *testing.T) {
	s := newServer(t)
	for query, want := range map[string]string{
		"next=/alerts/7": "0; url=/sign-in?again&next=%2Falerts%2F7", "": "0; url=/sign-in?again&next=%2F",
		"again&next=/alerts/7": "", "next=/api/v1/backup": "", "next=/jobs/../api/v1/backup": "",
	} {
		if got := s.do(t, request{path: "/sign-in?" + query, header: http.Header{"Sec-Fetch-Site": {"cross-site"}}}).header.Get("Refresh"); got != want {
			t.Errorf("%s: Refresh is %q, want %q", query, got, want)
		}
	}
}
