package httpapi_test

import (
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func agentOf(name string, serves ...futago.FacilityID) futago.AgentStatus {
	return futago.AgentStatus{
		Agent: futago.Agent{ID: name, Name: name}, Connected: true, Since: at, Address: netip.MustParseAddr("198.51.100.7"),
		HostNames: []string{name + ".example.com"}, Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.9")}, Version: "0.1.0", ClockOffset: futago.Duration(-3 * time.Millisecond), Serves: serves,
	}
}

func TestConsole_Agents(t *testing.T) {
	s := newServer(t)
	away, idle, noted := agentOf("zed"), agentOf("yak"), agentOf("xen", "db1", "db2", "db3", "db4", "db5")
	away.Connected, away.Problem = false, "it stopped polling"
	idle.Problem = "no node is called yak.example.com"
	noted.Problem, noted.ClockOffset = "its clock is wrong by 1m30s", futago.Duration(-90*time.Second)
	s.fake.agents = []futago.AgentStatus{agentOf("abe", "web1"), noted, idle, away}
	got := s.page(t, "/agents")
	wantOrder(t, got, "<b>1</b> not connected", "<b>1</b> without a node", "<b>1</b> with a warning", "<b>1</b> healthy",
		"<bdi>zed</bdi>", "it stopped polling", "<bdi>yak</bdi>", "no node is called", "<bdi>xen</bdi>", " and 2 more", "−1 min 30 s", "<bdi>abe</bdi>", `href="/nodes/web1"`, "-3 ms")
	for search, want := range map[string]string{"YAK.example": "yak", "192.0.2.9+web1": "abe", "clock+wrong": "xen"} {
		got := s.page(t, "/agents?search="+search)
		if !strings.Contains(got, "<bdi>"+want+"</bdi>") || !strings.Contains(got, "1–1 of 1") {
			t.Errorf("search for %s:\n%s", search, got)
		}
	}
	wantContains(t, s.page(t, "/agents?search=nobody"), "No agent matches.")

	// They are asked for once in a while, however many look.
	s.fake.agents = nil
	wantContains(t, s.page(t, "/agents"), "<bdi>zed</bdi>")
	s.clock.add(2 * time.Second)
	wantContains(t, s.page(t, "/agents"), "futago token agent")
	for i := range 250 {
		s.fake.agents = append(s.fake.agents, agentOf(fmt.Sprintf("web%03d", i), "n"))
	}
	s.clock.add(2 * time.Second)
	wantContains(t, s.page(t, "/agents?search=web&page=1"), "101–200 of 250", "<bdi>web100</bdi>", `href="/agents?search=web" rel="prev"`, `href="/agents?page=2&amp;search=web" rel="next"`)
	wantContains(t, s.page(t, "/agents?page=99"), "201–250 of 250")
	s.fake.readErr = futago.Errorf(futago.CodeUnavailable, "there is no leader").WithAction("see futago status")
	s.clock.add(2 * time.Second)
	wantContains(t, s.page(t, "/agents"), "there is no leader</bdi>; see futago status")
}

// site is a repository with a text in every field.
func site(text string) futago.Repository {
	secret := futago.Secret("sealed:abc")
	return futago.Repository{
		Nodes: []futago.Node{
			{
				ID: "db1", Name: text, Description: text, Platform: futago.PlatformLinux, HostNames: []string{"db1", text}, Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.21")},
				Notes: "first\n" + text, Variables: map[string]string{"ROLE": text}, JobSlots: 3,
				SNMP: &futago.SNMPAccess{Version: "3", User: &futago.SNMPUser{Name: text, AuthPass: secret, PrivPass: secret}, Community: secret},
				SSH:  &futago.SSHAccess{User: text, Port: 2222, PrivateKey: secret, Passphrase: secret}, WinRM: &futago.WinRMAccess{User: text, TLS: true, Password: secret},
			},
			{ID: "web1", Platform: futago.PlatformLinux, Unmanaged: true},
			{ID: "sw1", Platform: futago.PlatformNetwork},
		},
		Scopes: []futago.Scope{
			{ID: "SITE", Name: text, Description: text}, {ID: "DB", Parent: "SITE", Nodes: []futago.FacilityID{"db1"}}, {ID: "WEB", Parent: "SITE", Nodes: []futago.FacilityID{"web1"}},
		},
	}
}

func TestConsole_Nodes(t *testing.T) {
	s := newServer(t)
	play(s.fake, "why")
	s.fake.nodes = site("why")
	s.fake.agents = []futago.AgentStatus{agentOf("abe", "db1")}
	s.fake.add(trap(futago.KindSyslog, "disk failed"))
	got := s.page(t, "/nodes?scope=DB")
	wantContains(t, got, `<details data-keep="SITE" open>`, `<a href="/nodes?scope=DB" aria-current="true"`, `<a href="/nodes/db1"><bdi>why</bdi> <span class="sub node-id">db1</span></a>`, `<i class="mark good" role="img" title="abe: `, "1–1 of 1")
	if strings.Contains(got, `"/nodes/web1"`) || strings.Contains(got, "scope=UNREGISTERED") {
		t.Error("there are nodes of other scopes, or scopes that have none")
	}
	wantOrder(t, s.page(t, "/nodes"), `/nodes/db1"`, `/nodes/sw1"`, `/nodes/web1"`, "unmanaged")
	wantContains(t, s.page(t, "/nodes?search=192.0.2.21"), `/nodes/db1"`, "1–1 of 1")

	got = s.page(t, "/nodes/db1")
	wantContains(t, got, `href="/nodes?scope=SITE"`, "version 3, port 161, with a community, user why, with a password, with a key for privacy", "user why, port 2222, with a private key", "user why, port 5986, TLS, with a password",
		"ROLE", "<bdi>first</bdi>\n", "<bdi>abe</bdi>", `href="/runs/n1~dump~1:db1"`, "disk failed")
	for _, secret := range []string{"sealed", "abc<", futago.Masked} {
		if strings.Contains(got, secret) {
			t.Errorf("%q is in the page", secret)
		}
	}
	wantContains(t, s.page(t, "/nodes/sw1"), "No agent serves this node")
	for _, path := range []string{"/nodes/x", "/nodes?scope=x"} {
		if a := s.with(t, s.session(t), "GET", path, nil); a.status != 404 {
			t.Errorf("%s: %d", path, a.status)
		}
	}
}

func TestConsole_Calendars(t *testing.T) {
	s := newServer(t)
	s.fake.calendars["office"] = futago.Calendar{Name: "office", TimeZone: "Asia/Tokyo", Rules: []futago.CalendarRule{{Days: []string{"business day"}, Hours: []string{"09:00-17:00"}, Note: "open"}}}
	wantContains(t, s.page(t, "/calendars"), `<a href="/calendars/office">`, ">operating</span>")
	got := s.page(t, "/calendars/office")
	wantContains(t, got, "November 2026", `<b>1</b>`, "09:00-17:00", `href="/calendars/office?month=2026-10"`, `href="/calendars/office?month=2026-12"`, "business day", "<bdi>open</bdi>")
	wantContains(t, s.page(t, "/calendars/office?month=2027-02"), "February 2027", `data-label="Mon"`)
	wantContains(t, s.page(t, "/calendars/office?month=0001-99"), "November 2026")
	if a := s.with(t, s.session(t), "GET", "/calendars/x", nil); a.status != 404 {
		t.Errorf("status %d", a.status)
	}
}

// TestConsole_HostileTexts: nothing that anybody has written takes effect in a page.
func TestConsole_HostileTexts(t *testing.T) {
	s := newServer(t)
	play(s.fake, hostile)
	s.fake.nodes = site(hostile)
	s.fake.jobs.units = []futago.JobUnit{askingUnit(hostile)}
	s.fake.jobs.steps = []futago.JobStep{{Job: "a", At: at, Text: hostile, Detail: hostile}}
	s.fake.calendars["office"] = futago.Calendar{Name: "office", Description: hostile, TimeZone: "UTC", Rules: []futago.CalendarRule{{Days: []string{hostile}, Hours: []string{hostile}, Note: hostile}}}
	bad := agentOf(hostile, "db1")
	bad.Problem, bad.Version, bad.Platform = hostile, hostile, futago.Platform(hostile)
	s.fake.agents = []futago.AgentStatus{bad}
	q := url.QueryEscape(hostile)
	for _, path := range []string{
		"/sessions", "/sessions/n1", "/sessions/n1/jobs/dump", "/sessions/n1/jobs/ask", "/sessions/n1/jobs/locks", "/sessions/n1/jobs/copy", "/runs/n1~dump~1:db1",
		"/sessions/n1?job=dump", "/sessions/n1/failures", "/reports/jobs?on=" + q, "/jobs", "/jobs/nightly", "/nodes", "/nodes?scope=SITE", "/nodes/db1", "/agents", "/calendars", "/calendars/office", "/part/alarm",
		"/timeline?severity=debug", "/timeline?on=db1&search=" + q,
		"/sessions?unit=" + q, "/agents?search=" + q, "/nodes?search=" + q, "/jobs/nightly?opt.DAY=" + q + "&part=" + q + "&at=" + q, "/calendars/office?month=" + q,
	} {
		for _, role := range []futago.Role{futago.RoleViewer, futago.RoleOperator} {
			a := s.do(t, request{path: path, token: s.tokens[role]})
			wantStatus(t, a, http.StatusOK)
			wantHarmless(t, path, string(a.body))
		}
	}
}

// TestConsole_Parts: each part that the script renews can be had alone.
func TestConsole_Parts(t *testing.T) {
	s := newServer(t)
	play(s.fake, "why")
	s.fake.nodes = site("why")
	s.fake.jobs.units = []futago.JobUnit{askingUnit("x")}
	for path, parts := range map[string][]string{
		"/sessions": {"sessions"}, "/sessions/n1": {"session"}, "/sessions/n1/jobs/dump": {"job"}, "/runs/n1~dump~1:db1": {"run"},
		"/jobs": {"units"}, "/jobs/nightly": {"of-unit", "grid"}, "/nodes": {"nodes"}, "/nodes/db1": {"agent", "timeline"}, "/timeline": {"timeline"}, "/agents": {"agents"},
	} {
		page := s.page(t, path)
		for _, name := range parts {
			a := s.with(t, s.session(t), "GET", path, http.Header{"Futago-Part": {name}})
			wantStatus(t, a, http.StatusOK)
			if got := string(a.body); strings.Contains(got, "<html") || !strings.Contains(page, `id="`+name+`" data-renew="`) || len(got) < 20 {
				t.Errorf("part %s of %s is\n%s", name, path, got)
			}
		}
		if a := s.with(t, s.session(t), "GET", path, http.Header{"Futago-Part": {"layout"}}); a.status != 404 {
			t.Errorf("%s has a part that it should not have", path)
		}
	}
}
