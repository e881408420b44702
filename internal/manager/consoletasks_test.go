package manager_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

// TestConsoleFormsShowWhatTheyDo has the forms whose fields could differ from what they store, and the tasks that store two objects.
func TestConsoleFormsShowWhatTheyDo(t *testing.T) {
	c := newSmallSite(t)
	c.applyTemplateToTickedNodes()
	c.changeAJobToHTTP()
	c.chooseAShortMonth()
	c.addWithOneRequest()
	c.silenceWeeklyWithOneRequest()
	c.keepLiveOutput()
	c.offerFilesOnAPhone()
	c.outliveTheSession()
}

func (c *consoleSite) applyTemplateToTickedNodes() {
	c.selectAll("", 5)
	c.Click("#node-form [value=template]", "")
	c.Until(`location.pathname === "/add/template" && formPage.form.read().on.toSorted().join() === "n1,n2,sw1,sw2,sw3"`)
}

func (c *consoleSite) changeAJobToHTTP() {
	c.admin.do(200, "PUT", "jobs/call", `{"id":"call","jobs":[{"id":"j","on":"n1","timeout":"45m","run":{"command":"true"}}]}`)
	c.Open(c.base + "/editor?unit=call&job=j")
	c.Choose("[name=kind]", "http")
	c.See(`[name="http.url"]`, "")
	c.Until(`document.querySelector("[name=timeout]").value.startsWith("45m")`)
	c.Inspect("http-job-with-timeout")
	c.Eval("ui.forgetEdits(), window.onbeforeunload = null")
}

func (c *consoleSite) chooseAShortMonth() {
	c.Open(c.base + "/schedule/edit?unit=call")
	c.See("#save:enabled", "")
	c.See(`a[href="/config?kind=calendars&new"]`, "Create a calendar")
	c.Choose("[name=preset]", "monthly")
	c.Fill("[name=day]", "31")
	c.See("#short-months:not([hidden])", "Months without this day are skipped.")
	c.Fill("[name=day]", "28")
	c.See("#short-months[hidden]", "")
	c.Eval("ui.forgetEdits()")
}

// sendsOnly performs a task on the open page, which must send one change that begins so.
func (c *consoleSite) sendsOnly(change string, task func()) {
	c.t.Helper()
	c.Eval(`{
		const send = fetch;
		sessionStorage.setItem("changes", "");
		window.fetch = (path, options) => {
			const changes = path.startsWith("/api/") && (options?.method ?? "GET") !== "GET" && !path.includes("dry_run=true");
			if (changes) sessionStorage.setItem("changes", sessionStorage.getItem("changes") + options.method + " " + path.replace("/api/v1/", "") + ";");
			return send(path, options);
		};
	}`)
	task()
	if got := c.Eval(`sessionStorage.getItem("changes")`); !strings.HasPrefix(got, `"`+change) || strings.Count(got, ";") != 1 {
		c.t.Errorf("the task sent %s, want only %s", got, change)
	}
}

func (c *consoleSite) addWithOneRequest() {
	c.Open(c.base + "/add/ping")
	c.Type("#form [name=name]", "printer")
	c.Type("#form [name=address]", "127.2.0.9")
	c.Type("#form [name=port]", "70000")
	c.Click("#save", "")
	c.See("[data-key=port] .warn", "")
	c.admin.do(404, "GET", "nodes/printer", "")
	c.Inspect("add-port-refused")
	c.Type("#form [name=port]", "9100")
	c.sendsOnly("POST repository", func() {
		c.Click("#save", "")
		c.See(".checks", "printer-port-9100")
	})

	c.Open(c.base + "/add/cron")
	c.Type("#form [name=name]", "dump")
	c.Type("#form [name=cron]", "99 2 * * *")
	c.Click("#save", "")
	c.See("[data-key=cron] .warn", "")
	c.admin.do(404, "GET", "nodes/dump", "")
	c.Type("#form [name=cron]", "02:00")
	c.Click("#save", "")
	c.See("#call-line", "0 2 * * *")

	c.admin.do(200, "POST", "template-uses", `{"template":"ping","names":["sw1"]}`)
	c.Open(c.base + "/nodes/sw1")
	c.See("#uses button", "Stop these checks")
	c.wantNone(`#uses a[href^="/add/use"]`, "a link to a form without fields")
}

func (c *consoleSite) silenceWeeklyWithOneRequest() {
	c.Open(c.base + "/silences?on=sw1")
	c.Fill("#silence-form [name=repeat]", "weekly")
	c.Click("#silence-form [value=sat]", "")
	c.See("#preview .count", "")
	c.Inspect("weekly-silence")
	c.sendsOnly("PUT silences", func() {
		c.Click("#silence-form [name=save]", "")
		c.See("#silences", "Sat 02:00–04:00")
	})
	c.admin.stores("calendars", `"rules":[{"days":["sat"],"hours":["02:00-04:00"]}]`)
	c.sendsOnly("DELETE silences", func() {
		c.Click("#silences [data-end]", "Remove")
		c.See("#confirm", "Its later periods are removed too.")
		c.Click("#confirm button", "Yes")
		c.See("#toasts", "Ended the silence")
	})
	c.admin.shows("calendars", nil, []string{"weekly-"})
}

func (c *consoleSite) keepLiveOutput() {
	release := c.t.TempDir() + "/release"
	command := "echo the first line; seq 30000; until test -e " + release + "; do sleep 0.1; done"
	c.admin.do(200, "PUT", "jobs/long", fmt.Sprintf(`{"id":"long","jobs":[{"id":"j","on":"n1","run":{"command":%q}}]}`, command))
	c.Open(c.base + "/" + c.admin.start("long") + "/jobs/j")
	c.See("[data-run] pre", "30000")
	followed := c.texts(".output pre")[0]
	c.admin.s.must(os.WriteFile(release, nil, 0o600))
	c.See(".run .bar .is", "succeeded")
	if kept := c.texts(".output pre")[0]; kept != followed {
		c.t.Errorf("the page had %d bytes of output, and %d after the job's end", len(followed), len(kept))
	}
}

func (c *consoleSite) offerFilesOnAPhone() {
	c.Resize(390, 844)
	for _, path := range []string{"/reports", "/reports/jobs", "/nodes", "/alerts"} {
		c.Open(c.base + path)
		c.Until(`document.querySelector("a[href*='format=csv']").checkVisibility()`)
	}
	c.Resize(1440, 900)
}

// outliveTheSession leaves a form with typed text open, so that its tab does not go to the sign-in page.
func (c *consoleSite) outliveTheSession() {
	c.Open(c.base + "/add/ping")
	c.Type("#form [name=name]", "late")
	c.Type("#form [name=address]", "127.2.0.8")
	c.Call("Network.clearBrowserCookies", "{}")
	c.Click("#save", "")
	c.See("body", "Your session has ended.")
	c.Until(`!document.body.textContent.includes("Cannot read") && (ui.refresh(), ui.isSignedOut())`)

	c.Eval(`{
		const send = fetch;
		window.polls = 0;
		window.fetch = (...request) => (polls++, send(...request));
	}`)
	for range 3 {
		c.Eval("ui.refresh()")
		time.Sleep(time.Second)
	}
	if polls := c.Eval("polls"); polls != "0" {
		c.t.Errorf("the tab has sent %s requests after its session ended", polls)
	}
}
