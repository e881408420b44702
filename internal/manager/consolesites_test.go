package manager_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pelletier/go-toml/v2"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/test/browsertest"
)

// newSingleHost is an empty cluster of one host, with an admin signed in.
func newSingleHost(t *testing.T, b *browsertest.Browser) *consoleSite {
	t.Helper()
	c, s := &consoleSite{Browser: b, t: t}, newSite(t, member.ThirdVoteRegister)
	const a = futago.MemberA
	settings := s.config(a)
	settings.Timing.Heartbeat = 0
	settings.Controller.User = ""
	text, err := toml.Marshal(settings)
	s.must(err)
	s.must(os.WriteFile(s.dir(a)+".toml", text, 0o600))
	s.must(os.RemoveAll(s.dir(a)))
	out, err := exec.CommandContext(t.Context(), rig.Binary(t), "init", "--single", "--name", "test", "--config", s.dir(a)+".toml", "--cluster", s.addresses(a).Cluster, "--address", s.addresses(a).API).CombinedOutput()
	if err != nil {
		t.Fatalf("init: %v: %s", err, out)
	}
	s.spawn(a)
	s.awaitWord(a, futago.RedundancyNoSpare)
	c.admin = s.awaitRecords(a)
	c.admin.await("status", newestVersion)
	c.admin.do(201, "POST", "users", `{"name":"mai","role":"admin","password":"correct horse battery"}`)
	c.signIn("https://"+s.addresses(a).API, "mai", "correct horse battery")
	return c
}

// TestConsoleEditsOneSite changes, pauses and removes shop, while blog is down and wiki is up.
func TestConsoleEditsOneSite(t *testing.T) {
	c := newSingleHost(t, browsertest.New(t))
	var blogChecks, wikiChecks atomic.Int64
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/blog":
			blogChecks.Add(1)
			w.WriteHeader(http.StatusServiceUnavailable)
		case "/wiki":
			wikiChecks.Add(1)
		case "/gone":
			w.WriteHeader(http.StatusGone)
		}
		_, _ = fmt.Fprint(w, "Welcome to ", r.URL.Path)
	}))
	t.Cleanup(web.Close)
	for _, name := range []string{"shop", "blog", "wiki"} {
		c.Open(c.base + "/add")
		c.Type("#form [name=url]", web.URL+"/"+name)
		c.Type("#form [name=name]", name)
		c.Type("#form [name=contains]", name)
		c.Fill("#form [name=every]", "1s")
		c.Click("#save", "")
		c.See("#uses", web.URL+"/"+name)
	}
	blog := c.admin.awaitAlerts("on=blog", 1, (*alert.Alert).Open)[0]
	blog = replyOf[alert.Alert](c.admin, fmt.Sprint("alerts/", blog.ID)) // a list has no histories
	othersStay := func(after string) {
		t.Helper()
		blogChecks.Store(0)
		wikiChecks.Store(0)
		c.admin.s.eventually("three more checks", func() error {
			if min(blogChecks.Load(), wikiChecks.Load()) < 3 {
				return fmt.Errorf("blog had %d, and wiki %d", blogChecks.Load(), wikiChecks.Load())
			}
			return nil
		})
		got := replyOf[alert.Alert](c.admin, fmt.Sprint("alerts/", blog.ID))
		if got.Priority != alert.Critical || !got.ChangedAt.Equal(blog.Since) || len(got.History) != len(blog.History) {
			t.Errorf("after %s, blog's alert has changed: %+v", after, got)
		}
		for _, query := range []string{"on=wiki", "on=wiki&resolved=true"} {
			if len(replyOf[alert.Page](c.admin, "alerts?"+query).Alerts) > 0 {
				t.Errorf("after %s, there is an alert with %s", after, query)
			}
		}
	}

	c.Open(c.base + "/nodes/shop")
	c.Click("#edit", "")
	c.Type("#form [name=url]", web.URL+"/gone")
	c.Click("#test", "")
	c.See("#outcome", "410")
	c.Click("#save", "")
	c.See("#uses", "/gone")
	outage := fmt.Sprint("/alerts/", c.admin.awaitAlerts("on=shop", 1, (*alert.Alert).Open)[0].ID)
	c.inspectAll("first-alert", outage)
	c.onFirstScreen("#alert h1", "410")
	c.onFirstScreen(".diff .added", "/gone")
	othersStay("a wrong URL")

	c.inspectAll("first-edit", "/add/use?node=shop&template=web-site")
	c.Type("#form [name=url]", web.URL+"/store")
	c.Click("#test", "")
	c.seeExactly("#outcome .is", "critical") // it lacks the old text
	c.Fill("#form [name=contains]", "")
	c.Click("#test", "")
	c.seeExactly("#outcome .is", "ok")
	c.Click("#save", "")
	c.See("#outcome", "closes these open alerts without a recovery")
	c.Click("#form a", "Continue")
	c.admin.await("monitor-status?on=shop", `"priority":"ok"`)
	othersStay("an edit")

	c.admin.do(200, "POST", "template-uses", `{"template":"web-site","names":["wiki"],"action":"pause"}`) // while the page is open
	c.Click("#uses button", "Pause")
	c.See("#uses", "paused")
	c.admin.stores("template-uses?node=wiki", `"paused":true`)
	c.admin.do(200, "POST", "template-uses", `{"template":"web-site","names":["wiki"],"action":"resume"}`)
	c.admin.await("monitor-status?on=shop", `"statuses":[]`)
	c.Inspect("first-paused")
	othersStay("a pause")
	c.Click("#uses button", "Resume")
	c.admin.await("monitor-status?on=shop", `"priority":"ok"`)
	c.See("#uses button", "Pause")
	c.inspectAll("first-node", "/nodes/shop")

	c.Open(c.base + "/config?kind=monitors&name=web-page")
	c.Type("#form [name=url]", web.URL+"/store")
	c.Click("#save", "")
	c.See("#confirm", "blog, shop, wiki")
	c.Click("#confirm button", "Cancel")
	c.admin.stores("monitors/web-page", "{{node.url}}")

	c.Open(c.base + "/nodes/shop")
	c.Menu("#health .head", "#remove-node", "")
	c.seeExactly("#confirm li", "Its checks stop, and their alerts close.",
		"This ends the graphs and availability of shop, which another name would not continue")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Removed shop")
	othersStay("a removal")
	monitors, _ := c.admin.do(200, "GET", "monitors", "")
	if strings.Contains(monitors, "shop") || strings.Contains(monitors, "web-page-") {
		t.Errorf("want one monitor, without shop: %s", monitors)
	}
	c.inspectAll("first-nodes", "/nodes")
	c.Eval(`Object.assign(document.querySelector(".of-templates > summary").style, {position: "absolute", top: ".5rem", left: "1rem"})`)
	if !strings.Contains(c.Overlaps(), "Templates") {
		t.Error("a heading that is drawn over the first scope was not found")
	}
	c.checkCallURL()
}

func TestConsoleOnOneHost(t *testing.T) {
	c := newSingleHost(t, browsertest.New(t))
	c.Open(c.base + "/cluster")
	c.seeExactly("#cluster-line", "One host")
	c.See("#second-manager", "futago setup witness --name test")
	if got := c.Eval(`document.querySelectorAll("#status .card").length + document.querySelectorAll("#status .bad, #status .findings").length`); got != "1" {
		t.Errorf("the status has %s cards and faults, want only the one host", got)
	}
	c.inspectAll("one-host", "/cluster")

	for name, id := range map[string]string{"Team wiki": "team-wiki", "社内ポータル": "127.0.0.1-9-portal"} {
		c.Open(c.base + "/add")
		c.Type("#form [name=url]", "http://127.0.0.1:9/portal")
		c.Fill("#form [name=name]", name)
		c.Click("#save", "")
		c.See("#uses", "/portal")
		c.admin.stores("nodes/"+id, name)
	}

	c.Open(c.base + "/tokens")
	c.Type("#form [name=name]", "backup script")
	c.Click("#save", "")
	c.See("#tokens", "backup script")
	c.Inspect("tokens")
	token := remote{c.admin.s, c.admin.at, "Bearer " + strings.Trim(c.Eval(`document.getElementById("new-token").textContent`), `"`)}
	token.do(200, "GET", "nodes", "")
	c.Click(`#tokens [aria-label="backup script"] button`, "Revoke")
	c.Click("#confirm button", "Yes")
	c.Until(`!document.getElementById("tokens").textContent.includes("backup script")`)
	token.do(401, "GET", "nodes", "")
}

func (c *consoleSite) onFirstScreen(selector, text string) {
	c.t.Helper()
	c.See(selector, text)
	below := c.Eval(fmt.Sprintf("Math.max(0, [...document.querySelectorAll(%q)].find(e => e.textContent.includes(%q)).getBoundingClientRect().bottom - innerHeight)", selector, text))
	if below != "0" {
		c.t.Errorf("%q is %s px below the first screen", text, below)
	}
}

func (c *consoleSite) checkCallURL() {
	c.admin.do(200, "PUT", "monitors/backup", `{"name":"backup","on":"wiki","call":{"period":"24h"}}`)
	c.Open(c.base + "/monitors/backup")
	c.Click("#call-form button", "")
	c.See("#call-urls", "/backup/wiki/")
	c.Inspect("call-url")
	c.Eval(`window.first = document.getElementById("call-urls").textContent`)
	c.Until(`fetch(first).then(r => r.status === 200)`)
	c.Click("#call-form button", "")
	c.Click("#confirm button", "Yes")
	c.Until(`document.getElementById("call-urls").textContent !== first && fetch(first).then(r => r.status === 404)`)
}

func TestConsoleWorkOfAUnit(t *testing.T) {
	c, dir := newConsoleSite(t), t.TempDir()
	c.admin.await("status", newestVersion)
	for _, unit := range []string{"load", "send"} {
		c.admin.do(200, "POST", "jobs", fmt.Sprintf(`[{"id":%q,"every_run":true,"variables":[{"name":"part","ask":"Which part?"}],
			"jobs":[{"id":"j","on":"n1","run":{"command":"echo {{part}} >>%s/out/%[1]s"}}]}]`, unit, dir))
		for _, part := range []string{"a", "b"} {
			c.admin.do(201, "POST", "sessions", fmt.Sprintf(`{"unit":%q,"variables":{"part":%q}}`, unit, part))
		}
	}
	c.Until(`fetch("/api/v1/work").then(r => r.json()).then(list => list.filter(w => w.state === "failed").length === 4)`)
	c.admin.s.must(os.Mkdir(dir+"/out", 0o700))
	c.inspectAll("work", "/work")
	c.sendsOnly("POST work/", func() {
		c.Click("[data-unit=load] button", "Retry all")
		c.See("#confirm h2", "Run all unfinished work of load (2)?")
		c.Eval(`sessionStorage.setItem("changes", "")`) // the dry run
		c.Click("#confirm button", "Yes")
		c.See("#toasts", "Retrying: 2")
	})
	c.seeExactly(".unit-work b", "send")
	first := replyOf[[]work.UnfinishedWork](c.admin, "work?unit=send")[0].ID
	c.admin.do(404, "POST", "work/"+first+"/operate", `{"verb":"waive","also":["absent"]}`)
	c.sendsOnly("POST work/"+first+"/operate", func() {
		c.Menu("[data-unit=send]", "button", "Waive all")
		c.Click("#confirm button", "Yes")
		c.See(".empty", "No work is unfinished")
		c.See("#toasts", "Waived: ")
	})
	loaded, err := os.ReadFile(dir + "/out/load")
	c.admin.s.must(err)
	sent, _ := os.ReadFile(dir + "/out/send")
	if string(loaded) != "a\nb\n" || sent != nil {
		t.Errorf("loaded %q and sent %q, want each part loaded once and none sent", loaded, sent)
	}
}

func TestConsoleRepairsFromAnAlert(t *testing.T) {
	c, dir := newConsoleSite(t), t.TempDir()
	c.admin.await("status", newestVersion)
	c.admin.do(200, "POST", "jobs", fmt.Sprintf(`[{"id":"load","jobs":[{"id":"a","on":"n1","run":{"command":"test -e %s/ok"}},
		{"id":"b","on":"n1","when":{"job":"a"},"run":{"command":"echo {{session.day}} >>%[1]s/days"}}]}]`, dir))
	fail := func(day string) {
		c.Open(c.base + "/jobs/load")
		c.Fill("[name=day]", day)
		c.startNow()
		c.See("h1", "failed")
		c.Open(fmt.Sprint(c.base, "/alerts/", c.admin.awaitAlerts("name=job-failed", 1, (*alert.Alert).Open)[0].ID))
		c.See("#owed", day)
	}
	done := func() {
		c.Until(`fetch("/api/v1/work").then(r => r.json()).then(list => list.length === 0)`)
		c.admin.awaitAlerts("name=job-failed", 0, (*alert.Alert).Open)
	}
	fail("2026-12-01")
	c.Inspect("job-alert")
	c.admin.do(200, "POST", "work/load/operate", `{"verb":"waive"}`)
	done()
	fail("2026-12-02")
	c.Menu("#owed", "summary", "Accept")
	c.Click("#owed button[value=accept]", "Accept")
	done()
	fail("2026-12-03")
	c.admin.s.must(os.Mkdir(dir+"/ok", 0o700))
	c.Click("#owed button", "Retry")
	done()
	days, err := os.ReadFile(dir + "/days")
	if string(days) != "2026-12-02\n2026-12-03\n" {
		t.Errorf("got the days %q, %v", days, err)
	}
}
