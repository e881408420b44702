package manager_test

import (
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/futago/futago/agent"
	"github.com/futago/futago/agent/identity"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/site/kinds/forms"
)

// stores checks that an object's JSON contains each text.
func (r remote) stores(path string, texts ...string) {
	r.s.t.Helper()
	reply, _ := r.do(200, "GET", path, "")
	for _, text := range texts {
		if !strings.Contains(reply, text) {
			r.s.t.Errorf("%s lacks %s: %s", path, text, reply)
		}
	}
}

// runAgent enrols an agent whose host name is not that of any node.
func (s *site) runAgent(token string) {
	cfg := config.DefaultAgent()
	cfg.DataDir, cfg.HostName, cfg.AwakePort = s.t.TempDir(), "unrelated", 0
	_, err := identity.Enrol(s.t.Context(), identity.Enrolment{Dir: cfg.DataDir, Name: cfg.HostName, Token: token})
	s.must(err)
	done := make(chan error)
	go func() {
		done <- agent.Run(s.t.Context(), agent.Options{Config: cfg, Shim: testShim, Logger: slog.New(slog.DiscardHandler)})
	}()
	s.t.Cleanup(func() { s.must(<-done) })
}

func TestConsoleAdd(t *testing.T) {
	c, smtp := newConsoleSite(t), monitoringtest.NewPeer(t)
	smtp.Serve("", "env PYTHONUNBUFFERED=1 aiosmtpd -n -l 127.0.0.1:$PORT")
	web := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(web.Close)
	_, port, _ := net.SplitHostPort(web.Listener.Addr().String())
	const add = `a[href="/add"]`

	c.task("monitor a web site", 3, func() {
		c.Click(add, "")
		c.Type("#form [name=url]", web.URL)
		c.Click("#test", "")
		c.See("#outcome", "status 200")
		c.admin.do(404, "GET", "nodes/127.0.0.1-"+port, "")
		c.Click("#save", "")
		c.See("h1", "127.0.0.1-"+port)
	})
	c.admin.s.awaitReply(c.admin.at, "/monitor-status?on=127.0.0.1-"+port, `"ok"`)

	c.task("monitor a web site for a text", 3, func() {
		c.Click(add, "")
		c.Type("#form [name=url]", web.URL)
		c.Type("#form [name=name]", "cart")
		c.Type("#form [name=contains]", "Checkout")
		c.Click("#test", "")
		c.seeExactly("#outcome .is", "critical")
		c.Inspect("en-test-result")
		c.Click("#save", "")
		c.seeExactly("#uses b", "Web site")
		c.seeExactly(".checks td.main", "web-page")
	})

	c.task("add a host and install its agent", 5, func() {
		c.Click(add, "")
		c.Click(".flows a", "Linux host")
		c.Fill("#form [name=id]", "app9")
		c.Fill("#form [name=addresses]", "127.0.0.9")
		c.Fill("#form [name=scopes]", "ROLE-WEB")
		c.Click("#save", "")
		c.See("#connection", "Waiting")
		c.admin.stores("silences/install-app9", "agent-connection")
		c.admin.await("monitor-status?on=app9", "waiting for the agent to be installed")
		c.admin.s.runAgent(strings.Trim(c.Eval(`document.getElementById('enrol').textContent.match(/fga1\.[\w-]+/)[0]`), `"`))
		c.See("#connection", "Connected")
		c.See("#values", "linux-memory")
		c.Inspect("add-agent")
		c.Click("#open", "")
		c.See("h1", "app9")
	})
	c.admin.stores("nodes/app9", "ROLE-WEB", "linux-host", "unrelated")

	c.task("schedule a command", 3, func() {
		c.Click(add, "")
		c.Click(".flows a", "Scheduled command")
		c.Fill("#form [name=name]", "tidy")
		c.Fill("#form [name=on]", "app9")
		c.Fill("#form [name=command]", "true")
		c.Fill("#form [name=cron]", "0 2 * * *")
		c.Inspect("add-job")
		c.Click("#save", "")
		c.See("h1", "tidy")
	})
	c.admin.stores("triggers/tidy", "0 2 * * *")

	c.task("set up mail and test it", 5, func() {
		c.Click(add, "")
		c.Click(".flows a", "Mail")
		c.Fill("[name=servers]", fmt.Sprint("127.0.0.1:", smtp.Port))
		c.Fill("[name=from]", "futago@example.com")
		c.Fill("[name=to]", "ops@example.com, duty@example.com")
		c.Click("#test", "")
		c.See("#outcome", "accepted")
		monitoringtest.Await(t, "duty@example.com", func() string { return smtp.Run("cat env.log") })
		c.admin.do(404, "GET", "channels/mail", "")
		c.Click("#save", "")
		c.See("#toasts", "Route mail")
	})
	c.admin.stores("routes/mail", `"channels":["mail"]`)

	c.Open(c.base + "/add/subnet")
	c.Fill("[name=ranges]", "127.0.0.1")
	c.Fill("[name=ports]", port)
	c.Fill("[name=snmp_port]", port)
	c.Click("#form summary", "")
	c.Click("[name=no_dns]", "")
	c.Click("#save", "Scan")
	c.See("#progress", "1 of 1 addresses probed, 1 answered")
	c.admin.stores("scans/1", `"total":1`, `"found":1`)
	c.See("#proposal", "ip-127-0-0-1")
	c.inspectAll("add-proposal", "/add/subnet?scan=1")
	c.Click("#save", "Add the selected")
	c.See(".note.good", "Nodes added or changed: 1.")
	c.admin.stores("nodes/ip-127-0-0-1", `"127.0.0.1"`)
	changes := c.admin.await("timeline?kinds=change", `"nodes/ip-127-0-0-1"`)
	if strings.Count(changes, `"monitors/host-ping"`) != 1 {
		t.Errorf("want the accepted monitor once in the timeline: %s", changes)
	}

	for flow := range strings.FieldsSeq("site windows mail") {
		c.inspectAll("add-"+flow, "/add/"+flow)
	}
}

func TestConsoleForms(t *testing.T) {
	c := newConsoleSite(t)
	save := func() {
		t.Helper()
		c.Click("#save", "")
		c.See(".note.good", "Saved")
	}
	saveUnchanged := func() {
		t.Helper()
		c.Click("#save", "")
		c.See(".note.good", "Nothing changed.")
	}
	c.Open(c.base + "/add/check")
	c.Choose("[name=variant]", "disk")
	c.Fill("#form [name=name]", "space")
	c.Fill("[name=on]", "n1")
	c.Fill("[name=timeout]", "1h")
	c.Click("[data-key=thresholds] .add", "")
	c.Fill(".limits [name=key]", "free_bytes")
	c.Fill(".limits [name=warning]", "10%")
	c.Click("#save", "")
	c.See("[data-key=warning] .warn", "GiB")
	c.Fill(".limits [name=warning]", "５ GB")
	c.Click("#save", "")
	c.See("details[open] [data-key=timeout] .warn", "between 10ms and 5m")
	c.Fill("[name=timeout]", "")
	save()
	c.admin.stores("monitors/space", `"disk":{}`, `"free_bytes":{"below":true,"warning":5000000000}`)

	c.Open(c.base + "/config?kind=silences&new")
	c.Fill("#form [name=name]", "tonight")
	c.Fill("[name=from]", "2099-12-26 23:00")
	c.Fill("[name=on]", "ROLE-WEB")
	c.Fill("[name=until]", "2h")
	save()
	c.admin.stores("silences/tonight", "2099-12-26T14:00:00Z", "2099-12-26T16:00:00Z")

	// The silence of an alert has required fields that are empty.
	c.admin.do(200, "PUT", "silences/one", `{"name":"one","until":"2099-01-01T00:00:00Z","subject":{"source":"monitor","name":"space","node":"n1","key":""}}`)
	c.admin.s.awaitReply(c.admin.at.Peer(), "/silences", `"name":"one"`) // the console is the standby's
	c.Open(c.base + "/config?kind=silences&name=one")
	saveUnchanged()

	c.Open(c.base + "/config?kind=groups&new")
	c.Fill("#form [name=name]", "app")
	c.Choose("[name=variant]", "exec")
	c.Fill(".entry [name=name]", "script")
	c.Fill("[name=start]", "true")
	c.Click("fieldset > .members > details > summary", "")
	c.Click("[name=manual]", "")
	save()
	c.admin.stores("groups/app", `"exec":{"start":"true"}`, `"manual":true`)

	c.Open(c.base + "/config?kind=roles&new")
	c.Fill("#form [name=name]", "duty")
	c.Fill("[name=alerts]", "operate")
	save()
	c.task("add a user", 5, func() {
		c.Click(`a[href="/config"]`, "")
		c.Click(".kinds a", "Users")
		c.Click("#new", "")
		c.Fill("#form [name=name]", "kim")
		c.Click("[value=duty]", "")
		c.Fill("[name=password]", "correct horse battery")
		save()
	})
	c.admin.stores("users/kim", `"role":"duty"`)

	// A trip through YAML changes nothing, and a concurrent change is not overwritten.
	c.admin.do(200, "PUT", "channels/chat", `{"name":"chat","webhook":{"url":"http://127.0.0.1:1/","headers":{"X-Key":"k"}},"text":"a\n b\n"}`)
	c.admin.s.awaitEqual()
	for _, path := range []string{"monitors/space", "channels/chat", "roles/duty"} {
		before, _ := c.admin.do(200, "GET", path, "")
		c.Open(c.base + "/config?kind=" + strings.Replace(path, "/", "&name=", 1))
		for _, tab := range []string{"#as-yaml", "#as-form"} {
			c.Click(tab, "")
			c.See(tab+"[aria-pressed=true]", "")
		}
		saveUnchanged()
		c.admin.stores(path, before)
	}
	c.Open(c.base + "/config?kind=monitors&name=space")
	c.Fill("[name=every]", "5m")
	c.admin.do(200, "PUT", "monitors/space", `{"name":"space","on":"n1","cpu":{}}`)
	c.Click("#save", "")
	c.See("#outcome", "nothing was saved")

	for _, k := range forms.Kinds() {
		c.Open(c.base + "/config?new&kind=" + k.Describe().Plural)
		c.See("#save", "Save")
	}
	c.inspectAll("settings", "/config")
	for _, kind := range []string{"channels", "silences"} {
		c.inspectAll("list-"+kind, "/config?kind="+kind)
	}
	c.Type("#search", "tonight")
	c.See("#objects .pager", "1–1 of 1")
	c.See("#objects time", "2099-12-26 23:00")
	c.inspectAll("form-group", "/config?kind=groups&name=app")

	c.Eval("document.cookie = 'futago-language=ja; path=/; secure'")
	c.Open(c.base + "/profile")
	for _, field := range []string{"current", "password", "again"} {
		c.Fill("[name="+field+"]", "another long phrase")
	}
	c.Click("#save", "")
	c.See("[data-key=current] .warn", "現在のパスワードと一致しません")
	c.Fill("[name=current]", "correct horse battery")
	c.Click("#save", "")
	c.See("#toasts", "パスワードを変更しました")
	c.See("h1", "mai")
}
