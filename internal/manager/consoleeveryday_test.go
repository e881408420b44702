package manager_test

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/browsertest"
)

// operator is a browser in one language and size. Its tasks find controls by their structure, not by their words.
type operator struct {
	*consoleSite
	// name tells its objects from those of the other operators.
	name     string
	japanese bool
	// startAgent starts the agent of n1, which is otherwise stopped.
	startAgent func() (stop func())
}

// says waits for a text in the operator's language.
func (o operator) says(selector, english, japanese string) {
	o.t.Helper()
	o.See(selector, map[bool]string{false: english, true: japanese}[o.japanese])
}

// goTo follows links of the sidebar. Opening that on a phone is not counted.
func (o operator) goTo(paths ...string) {
	o.t.Helper()
	for _, path := range paths {
		o.Until(`(document.querySelector(".top .menu").checkVisibility() && document.getElementById("sidebar").showPopover(), true)`)
		o.Click(fmt.Sprintf(".nav a[href=%q]", path), "")
		page, query, _ := strings.Cut(path, "?") // a page may add to its query
		o.Until(fmt.Sprintf("location.pathname === %q && location.search.includes(%q)", page, query))
	}
}

// find opens a result of the global search.
func (o operator) find(text, result string) {
	o.t.Helper()
	o.Type("#find", text)
	o.Click("#suggestions div", result)
}

func (o operator) press(key string) {
	o.Call("Input.dispatchKeyEvent", fmt.Sprintf(`{"type":"keyDown","key":%q,"text":%[1]q}`, key))
}

func (o operator) agree() { o.Click("#confirm button[value=yes]", "") }

func (o operator) add(flow string) {
	o.Click("#add-anything", "")
	o.Click(fmt.Sprintf(`.flows a[href="/add/%s"]`, flow), "")
	o.Until(fmt.Sprintf("location.pathname === '/add/%s'", flow))
}

// newEverydaySite has the switches sw1 to sw200 in the scope LAN, the monitored hosts db1 to db4, and n1.
func newEverydaySite(t *testing.T) (_ *consoleSite, startAgent func() (stop func())) {
	t.Helper()
	c := newSingleHost(t, browsertest.New(t))
	hosts := []futago.FacilityID{"db1", "db2", "db3", "db4"}
	site := futago.Repository{Scopes: []futago.Scope{{ID: "LAN"}, {ID: "DB", Nodes: hosts}}}
	for i := 1; i <= 200; i++ {
		id := futago.FacilityID(fmt.Sprint("sw", i))
		site.Nodes = append(site.Nodes, futago.Node{ID: id, Platform: "network", Addresses: []netip.Addr{netip.AddrFrom4([4]byte{127, 2, 0, byte(i)})}})
		site.Scopes[0].Nodes = append(site.Scopes[0].Nodes, id)
	}
	for _, id := range hosts {
		site.Nodes = append(site.Nodes, futago.Node{ID: id, Platform: "linux"})
	}
	c.admin.importNodes(site)
	c.admin.monitorUsage("DB", hosts, func(string, int) float64 { return 20 }, 10*time.Minute)
	_, startAgent = c.admin.s.enrolMonitored(t, c.admin.at)
	return c, startAgent
}

// TestConsoleEveryday does the daily tasks from the overview: in English, in Japanese, and on a phone.
func TestConsoleEveryday(t *testing.T) {
	for _, v := range []struct {
		name, language string
		width, height  int
	}{{"en", "en", 1440, 900}, {"ja", "ja", 1440, 900}, {"phone", "ja", 390, 844}} {
		t.Run(v.name, func(t *testing.T) {
			c, startAgent := newEverydaySite(t)
			c.Eval(fmt.Sprintf("document.cookie = 'futago-language=%s; path=/; secure'", v.language))
			c.Resize(v.width, v.height)
			o := operator{c, v.name, v.language == "ja", startAgent}
			o.addByTask()
			o.silenceAndEnd()
			o.dealWithJobs()
			o.followSites()
			o.dealWithAlerts()
			o.useLists()
			o.search()
			o.useSelections()
			o.useForms()
		})
	}
}

func (o operator) shoot(name string) {
	o.t.Helper()
	o.Inspect("everyday-" + o.name + "-" + name)
}

func (o operator) addByTask() {
	_, port, _ := net.SplitHostPort(o.admin.s.addresses(o.admin.at).API)
	host, _, _ := net.SplitHostPort(o.admin.s.addresses(o.admin.at).API)
	o.task("ping a printer", 3, func() {
		o.add("ping")
		o.Type("#form [name=name]", "printer")
		o.Type("#form [name=address]", "127.2.1.999")
		o.Click("#save", "")
		o.See("[data-key=address] .warn", "")
		o.clicks--
		o.Type("#form [name=address]", "127.2.1.1")
		o.shoot("add-ping")
		o.Click("#save", "")
		o.See(".checks", "host-ping")
	})
	o.task("check a port", 3, func() {
		o.add("ping")
		o.Type("#form [name=name]", "gateway")
		o.Type("#form [name=address]", host)
		o.Type("#form [name=port]", port)
		o.Click("#save", "")
		o.See(".checks", "gateway-port-"+port)
	})
	o.task("watch a cron job", 4, func() {
		o.add("cron")
		o.Type("#form [name=name]", "dump")
		o.Type("#form [name=cron]", "1d")
		o.Type("#form [name=command]", "dump.sh")
		o.Click("#save", "")
		o.See("#call-line", "dump.sh; s=$?; curl ")
		o.shoot("add-cron")
		o.Until(`fetch(/https\S+(?=\$s)/.exec(document.getElementById("call-line").textContent)[0] + "0").then(r => r.ok)`)
		o.Click("#form a.button", "")
		o.says("main dl", "1 d", "1 日")
	})
	o.admin.await("monitor-status?monitor=dump", `"priority":"ok"`)
	o.task("run a command every night", 3, func() {
		o.add("job")
		o.Type("#form [name=name]", "tidy")
		o.Type("#form [name=on]", "n1")
		o.Type("#form [name=command]", "exit 3")
		o.Type("#form [name=cron]", time.Now().UTC().Add(15*time.Hour).Format("15:04")) // six hours from now in Tokyo
		o.Click("#save", "")
		o.Until("location.pathname === '/jobs/tidy' || !!document.querySelector('#form > a.button')")
	})
	o.admin.stores("triggers/tidy", " * * *")
}

func (o operator) silenceAndEnd() {
	o.task("silence a healthy host", 3, func() {
		o.find("db1", "db1")
		o.Click(`.head a[href^="/silences"]`, "")
		o.Type("#silence-form [name=comment]", "rack move")
		o.Click("#silence-form [name=save]", "")
		o.See("#silences", "rack move")
	})
	o.task("extend a silence", 4, func() {
		o.goTo("/alerts", "/silences")
		o.Click("#silences .main a", "")
		o.Until(`document.querySelector("#silence-form [name=comment]").value === "rack move"`)
		o.Type("#silence-form [name=until]", "2098-01-02 09:00")
		o.Click("#silence-form [name=save]", "")
		o.See("#silences", "2098-01-02 09:00")
	})
	o.admin.stores("silences", `"comment":"rack move","author":"mai","on":["db1"],"until":"2098-01-02T00:00:00Z","temporary":true`)
	o.task("end a host's silence", 2, func() {
		o.Click(`.cells .marked[href="/nodes/db1"]`, "")
		for _, text := range []string{"mai", "rack move", "2098-01-02 09:00"} {
			o.See("#health .situation", text)
		}
		o.shoot("silenced-node")
		o.Click("#health [data-end]", "")
		o.See("#toasts", "silence-")
		o.admin.await("silences", "[]")
	})
	o.admin.do(200, "PUT", "silences/week", `{"name":"week","on":["ALL"],"comment":"move","until":"2098-01-02T00:00:00Z"}`)
	o.task("notice that everything is silenced", 0, func() {
		o.See("#silenced", "ALL")
		o.See("#silenced", "2098-01-02 09:00")
		o.shoot("silenced-overview")
	})
	o.task("end a wider silence from a row", 4, func() {
		o.goTo("/nodes")
		o.Click("#node-row-db2 .badges", "")
		o.shoot("silenced-row")
		o.Click("#node-row-db2 [data-end]", "")
		o.See("#confirm li", "ALL")
		o.agree()
		o.See("#toasts", "week")
		o.admin.await("silences", "[]")
	})
}

func (o operator) dealWithJobs() {
	o.task("start a job whose agent is stopped", 4, func() {
		o.goTo("/jobs")
		o.Click(".units .main a", "tidy")
		o.Click("#start", "")
		o.says("#confirm li", "on n1: exit 3", "（n1）: exit 3")
		o.admin.stores("sessions", `"sessions":[]`)
		o.agree()
		o.says("h1", "waits for its agent", "エージェント待ち")
		o.See(".situation:has(.began):has(.ends) a", "n1")
		o.wantNone(".job-bar", "a bar of a job that has not begun")
		o.shoot("waiting")
	})
	session := replyOf[futago.SessionPage](o.admin, "sessions").Sessions[0].ID
	o.admin.await("sessions", "awaits_agent")
	stop := o.startAgent()
	o.See("#waited", "")
	o.Until(`/ms|ミリ秒/.test(document.querySelector(".tree .job .n:not(.titles *)").textContent)`)
	o.See("#owed button[value=retry]", "")
	o.shoot("failed-session")
	o.task("find a session by its ID", 1, func() {
		o.find(session, "tidy")
		o.Until(fmt.Sprintf("location.pathname === '/sessions/%s'", session))
	})
	o.task("waive a failed job from its alert", 4, func() {
		o.Click("#alerts .subject a", "job-failed")
		o.says("#alert h1", "failed on n1 with exit code 3", "終了コード 3")
		o.Until(`!/futago |still owed|nodes\/sw/.test(document.querySelector("main").textContent) && document.body.scrollHeight < 3 * innerHeight`)
		o.Click("#owed [data-menu]", "")
		o.shoot("job-alert")
		o.Click("#owed details:has([value=waive]) summary", "")
		o.Click("#owed [value=waive]", "")
		o.Until(`!document.querySelector("#owed [value=waive]")`)
		o.admin.await("work", "[]")
	})
	stop()
}

func (o operator) followSites() {
	web := httptest.NewServer(http.NotFoundHandler())
	o.t.Cleanup(web.Close)
	const use = `{"template":"web-site","names":[%q],"values":{"url":%q,"every":%q}}`
	o.admin.do(200, "POST", "template-uses", fmt.Sprintf(use, "shop", web.URL+"/shop", "2s"))
	o.admin.do(200, "POST", "template-uses", fmt.Sprintf(use, "wiki", "http://localhost:9/wiki", "1h"))
	o.admin.awaitAlerts("on=shop", 1, (*alert.Alert).Open)
	o.task("see the last change before an outage", 1, func() {
		o.Click(`#alerts tr:has([href="/nodes/shop"]) .subject a`, "")
		o.See("#last-change p", "shop")
		o.Until(`![...document.querySelectorAll("#last-change p, #timeline summary")].some(e => e.textContent.includes("wiki"))`)
		o.says("#alert .handling", "Nobody was notified", "誰にも通知されていません")
		o.See(`main .note a[href="/add/mail"]`, "")
		o.shoot("site-alert")
	})
	o.task("pause a site, and see who did", 3, func() {
		o.find("localhost:9", "wiki")
		o.Click("#uses [value=pause]", "")
		o.See("#health .condition:has([data-is=paused])", "mai")
		o.goTo("/timeline")
		o.says(".request summary", "mai paused the checks of wiki", "mai が wiki のチェック を一時停止しました")
	})
}

func (o operator) dealWithAlerts() {
	shop := o.admin.awaitAlerts("on=shop", 1, (*alert.Alert).Open)[0]
	o.admin.do(200, "PUT", "rules/link", `{"name":"link","priority":"critical","event":{"pattern":"(Gi\\S+) is down"}}`)
	o.admin.s.sendAs("sw7", "Gi0/7 is down", o.admin.at)
	link := o.admin.awaitAlerts("name=link", 1, (*alert.Alert).Open)[0]
	o.task("acknowledge the first alert by keyboard", 1, func() {
		o.goTo("/alerts")
		o.See("#alerts", "sw7")
		for _, key := range []string{"j", "j", "k", "a"} {
			o.press(key)
		}
		if got := o.admin.awaitAlerts("", 1, isAcknowledged)[0].ID; got != link.ID {
			o.t.Errorf("alert %d is acknowledged, want %d and not %d", got, link.ID, shop.ID)
		}
	})
	o.task("find an alert, and resolve it", 3, func() {
		o.find("link sw7", "sw7")
		o.Menu("#alert-form", "[value=resolve]", "")
		o.says("#toasts", "Resolved: 1", "解決しました")
		o.says("#alert .subtitle .is", "resolved", "解決済み")
		o.See("#alert h1", "Gi0/7")
		o.Until(`![...document.querySelectorAll("#alert, #timeline .own")].some(e => /removed|closed/.test(e.textContent))`)
	})
	o.admin.do(200, "PUT", "monitors/load", `{"name":"load","on":"n1","cpu":{}}`)
	o.admin.await("monitor-status?on=n1", `"agent-stopped"`)
	o.Open(o.base + "/nodes/n1")
	o.See("#monitors", " JST")
	o.Until(`!document.getElementById("monitors").textContent.includes("UTC")`)
	o.admin.do(204, "DELETE", "monitors/load", "")
}

func (o operator) useLists() {
	o.task("sort a list, and return to it", 4, func() {
		o.goTo("/nodes")
		o.Click(`.sortable a[href$="sort=id"]`, "")
		o.Until(`[...document.querySelectorAll(".nodes .main")].map(e => e.textContent.trim()).join().includes("sw1,sw2,sw3")`)
		o.goTo("/alerts", "/nodes")
		o.See(`[aria-sort=ascending] a[href$="sort=-id"]`, "")
	})
	o.task("compare three hosts", 2, func() {
		o.goTo("/explore")
		o.Type("#explore [name=on]", "db1, db3, db4")
		o.Click("#explore > button", "")
		o.Until(`[...new Set([...document.querySelectorAll(".series td:first-child a")].map(e => e.textContent.trim()))].sort().join() === "db1,db3,db4"`)
	})
	o.Open(o.base + "/explore?on=n1,n3,n4,n5,n6,n7,n8,n9,n10,n11,db1") // more selectors than one request takes
	o.Until(`document.querySelector("#explore [name=metric]").options.length > 0`)
	o.task("dismiss an explanation", 1, func() {
		o.Click("[data-term] button", "")
		o.Open(o.base + "/")
		o.Until(`document.querySelector("[data-term]").hidden`)
	})
	o.task("reach the channels", 2, func() {
		o.wantNone(`.nav [href="/guests"], .nav [href="/lb"]`, "pages that the site does not use")
		o.goTo("/alerts", "/config?kind=channels")
	})
	for _, path := range []string{"/alerts?show=all&on=shop,sw7", "/timeline?on=shop,sw7"} {
		o.Open(o.base + path)
		o.See("main tbody", "shop")
		o.Until(`!document.querySelector("main tbody .topic, main tbody .node").closest("tbody").querySelector('[href="/nodes/n1"]')`)
	}
}

func (o operator) search() {
	o.admin.do(200, "PUT", "channels/pager", `{"name":"pager","webhook":{"url":"http://127.0.0.1:9/"}}`)
	o.admin.do(200, "PUT", "silences/rewire", `{"name":"rewire","on":["sw9"],"comment":"new cables","until":"2098-01-01T00:00:00Z"}`)
	o.admin.do(200, "PUT", "jobs/close", `{"id":"close","jobs":[{"id":"fetch-rates","on":"n1","run":{"command":"true"}}]}`)
	for text, page := range map[string]string{
		"pager": "/config?kind=channels&name=pager", "mai": "/config?kind=users&name=mai", "cables": "/silences?edit=rewire",
		"fetch-rates": "/jobs/close", "127.2.0.177": "/nodes/sw177", "guests": "/guests",
	} {
		o.task("search for "+text, 1, func() {
			o.Type("#find", text)
			o.Until(fmt.Sprintf("ui.api('GET', '/part/names?kinds=everything&q=%s').then(r => document.querySelector('#suggestions b').textContent === r.reply[0].name)", text))
			o.Click("#suggestions div", "")
			o.Until(fmt.Sprintf("(location.pathname + location.search).startsWith(%q)", page))
		})
	}
}

func (o operator) useSelections() {
	o.admin.do(200, "PUT", "templates/idle", `{"name":"idle","monitors":[{"name":"idle-ping","ping":{},"disabled":true}]}`)
	selectAll := func(search string) {
		o.goTo("/nodes")
		o.Type("#search", search)
		o.Until(`[...document.querySelectorAll(".nodes .main")].every(e => e.textContent.startsWith("sw")) && location.search.includes("search")`)
	}
	o.task("give 200 nodes a template", 6, func() {
		selectAll("sw")
		o.See(".pager", "200")
		o.Click("[name=all]", "")
		o.Click("#node-form [value=template]", "")
		o.Choose("#form [name=template]", "idle")
		o.Until(`!document.querySelector("#form [name=disk_warning]")`)
		o.Click("#save", "")
		o.admin.await("nodes/sw200", `"idle"`)
	})
	o.task("take nodes out of a scope", 6, func() {
		o.Click(`#node-grid h3 a[href$="scope=LAN"]`, "")
		o.Click("#pick-sw2", "")
		o.Click("#pick-sw3", "")
		o.Menu("#node-form", "[data-open=from-scope]", "")
		o.Click("#from-scope [name=save]", "")
		o.says("#toasts", "Nodes removed from LAN: 2", "LAN から外したノード: 2")
	})
	o.task("set 200 nodes to unmanaged, and see that as one entry", 8, func() {
		selectAll("sw")
		o.See(".pager", "200")
		o.Click("[name=all]", "")
		o.Click("#node-form [data-open=edit-nodes]", "")
		o.Choose("#edit-nodes [name=unmanaged]", "true")
		o.Click("#edit-nodes [name=save]", "")
		o.See("#toasts", "200")
		o.goTo("/timeline")
		o.Until(`[...document.querySelectorAll(".request")].filter(e => e.textContent.includes("unmanaged:") && e.textContent.includes("nodes/sw")).length === 1`)
		o.Click(".request summary", map[bool]string{false: "mai set 200 nodes to unmanaged", true: "mai が ノード 200 件 を管理対象外にしました"}[o.japanese])
		o.See(".request[open] .change", "nodes/sw200")
		o.shoot("timeline")
	})
	o.task("import nodes with a new scope", 4, func() {
		o.goTo("/nodes")
		o.Menu(".head", "[data-open=import]", "")
		o.Eval(`{ const d = new DataTransfer(); d.items.add(new File(["id,platform,scopes\nap1,network,WIFI\n"], "nodes.csv"));
			Object.assign(document.querySelector("[name=file]"), {files: d.files}).dispatchEvent(new Event("change")) }`)
		o.See("#import pre", "WIFI: ")
		o.admin.do(404, "GET", "scopes/WIFI", "")
		o.Click("#import [name=save]", "")
		o.Until(`!document.querySelector("#import[open]")`)
		o.admin.await("scopes", "WIFI")
	})
}

// plainRelay returns the address of a mail server that does not offer STARTTLS.
func plainRelay(t *testing.T) string {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			_, _ = fmt.Fprint(conn, "220 relay\r\n")
			for lines := bufio.NewScanner(conn); lines.Scan(); {
				_, _ = fmt.Fprint(conn, "250 relay\r\n")
			}
			_ = conn.Close()
		}
	}()
	return listener.Addr().String()
}

func (o operator) useForms() {
	o.task("test mail through a relay without TLS, and keep the form", 5, func() {
		o.add("mail")
		o.Type("[name=servers]", plainRelay(o.t))
		o.Type("[name=from]", "futago@example.com")
		o.Type("[name=to]", "ops@example.com")
		o.Fill("[name=security]", "starttls") // on loopback, the default is none
		o.Click("#test", "")
		o.See("details[open] [data-key=security] .warn", "STARTTLS")
		o.Click("#unhandled a", "")
		o.Click("#confirm button.quiet", "")
		o.Until(`!document.getElementById("confirm") && document.querySelector("[name=to]").value === "ops@example.com"`)
	})
}
