package manager_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/test/tier"
)

// TestConsolePagesSayWhatIs reads pages without a browser.
func TestConsolePagesSayWhatIs(t *testing.T) {
	tier.Long(t)
	admin := newAdmin(t)
	_, start := admin.s.enrolMonitored(t, admin.at)
	start()
	admin.checkCauseOfNoNotification()
	admin.checkMarksOfASilence()
	admin.checkSettingsOfAUnit()
	admin.checkNodeThatNeverStarted()
	admin.checkMaintenanceThroughStandby()
}

func (r remote) checkCauseOfNoNotification() {
	r.do(200, "PUT", "channels/chat", `{"name":"chat","webhook":{"url":"http://127.0.0.1:1/"}}`)
	r.do(200, "PUT", "rules/disk", `{"name":"disk","event":{"pattern":"disk failed"}}`)
	r.s.sendAs("n1", "disk failed", r.at)
	unrouted := r.awaitAlerts("name=disk", 1, func(a *alert.Alert) bool { return a.Withheld != "" && a.Hold == "" })
	path := fmt.Sprint("/alerts/", unrouted[0].ID)
	r.shows(path, []string{"Nobody was notified:", "no route matches"}, []string{"Add a channel"})
	page, _ := r.do(200, "GET", path, "")
	if strings.Index(page, `id="told"`) > strings.Index(page, `id="timeline"`) {
		r.s.t.Error("who was notified does not come first")
	}
}

func (r remote) checkMarksOfASilence() {
	const mark = `data-is="silenced"`
	r.do(200, "PUT", "nodes/db9", `{"id":"db9","platform":"other","host_names":["db9"]}`)
	r.s.sendAs("db9", "a routine line", r.at)
	r.await("events?on=db9", "a routine line")
	marks := map[string]string{"/agents": mark, "/events?facility=db9": mark, "/part/names?kinds=everything&q=db9": `"mark":"silenced"`}
	for path, mark := range marks {
		r.shows(path, nil, []string{mark})
	}
	r.do(200, "PUT", "silences/rack", `{"name":"rack","on":["n1","db9"],"until":"2099-01-01T00:00:00Z"}`)
	for path, mark := range marks {
		r.await(path, mark)
	}
}

func (r remote) checkSettingsOfAUnit() {
	r.do(200, "PUT", "scopes/RACK", `{"id":"RACK","nodes":["n1","db9"]}`)
	r.do(200, "PUT", "jobs/patch", `{"id":"patch","jobs":[{"id":"j","on":"RACK","timeout":"1h","at_once":2,"run":{"command":"true","user":"backup","directory":"/srv"}}]}`)
	r.shows("/jobs/patch", []string{"times out after 1h", "on 2 nodes at once", "as user backup", "in directory /srv"}, nil)
}

func (r remote) checkNodeThatNeverStarted() {
	r.do(200, "PUT", "nodes/n3", `{"id":"n3","platform":"linux"}`)
	r.do(200, "PUT", "scopes/PAIR", `{"id":"PAIR","nodes":["n1","n3"]}`)
	r.do(200, "PUT", "jobs/roll", `{"id":"roll","jobs":[{"id":"j","on":"PAIR","at_once":1,"run":{"command":"false"}}]}`)
	session := r.start("roll")
	r.await("work?unit=roll", `"failed"`)
	r.shows("/"+session+"/jobs/j", []string{`n3</a></h3> <span class="is dim">did not run<`}, []string{">waiting<"})
}

func (r remote) checkMaintenanceThroughStandby() {
	const formType, ending = "application/x-www-form-urlencoded", `value="end-maintenance"`
	r.do(201, "POST", "users", `{"name":"mai","role":"admin","password":"correct horse battery"}`)
	_, h := remote{r.s, r.at, ""}.do(303, "POST", "/sign-in", "name=mai&password=correct+horse+battery", "Content-Type", formType)
	cookie, _, _ := strings.Cut(h.Get("Set-Cookie"), ";")
	r.s.awaitEqual()
	standby := remote{r.s, r.at.Peer(), ""}
	for i, verb := range []string{"maintenance", "end-maintenance"} {
		form := fmt.Sprintf("key=%020d&verb=%s&host=%s&for=1h", i, verb, standby.at)
		standby.do(200, "GET", "/cluster", "", "Cookie", cookie) // so that it has an outdated status
		standby.do(303, "POST", "/cluster", form, "Content-Type", formType, "Cookie", cookie)
		page, _ := standby.do(200, "GET", "/cluster", "", "Cookie", cookie)
		if strings.Contains(page, ending) != (verb == "maintenance") {
			r.s.t.Errorf("after %s, the standby shows the earlier state", verb)
		}
	}
}
