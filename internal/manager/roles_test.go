package manager_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

const formType = "application/x-www-form-urlencoded"

// newAdmin starts a pair and returns an admin at its leader.
func newAdmin(t *testing.T) remote {
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister).steadyPair()
	return s.awaitRecords(s.leader(futago.MemberA))
}

func (r remote) withRole(name, fields string) remote {
	r.s.t.Helper()
	r.do(200, "PUT", "roles/"+name, fmt.Sprintf(`{"name":%q,%s}`, name, fields))
	return r.s.withToken(r.at, name)
}

func (r remote) start(unit string) string {
	var started struct{ ID string }
	reply, _ := r.do(201, "POST", "sessions", `{"unit":"`+unit+`"}`)
	r.s.must(json.Unmarshal([]byte(reply), &started))
	return "sessions/" + started.ID
}

func (r remote) await(path, text string) (reply string) {
	r.s.t.Helper()
	r.s.eventually(text+" in "+path, func() error {
		reply, _ = r.do(200, "GET", path, "")
		if !strings.Contains(reply, text) {
			return fmt.Errorf("got %.1000s", reply)
		}
		return nil
	})
	return reply
}

// builtInOnly matches the routes below admin that deliberately have no permission.
// A role that sees only some groups would take a host in maintenance for empty.
var builtInOnly = regexp.MustCompile(`^/api/v1/(backup-schedules|certificates|channel-status|destinations|destination-status|sites|directories|discoveries|displays|endpoints|fence|fence-devices|guest-status|guests|maintenance|milestones|oidc-providers|outcomes/maintenance|pairs|references|replays|retention-policies|roles|scans|series|tzdata-releases|whoami|winrm-operations)(/|$)`)

// TestEveryRouteForCustomRoles takes the routes from the OpenAPI document, so it covers new ones.
func TestEveryRouteForCustomRoles(t *testing.T) {
	tier.Lab(t)
	admin := newAdmin(t)
	var doc struct {
		Paths map[string]map[string]struct {
			Role       string `json:"x-futago-role"`
			Permission string `json:"x-futago-permission"`
		}
	}
	text, _ := admin.do(200, "GET", "/openapi.json", "")
	admin.s.must(json.Unmarshal([]byte(text), &doc))
	levels, roles := []string{"read", "operate", "write"}, map[string]remote{"": admin.withRole("nothing", `"permissions":{}`)}
	for _, methods := range doc.Paths {
		for _, op := range methods {
			if kind, level, ok := strings.Cut(op.Permission, ":"); ok && roles[op.Permission].s == nil {
				roles[op.Permission] = admin.withRole(kind+"-"+level, fmt.Sprintf(`"permissions":{%q:%q}`, kind, level))
			}
		}
	}
	for route, methods := range doc.Paths {
		// The unknown parameter makes a permitted request fail without effect.
		path := regexp.MustCompile(`\{\w+\}`).ReplaceAllString(route, "9") + "?unknown=1"
		ownAccount := route == "/api/v1/whoami" || route == "/api/v1/password" || route == "/api/v1/logins" || route == "/api/v1/timeline"
		for method, op := range methods {
			if op.Permission == "" && !ownAccount && op.Role != "admin" && op.Role != "" && !builtInOnly.MatchString(route) {
				t.Errorf("%s %s is open to the role %s, but no custom role can be granted it", method, route, op.Role)
			}
			needKind, needLevel, _ := strings.Cut(op.Permission, ":")
			for has, c := range roles {
				want := 403
				if kind, level, _ := strings.Cut(has, ":"); ownAccount ||
					has != "" && op.Role != "admin" && kind == needKind && (method == "get" || level != "read") && slices.Index(levels, level) >= slices.Index(levels, needLevel) {
					want = 422
				}
				readsOneRun := method == "get" && strings.HasPrefix(route, "/api/v1/runs/{name}")
				if readsOneRun && (has == "jobs:operate" || has == "jobs:write") { // those of its jobs
					want = 422
				}
				if got := c.status(strings.ToUpper(method), path, ""); got != want {
					t.Errorf("%s %s with %q: got %d, want %d", method, route, has, got, want)
				}
			}
		}
	}
	for page := range strings.FieldsSeq("/metrics /audit /alerts /events /part/events /agents /nodes /sessions /jobs /runs/x /calendars /groups /monitors /silences /wall /part/unhandled") {
		roles[""].do(403, "GET", page, "")
	}
	roles[""].do(200, "GET", "/", "")
	roles["groups:operate"].do(403, "POST", "groups/"+futago.ManagersGroup+"/operations", `{"verb":"move"}`)
	const draft = `{"rules":[{"name":"r","event":{"pattern":"x"}}]}`
	roles["rules:write"].do(403, "POST", "rule-tests", draft)
	admin.withRole("author", `"permissions":{"rules":"write","events":"read"}`).do(200, "POST", "rule-tests", draft)
	admin.do(409, "DELETE", "roles/nothing", "")
	admin.do(422, "POST", "tokens", `{"name":"t","role":"missing"}`)
	for _, fields := range []string{
		`{"users":"write"}`, `{"jobs":"all"}`, `{"groups":"write"}`, `{"monitors":"write"},"run_as":["a"]`,
		`{"nodes":"write"},"scopes":["ALL"]`, `{"jobs":"read"},"scopes":["ALL"]`, `{},"scopes":[]`,
	} {
		admin.do(422, "PUT", "roles/x", `{"name":"x","permissions":`+fields+`}`)
	}
}

// A limited role's job names nothing outside the limits, and an alert shows no job output without the permissions for it.
func TestLimitedRole_References(t *testing.T) {
	tier.Lab(t)
	admin := newAdmin(t)
	_, start := admin.s.enrolMonitored(t, admin.at)
	start()
	for name, on := range map[string]string{"own": "n1", "wide": "ALL", "foreign": "n2"} {
		admin.do(200, "PUT", "monitors/"+name, fmt.Sprintf(`{"name":%q,"on":%q,"disabled":true,"cpu":{}}`, name, on))
	}
	unit := func(job string) string { return `{"id":"web-m","jobs":[{"id":"j","on":"n1",` + job + `}]}` }
	c := admin.withRole("web", `"permissions":{"jobs":"write","triggers":"write"},"scopes":["n1"],"units":["web-*"]`)
	for name, want := range map[string]int{"own": 200, "wide": 200, "foreign": 403, "later": 403} {
		c.do(want, "PUT", "jobs/web-m", unit(`"monitor":{"name":"`+name+`"}`))
	}
	waits := unit(`"run":{"command":"true"},"when":{"any":[{"all":[{"unit":"payroll"}]}]}`)
	c.do(403, "PUT", "jobs/web-m", waits)
	admin.do(200, "PUT", "jobs/web-m", waits)
	c.do(200, "PUT", "jobs/web-m", strings.Replace(waits, "true", "false", 1))
	admin.do(200, "PUT", "jobs/web-m", unit(`"monitor":{"name":"foreign"}`))
	c.do(403, "POST", "sessions", `{"unit":"web-m"}`)
	c.do(403, "PUT", "triggers/t", `{"name":"t","start":{"unit":"web-m"},"schedule":{"cron":"0 0 1 1 *"}}`)

	admin.do(200, "PUT", "jobs/web-m", unit(`"run":{"command":"true"}`))
	admin.do(204, "PUT", "triggers/e", `{"name":"e","disabled":true,"start":{"unit":"web-m"},"event":{"from":["n1","n2"]}}`)
	admin.do(204, "PUT", "triggers/f", `{"name":"f","disabled":true,"start":{"unit":"web-m"},"file":{"on":"n2","path":"/in/*"}}`)
	admin.do(200, "PUT", "monitors/wide", `{"name":"wide","on":"ALL","disabled":true,"cpu":{},"overrides":[{"on":"n2","disabled":true},{"on":"n1","disabled":true}]}`)
	reader := admin.withRole("reader", `"permissions":{"monitors":"read","triggers":"write","events":"read"},"scopes":["n1"],"units":["web-*"]`)
	for _, path := range []string{"triggers", "triggers/e", "monitors", "monitors/wide"} {
		if got, _ := reader.do(200, "GET", path, ""); strings.Contains(got, "n2") || !strings.Contains(got, `"n1"`) {
			t.Errorf("%s: %s", path, got)
		}
	}
	if got, _ := reader.do(403, "DELETE", "triggers/e", ""); strings.Contains(got, "n2") {
		t.Errorf("the refusal names the node: %s", got)
	}

	admin.do(200, "PUT", "jobs/web-m", unit(`"run":{"command":"echo sal''ary; exit 9"}`))
	admin.start("web-m")
	id := regexp.MustCompile(`"id":(\d+)`).FindStringSubmatch(admin.await("alerts?name=job-failed", "salary"))[1]
	for i, more := range []string{``, `,"jobs":"read"`, `,"runs":"read"`, `,"jobs":"read","runs":"read"`} {
		c := admin.withRole(fmt.Sprint("r", i), `"permissions":{"alerts":"read"`+more+`}`)
		for _, path := range []string{"alerts", "alerts/" + id, "/alerts/" + id} {
			if got := c.await(path, "job-failed"); strings.Contains(got, "salary") != (i == 3) {
				t.Errorf("%s with alerts%s: %s", path, more, got)
			}
		}
	}
}

func TestCutOffManagerHasNoRemoteAdmin(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := newSite(t, member.ThirdVoteManager)
	s.start(futago.MemberA)
	s.join(futago.MemberA, futago.MemberB)
	s.start(futago.MemberB)
	admin := s.withToken(s.leader(futago.MemberA), "admin")
	admin.do(200, "GET", "users", "")
	s.mustStop(admin.at.Peer())
	s.require("no admin rights", func() error {
		if got := admin.status("GET", "users", ""); got != 503 {
			return fmt.Errorf("status %d", got)
		}
		return nil
	})
	for path, want := range map[string]int{"audit": 503, "backup": 503, "diag": 503, "tokens": 503, "/audit": 403, "status": 200} {
		admin.do(want, "GET", path, "")
	}
	s.rest(admin.at, 200, "GET", "/users", "")
	s.start(admin.at.Peer())
	s.leader(admin.at)
	admin.do(200, "GET", "users", "")
}

func TestLimitedRole(t *testing.T) {
	admin := newAdmin(t)
	s := admin.s
	const ownJob = `"on":"mine1","run":{"command":"true","user":"deploy"}`
	unit := func(id, job string) string { return `{"id":"` + id + `","jobs":[{"id":"j",` + job + `}]}` }
	trap := func(team string) {
		s.sendAs(team+"1", "from "+team, admin.at)
		s.recorded(admin.at, "from "+team)
	}
	admin.do(200, "PUT", "rules/r", `{"name":"r","priority":"critical","event":{"pattern":"from"}}`)
	target := httptest.NewServer(nil) // a report lists only checks that have a result
	defer target.Close()
	_, port, _ := strings.Cut(target.Listener.Addr().String(), ":")
	sessions := map[string]string{}
	for _, team := range []string{"mine", "foreign"} {
		put := func(want int, path, body string) {
			admin.do(want, "PUT", strings.ReplaceAll(path, "mine", team), strings.ReplaceAll(body, "mine", team))
		}
		put(200, "nodes/mine1", `{"id":"mine1","platform":"linux","host_names":["mine1"]}`)
		put(200, "scopes/mine", `{"id":"mine","nodes":["mine1"]}`)
		put(200, "jobs/mine", unit("mine", ownJob))
		put(204, "triggers/mine", `{"name":"mine","start":{"unit":"mine"},"schedule":{"cron":"0 0 1 1 *"}}`)
		put(200, "monitors/mine", `{"name":"mine","on":"mine","every":"1s","tcp":{"host":"127.0.0.1","port":`+port+`}}`)
		sessions[team] = admin.start(team)
		trap(team)
	}
	admin.do(200, "PUT", "jobs/other", unit("other", strings.Replace(ownJob, "true", "foreign", 1)))
	admin.start("other") // on the role's node
	admin.do(200, "PUT", "jobs/mine-root", unit("mine-root", `"on":"mine1","run":{"command":"true"}`))
	c := admin.withRole("team", `"scopes":["mine"],"units":["mine*"],"run_as":["deploy"],"permissions":{"events":"operate","alerts":"operate",
		"nodes":"read","agents":"read","monitors":"read","runs":"operate","jobs":"write","triggers":"write"}`)

	for list := range strings.FieldsSeq(`events events?text=from events?facility=ALL alerts nodes scopes repository repository?format=csv monitors monitors?limit=1 monitor-status
		reports/availability?by=check reports/availability?by=monitor reports/availability.csv?by=scope reports/jobs reports/jobs.csv /reports /reports/jobs /schedule
		runs runs?limit=2 jobs sessions sessions?limit=2 triggers trigger-plan?from=2099-12-31T12:00:00Z / /alerts /events /nodes /jobs /sessions
		/wall /monitors /alerts?format=csv /nodes?format=csv /nodes?format=ids /part/names?kinds=nodes,scopes,monitors,jobs,triggers`) {
		admin.await(list, "foreign")
		if got := c.await(list, "mine"); strings.Contains(got, "foreign") {
			t.Errorf("%s shows too much: %s", list, got)
		}
	}
	for _, path := range []string{"events?facility=foreign1", "/nodes/mine1", "/jobs/mine", "/" + sessions["mine"], "/agents", "/part/status"} {
		if got, _ := c.do(200, "GET", path, ""); strings.Contains(got, "foreign") {
			t.Errorf("%s shows too much: %s", path, got)
		}
	}
	stream := c.open("GET", "events/stream", "")
	defer stream.Body.Close()
	s.sendAs("foreign1", "first", admin.at)
	s.recorded(admin.at, "first")
	s.sendAs("mine1", "second", admin.at)
	lines := bufio.NewScanner(stream.Body)
	for lines.Scan() && !strings.HasPrefix(lines.Text(), "data:") {
	}
	if !strings.Contains(lines.Text(), `"second"`) {
		t.Errorf("the stream sent %s", lines.Text())
	}

	first := func(path, field string) string {
		return regexp.MustCompile(`"` + field + `":"?([^",]+)`).FindStringSubmatch(admin.await(path, field))[1]
	}
	for team, allowed := range map[string]bool{"mine": true, "foreign": false} {
		fill := strings.NewReplacer("TEAM", team, "SESSION", sessions[team], "EVENT", first("events?facility="+team, "id"),
			"ALERT", first("alerts?name=r&on="+team, "id"), "RUN", url.PathEscape(first(sessions[team], "run")))
		for line := range strings.Lines(fill.Replace(`GET events/EVENT
			GET /events/EVENT
			GET event-notes?id=EVENT
			POST event-notes {"action":"confirm","ids":[EVENT]}
			GET alerts/ALERT
			POST alerts/operations {"action":"acknowledge","ids":[ALERT]}
			POST /alerts verb=comment&comment=c&alert=ALERT&key=01234567890123456789
			GET nodes/TEAM1
			GET scopes/TEAM
			GET monitors/TEAM
			GET runs/RUN
			GET runs/RUN/output
			GET jobs/TEAM
			GET jobs/TEAM/plan
			GET SESSION
			POST SESSION/operate {"verb":"hold"}
			POST /SESSION verb=release&key=01234567890123456789
			POST runs/RUN/stop {}
			POST sessions {"unit":"TEAM"}
			POST business-days {"unit":"TEAM","day":"2026-12-01"}
			POST runs {"nodes":["TEAM"],"command":"true","user":"deploy"}
			GET triggers/TEAM
			PUT triggers/TEAM {"name":"TEAM","start":{"unit":"mine"},"event":{"from":["mine"],"pattern":"never"}}
			PUT triggers/t {"name":"t","start":{"unit":"TEAM"},"schedule":{"cron":"0 0 1 1 *"}}
			POST triggers [{"name":"t","start":{"unit":"mine"},"event":{"from":["TEAM"],"pattern":"never"}}]
			DELETE triggers/TEAM
			POST jobs [` + unit("mine2", `"start":{"unit":"TEAM"}`) + `]
			PUT jobs/mine2 ` + unit("mine2", strings.Replace(ownJob, "mine1", "TEAM", 1)) + `
			PUT jobs/TEAM3 ` + unit("TEAM3", ownJob) + `
			DELETE jobs/TEAM3`)) {
			words, kind := append(strings.SplitN(strings.TrimSpace(line), " ", 3), ""), "application/json"
			if words[1][0] == '/' {
				kind = formType
			}
			if got := c.status(words[0], words[1], words[2], "Content-Type", kind); allowed && got >= 400 || !allowed && got != 403 && got != 404 {
				t.Errorf("%s: got %d", words, got)
			}
		}
	}
	c.do(403, "POST", "runs", `{"nodes":["mine1"],"command":"true"}`)
	c.do(403, "POST", "sessions", `{"unit":"mine-root"}`)
	c.do(204, "PUT", "triggers/t", `{"name":"t","start":{"unit":"mine"},"schedule":{"cron":"0 0 1 1 *"}}`)
	c.do(200, "POST", "triggers/t/operate", `{"verb":"cancel"}`)
	c.do(403, "POST", "triggers/foreign/operate", `{"verb":"cancel"}`)
	c.do(403, "PUT", "triggers/t", `{"name":"t","start":{"unit":"mine"},"event":{"pattern":"x"}}`)
	for _, job := range []string{
		strings.Replace(ownJob, "deploy", "root", 1), `"start":{"unit":"mine-root"}`, `"on":"mine1","transfer":{"from":"mine1","path":"/a","directory":"/b","user":"deploy"}`,
	} {
		c.do(403, "PUT", "jobs/mine2", unit("mine2", job))
	}
}

func TestBindingApproval(t *testing.T) {
	admin := newAdmin(t)
	const unit = `{"id":"u","jobs":[{"id":"gate","approval":{"question":"q","users":["token approver"],"binding":true}},
		{"id":"next","when":{"job":"gate"},"approval":{"question":"q"}}]}`
	operator, approver := admin.s.withToken(admin.at, "operator"), admin.withRole("approver", `"permissions":{"jobs":"operate"}`)
	operator.do(422, "PUT", "jobs/u", strings.Replace(unit, `"users":["token approver"],`, "", 1))
	operator.do(200, "PUT", "jobs/u", unit)
	operate := operator.start("u") + "/operate"
	for _, c := range []remote{operator, admin} {
		for _, op := range []string{
			`"approve","job":"gate"`, `"skip","job":"gate"`, `"end","job":"gate","value":0`, `"stop","job":"gate"`, `"start","job":"next"`, `"stop","value":0`,
		} {
			c.do(403, "POST", operate, `{"verb":`+op+`}`)
		}
		c.do(403, "POST", "sessions", `{"unit":"u","job":"next"}`)
	}
	operator.do(403, "PUT", "jobs/u", strings.Replace(unit, "true", "false", 1))
	operator.do(403, "DELETE", "jobs/u", "")
	operator.do(204, "PUT", "triggers/t", `{"name":"t","start":{"unit":"u"},"schedule":{"cron":"0 0 1 1 *"}}`)
	operator.do(403, "POST", "triggers/t/operate", `{"verb":"skip","job":"gate"}`)
	operator.do(204, "DELETE", "triggers/t", "")
	operator.do(204, "POST", operator.start("u")+"/operate", `{"verb":"stop"}`)
	approver.do(204, "POST", operate, `{"verb":"approve","job":"gate"}`)
	operator.do(204, "POST", operate, `{"verb":"stop","job":"next"}`)
	admin.do(204, "DELETE", "jobs/u?force=true", "")
}

// sendAs sends a syslog message that names a host.
func (s *site) sendAs(host, text string, to futago.MemberID) {
	c, err := new(net.Dialer).DialContext(s.t.Context(), "udp", net.JoinHostPort(s.hosts[to], syslogPort))
	s.must(err)
	defer c.Close()
	_, err = fmt.Fprintf(c, "<30>Nov 22 03:04:05 %s app: %s", host, text)
	s.must(err)
}

func TestSeveralRoles(t *testing.T) {
	tier.Long(t)
	admin := newAdmin(t)
	unit := func(id, on, user string) string {
		return fmt.Sprintf(`{"id":%q,"jobs":[{"id":"j","on":%q,"run":{"command":"true","user":%q}}]}`, id, on, user)
	}
	for _, name := range []string{"web", "db", "pay"} {
		admin.do(200, "PUT", "nodes/"+name, `{"id":"`+name+`","platform":"linux"}`)
		admin.do(200, "PUT", "jobs/"+name, unit(name, name, name))
		admin.withRole(name, fmt.Sprintf(`"permissions":{"jobs":"write","nodes":"read"},"scopes":[%q],"units":[%[1]q],"run_as":[%[1]q]`, name))
	}
	admin.withRole("reader", `"permissions":{"jobs":"read"}`)
	several := admin.s.withToken(admin.at, "reader,web,db")
	several.start("web")
	several.start("db")
	several.do(200, "GET", "jobs/pay", "")
	several.do(403, "POST", "sessions", `{"unit":"pay"}`)
	several.do(200, "PUT", "jobs/db", unit("db", "db", "db"))
	several.do(403, "PUT", "jobs/db", unit("db", "db", "web"))
	several.do(403, "PUT", "jobs/db", unit("db", "web", "web"))
	several.do(403, "GET", "alerts", "")
	if nodes, _ := several.do(200, "GET", "nodes", ""); !strings.Contains(nodes, `"web"`) || !strings.Contains(nodes, `"db"`) || strings.Contains(nodes, `"pay"`) {
		t.Errorf("nodes: %s", nodes)
	}
	for _, role := range []string{"web,admin", "web,absent", "web,"} {
		admin.do(422, "POST", "tokens", `{"name":"t","role":"`+role+`"}`)
	}
}
