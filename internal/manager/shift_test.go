package manager_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/agent/shim"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/test/browsertest"
)

const shimVariable = "FUTAGO_TEST_SHIM"

// testShim starts this test binary again, to hold a command of an agent.
func testShim(dir string) *exec.Cmd {
	self, _ := os.Executable() // otherwise the start fails
	cmd := exec.CommandContext(context.Background(), self)
	cmd.Env = append(os.Environ(), shimVariable+"="+dir)
	return cmd
}

func init() {
	if dir := os.Getenv(shimVariable); dir != "" {
		if shim.Hold(dir, os.Stdout, nil) != nil {
			os.Exit(1)
		}
		os.Exit(0)
	}
}

// TestConsoleShift does an operator's work in a browser, against real processes. The API only provides the user,
// the agent and the repair job, and sample data for the screenshots.
func TestConsoleShift(t *testing.T) {
	b, smtp := browsertest.New(t), monitoringtest.NewPeer(t)
	smtp.Serve("", "env PYTHONUNBUFFERED=1 aiosmtpd -n -l 127.0.0.1:$PORT")
	mail := func() string { return smtp.Run("cat env.log") }
	broken := filepath.Join(t.TempDir(), "broken")
	shop := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if _, err := os.Stat(broken); err == nil {
			w.WriteHeader(http.StatusBadGateway)
		}
	}))
	t.Cleanup(shop.Close)
	s := newSite(t, member.ThirdVoteRegister)
	hosts := s.spawnPair()
	admin := s.awaitRecords(s.leader(futago.MemberA))
	at := admin.at
	_, start := s.enrolMonitored(t, at)
	start()
	admin.do(201, "POST", "users", `{"name":"mai","role":"admin","password":"correct horse battery"}`)
	admin.do(200, "POST", "jobs", fmt.Sprintf(`[{"id":"repair","jobs":[
		{"id":"fix","on":"n1","run":{"script":"rm -f %s"}}, {"id":"log","on":"n1","run":{"script":"true"}},
		{"id":"report","on":"n1","when":{"all":[{"job":"fix"},{"job":"log"}]},"run":{"script":"true"}}]}]`, broken))

	base := "https://" + s.addresses(at.Peer()).API // the standby
	b.Open(base + "/nodes")
	b.Inspect("en-sign-in")
	signIn := func() {
		b.Fill("[name=name]", "mai")
		b.Fill("[name=password]", "correct horse battery")
		b.Click(".sign-in button", "")
		b.See(".who", "mai")
	}
	signIn()
	// An operator who is signed in to both managers can follow a link from one to the other.
	b.Open("https://" + s.addresses(at).API + "/cluster")
	signIn()
	b.Eval(fmt.Sprintf("location.assign(%q)", base+"/nodes"))
	b.See("h1", "Nodes")
	save := func(what string) {
		t.Helper()
		b.Click("#save", "")
		b.See(".note.good", "Saved "+what)
		s.awaitEqual()
	}

	b.Open(base + "/config?kind=nodes&new")
	b.Fill("[name=id]", "web1")
	b.Fill("[name=platform]", "linux")
	save("web1")

	b.Open(base + "/config?kind=monitors&on=n1")
	b.Click("#save", "")
	b.See(".note.good", "Added 10 monitors")
	b.Open(base + "/add/check")
	b.Fill("[name=name]", "shop")
	b.Fill("[name=on]", "web1")
	b.Fill("[name=every]", "1ms")
	b.Fill("[name=url]", shop.URL)
	b.Click(`[aria-label="Add to Thresholds"]`, "")
	b.Fill(".limits [name=key]", "status")
	b.Fill(".limits [name=critical]", "499")
	b.Click("#save", "")
	b.See("[data-key=every]:has([aria-invalid]) .warn", "between 1s and 24h")
	b.Inspect("shift-form")
	b.Fill("[name=every]", "1s")
	b.Click("#test", "")
	b.See("#outcome", "status 200")
	save("shop")
	admin.do(200, "PUT", "monitors/shop-port", fmt.Sprintf(`{"name":"shop-port","on":"web1","every":"1s","tcp":{"host":"127.0.0.1","port":%s}}`, strings.TrimPrefix(shop.URL, "http://127.0.0.1:")))

	b.Open(base + "/config?kind=channels&new")
	b.Fill("[name=name]", "ops")
	b.Click("[name=route]", "")
	b.Fill("[name=servers]", fmt.Sprint("127.0.0.1:", smtp.Port))
	b.Fill("[name=from]", "futago@example.com")
	b.Fill("[name=to]", "ops@example.com")
	save("ops")
	b.Open(base + "/config?kind=routes&new")
	b.Fill("[name=name]", "all")
	b.Fill("[name=channels]", "ops")
	b.Fill("[name=group_wait]", "0s")
	save("all")

	// Saving an unedited form changes nothing.
	for path, page := range map[string]string{"monitors/linux-disk": "monitors&name=linux-disk", "channels/ops": "channels&name=ops", "nodes/web1": "nodes&name=web1"} {
		before, _ := admin.do(200, "GET", path, "")
		b.Open(base + "/config?kind=" + page)
		b.Click("#save", "")
		b.See(".note.good", "Nothing changed.")
		if after, _ := admin.do(200, "GET", path, ""); after != before {
			t.Errorf("%s became %s", before, after)
		}
	}
	for kind := range strings.FieldsSeq("calendars certificates dependencies destinations directories guests retention-policies roles rules scopes silences triggers users") {
		b.Open(base + "/config?new&kind=" + kind)
		b.See("#save", "Save")
	}

	s.must(os.WriteFile(broken, nil, 0o600))
	monitoringtest.Await(t, "(?s)Subject:.*shop", mail)

	b.Open(base + "/alerts?name=shop")
	b.Click("input[name=alert]", "")
	b.Click("#alert-form button", "Acknowledge")
	b.See("#toasts", "Acknowledged: 1")
	b.Click(".segments a", "Handled")
	b.See("#alerts", "acknowledged by mai")

	hosts[at].kill()
	at = at.Peer()
	admin.at = at
	b.See("#cluster-line", "leader "+string(at))
	b.See("#cluster-line", "NO-SPARE")
	b.Click("#cluster-line a", "")
	b.See(".diagram", "unreachable")
	b.See("#history", "heartbeat timed out")
	b.Inspect("shift-failover")
	s.awaitReply(at, "/monitor-status?monitor=shop", `"at":`)

	b.Open(base + "/jobs/repair")
	b.Click("button", "Start now")
	b.Click("#confirm button", "Yes")
	b.Until("document.querySelectorAll('.net-graph a.good').length === 3 && document.querySelectorAll('.net-graph svg > path').length === 2")
	var session, run string
	s.must(json.Unmarshal([]byte(b.Eval("location.pathname")), &session))
	b.Click(".net-graph a", "fix")
	b.See("#chosen h2", "fix")
	b.Click("a", "Command")
	b.See("figcaption", "Script")
	s.must(json.Unmarshal([]byte(b.Eval("location.pathname")), &run))
	s.awaitReply(at, "/alerts?resolved=true", `"shop"`)

	b.Open(base + "/nodes/web1?range=3m&monitor=shop")
	b.See("#monitors .is", "ok")
	b.See("#graphs figcaption a", "alert")
	b.Until("document.querySelectorAll('#graphs canvas').length === 3") // latency, status and up
	var corner struct{ X, Y float64 }
	s.must(json.Unmarshal([]byte(b.Eval("document.querySelector('.u-over').getBoundingClientRect().toJSON()")), &corner))
	for i, kind := range []string{"Moved", "Pressed", "Moved", "Released"} {
		b.Call("Input.dispatchMouseEvent", fmt.Sprintf(`{"type":"mouse%s","x":%v,"y":%v,"button":"left","clickCount":1}`, kind, corner.X+float64(100+i/2*100), corner.Y+30))
	}
	b.Until("(q => q.has('from') && q.get('to') - q.get('from') < 90)(new URLSearchParams(location.search))")

	s.send("=disk 12 (sda) failed", at)
	event := s.recorded(at, "=disk 12 (sda) failed")
	b.Open(base + "/events")
	b.See("#histogram", "Choose a bar")
	if file := b.Eval("fetch('/events.csv?text=sda').then(r => r.text())"); !strings.HasSuffix(file, `:04:05Z,\r\n"`) || !strings.Contains(file, `,1,app: =disk 12 (sda) failed,`) || strings.Count(file, `\n`) != 2 {
		t.Errorf("CSV: %s", file)
	}
	b.Click("#histogram a", "")
	b.Until("location.search.includes('to=') && document.querySelectorAll('table.events tbody tr').length > 0")
	b.Open(fmt.Sprint(base, "/events/", event.ID))
	b.Click("a", "Create a rule")
	b.Click("#test", "")
	b.See("#outcome", "1 of the newest")

	b.Click("#language", "日本語")
	b.See("#save", "保存")
	b.Click("#language", "English")
	b.See("#save", "Save")

	// Maintenance of this manager makes it the standby, where the job runs just as well.
	s.spawn(at.Peer())
	s.awaitEqual()
	b.Open(base + "/cluster")
	b.Click("summary", "Maintenance of "+string(at))
	b.Fill("#reason-"+string(at), "kernel update")
	b.Inspect("shift-maintenance")
	b.Click("button", "Start maintenance of "+string(at))
	b.See(".card", "kernel update")
	b.See("#status .note", "standby")
	b.Open(base + "/jobs/repair")
	b.Click("button", "Start now")
	b.Click("#confirm button", "Yes")
	b.See(".progress", "3 of 3 jobs succeeded")
	b.Open(base + "/cluster")
	b.Click("button", "End maintenance")
	s.awaitEqual()
	b.Click("button", "Switch over to "+string(at))
	b.See("#history", "asked by mai")
	b.See(".card.leads", "this manager")
	s.awaitEqual()

	admin.addSampleSite()
	b.Resize(1400, 1400)
	admin.tour(b, base, session, run, event.ID)
}
