package manager_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"regexp"
	"time"

	"github.com/futago/futago/agent/identity"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/access/sso/ssotest"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/run/winrm/winrmtest"
)

// sendPreparedRequests sends the operations that need more than an earlier reply.
func (t keyTest) sendPreparedRequests() {
	t.sendSettings()
	t.sendOfAgents()
	t.sendOfMonitoring()
	t.sendOfScans()
	t.sendOfSignIns()
	t.sendOfHosts()
	t.sendOfRecovery()
}

// sendTwice is twice with the operation's own method.
func (t keyTest) sendTwice(id, path, body string) answer {
	return t.twice(id, configWrite{method: t.untested[id].method, path: path, body: body})
}

// field returns the first value of a member in a JSON text.
func (t keyTest) field(text, name string) string {
	t.Helper()
	m := regexp.MustCompile(`"` + name + `": ?"?([^",}]+)`).FindStringSubmatch(text)
	if m == nil {
		t.Fatalf("no %s in %s", name, text)
	}
	return m[1]
}

func (t keyTest) sendSettings() {
	admin := t.managers[0]
	for id, change := range map[string]struct{ path, field, value string }{
		"put-intake-settings": {"settings/intake", "accepted_senders", `["192.0.2.77/32"]`},
		"put-registration":    {"settings/registration", "rules", `[]`},
	} {
		var settings map[string]json.RawMessage
		text, _ := admin.do(200, "GET", change.path, "")
		admin.s.must(json.Unmarshal([]byte(text), &settings))
		settings[change.field] = json.RawMessage(change.value)
		body, err := json.Marshal(settings)
		admin.s.must(err)
		t.sendTwice(id, change.path, string(body))
	}
}

func (t keyTest) sendOfAgents() {
	admin := t.managers[0]
	token := t.field(t.sendTwice("create-agent-token", "agent-tokens", `{"agents":2,"valid":"1h"}`).body, "token")
	_, err := identity.Enrol(t.Context(), identity.Enrolment{Dir: t.TempDir(), Name: "keyed-agent", Token: token})
	admin.s.must(err)
	t.sendTwice("delete-agent", "agents/"+t.field(admin.await("agents", "keyed-agent"), "id"), "")
	tokens, err := admin.s.manager(admin.at).RecordNames(t.Context(), "enrolment token")
	if err != nil || len(tokens) != 1 {
		t.Fatalf("want one enrolment token, got %v, %v", tokens, err)
	}
	t.sendTwice("delete-agent-token", "agent-tokens/"+tokens[0], "")
}

func (t keyTest) sendOfMonitoring() {
	admin := t.managers[0]
	t.sendTwice("dismiss-offer", "offer-dismissals", `{"node":"base","template":"linux-host"}`)

	admin.do(200, "PUT", "templates/keyed", `{"name":"keyed","monitors":[{"name":"keyed-one","disabled":true,"ping":{}},{"name":"keyed-two","disabled":true,"ping":{}}]}`)
	admin.do(200, "POST", "template-uses", `{"template":"keyed","names":["base"]}`)
	admin.do(204, "DELETE", "monitors/keyed-two", "")
	t.sendTwice("update-template", "template-updates", `{"template":"keyed","restore":true}`)

	admin.do(200, "POST", "/api/v2/alerts", `[{"labels":{"alertname":"Keyed"}}]`)
	id := t.field(admin.await("alerts?name=Keyed", "Keyed"), "id")
	t.sendTwice("operate-alerts", "alerts/operations", `{"action":"comment","comment":"seen","ids":[`+id+`]}`)
	t.sendTwice("delete-series", "series/delete", `{"match":"{job=\"keyed\"}"}`)
}

func (t keyTest) sendOfScans() {
	admin := t.managers[0]
	const quiet = `"no_tcp":true,"no_dns":true,"snmp_port":1`
	found := "scans/" + t.field(t.sendTwice("start-scan", "scans", `{"ranges":["127.0.9.77"],`+quiet+`}`).body, "id")
	admin.await(found, `"complete"`)
	again := t
	again.repeatEffect = effect.Unchanged // it stores what is still missing
	again.sendTwice("accept-scan", found+"/accept", `{"no_dependencies":true}`)
	slow, _ := admin.do(200, "POST", "scans", `{"ranges":["127.0.10.0/24"],"rate":1,`+quiet+`}`)
	t.sendTwice("stop-scan", "scans/"+t.field(slow, "id")+"/stop", "")
}

func (t keyTest) sendOfSignIns() {
	admin := t.managers[0]
	provider := ssotest.New(t.T)
	provider.Change(func(p *ssotest.State) { p.DeviceUser = "ann" })
	admin.do(200, "PUT", "oidc-providers/sso", fmt.Sprintf(`{"name":"sso","issuer":%q,"ca":%q,"client_id":"futago","client_secret":%q,"groups":[{"name":"ops","role":"operator"}]}`,
		provider.URL, provider.CA, ssotest.ClientSecret))
	anyone := remote{s: admin.s, at: admin.at}
	code, _ := anyone.do(200, "POST", sso.DevicePath, "")
	anyone.do(200, "POST", sso.DevicePollPath, code)
	t.sendTwice("end-oidc-session", "oidc-sessions/"+t.field(admin.await("oidc-sessions", "ann"), "id"), "")

	admin.do(201, "POST", "users", `{"name":"pipeline-user","role":"admin","password":"a long password"}`)
	for i := range t.managers {
		t.managers[i].authorization = "Basic " + base64.StdEncoding.EncodeToString([]byte("pipeline-user:a long password"))
	}
	t.sendTwice("change-own-password", "password", `{"current":"a long password","password":"a long password"}`)
}

func (t keyTest) sendOfHosts() {
	admin := t.managers[0]
	admin.do(204, "PUT", "groups/balanced", `{"name":"balanced","resources":[{"name":"http","virtual_service":{"address":"192.0.2.30","port":80,"real_servers":[{"address":"192.0.2.31"}]}}]}`)
	t.sendTwice("operate-real-server", "virtual-services/operations", `{"verb":"drain","service":"balanced","server":"192.0.2.31"}`)

	admin.do(200, "PUT", "fence-devices/keyed", fmt.Sprintf(`{"name":"keyed","host":%q,"agent":"fence_absent"}`, admin.at.Peer()))
	t.sendTwice("drill-fence", "fence/drill", `{"device":"keyed","force":true}`)
	admin.do(204, "DELETE", "fence-devices/keyed", "")

	windows := &winrmtest.Server{}
	n := windows.Start(t.T)
	n.ID = "win1"
	admin.s.putWithSecrets(admin.at, n)
	t.repeatStatus = 409 // the host's reply is not stored
	t.sendTwice("call-winrm", "winrm-operations", `{"node":"win1","action":"invoke","resource":"Win32_OperatingSystem","method":"Reboot"}`)
	if got := windows.Count("Reboot"); got != 1 {
		t.Errorf("the host got %d calls", got)
	}
}

func (t keyTest) sendOfRecovery() {
	t.sendTwice("confirm-clock", "clock/confirm", `{"member":"a"}`)
	t.sendTwice("end-safe-mode", "safe-mode/end", "")
	t.sendTwice("replay", "replays", `{"history":"0123456789abcdef","member":"a","after":0,"through":1,"summary":"nothing was missing"}`)
	t.sendTwice("purge-events", "purge", fmt.Sprintf(`{"before":%q,"kinds":["syslog"]}`, time.Now().Format(time.RFC3339)))
	t.sendTwice("put-third-vote", "third-vote", `{}`)
}
