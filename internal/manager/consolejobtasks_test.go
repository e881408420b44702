package manager_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// replyOf returns what the API answers.
func replyOf[T any](r remote, path string) (v T) {
	body, _ := r.do(200, "GET", path, "")
	r.s.must(json.Unmarshal([]byte(body), &v))
	return v
}

// seeExactly waits until the elements have these texts, and no others.
func (c *consoleSite) seeExactly(selector string, texts ...string) {
	c.t.Helper()
	c.Until(fmt.Sprintf("[...document.querySelectorAll(%q)].map(e => e.textContent.trim()).join('|') === %q", selector, strings.Join(texts, "|")))
}

func TestConsoleJobTasks(t *testing.T) {
	c, dir := newConsoleSite(t), t.TempDir()
	c.buildNet(dir)
	session := c.watchAndRerun(dir)
	c.Open(c.base + "/sessions/" + session + "?job=load") // it has an earlier attempt
	c.CompareNumbers()
	c.scheduleNet()
	c.changeNet()
	c.admin.do(200, "PUT", "calendars/office", `{"name":"office","time_zone":"Asia/Tokyo","rules":[{"days":["mon-fri"],"hours":["09:00-17:00"]}]}`)
	for name, path := range map[string]string{
		"units": "/jobs", "unit": "/jobs/close", "sessions": "/sessions", "session": "/sessions/" + session + "?job=load", "job": "/sessions/" + session + "/jobs/load",
		"schedule": "/schedule", "trigger": "/schedule/edit?name=close", "editor": "/editor?unit=close&job=pay", "report": "/reports/jobs", "calendar": "/calendars/office",
	} {
		c.inspectAll("jobs-"+name, path)
	}
}

func (c *consoleSite) buildNet(dir string) {
	c.task("build a job net", 7, func() {
		c.Click(".nav a", "Jobs")
		c.Click("a", "New job unit")
		c.Type("#fields [name=id]", "close")
		c.Click("#add-job", "")
		c.Type("#fields [name=id]", "load")
		c.See("[name='run.command'] + .warn", "the command is missing")
		c.Type("[name='run.command']", "cd "+dir+"; echo '読込 <b>'; until test -e go; do sleep 0.1; done; test -e rate || { echo no rate >&2; exit 3; }")
		c.See("[name=on] + .warn", "no target node")
		c.Type("[name=on]", "n1")
		for _, id := range []string{"check", "pay"} {
			c.Click("#add-after", "")
			c.Type("#fields [name=id]", id)
			c.Type("[name='run.command']", "true")
		}
		c.seeExactly("#graph text", "load", "check", "pay")
		c.Click("#review", "")
		c.See("#diff ins", "job: check")
		c.Click("#save", "")
		c.See(".defs", "after check")
	})
}

func (c *consoleSite) watchAndRerun(dir string) (session string) {
	create := func(name string) { c.admin.s.must(os.WriteFile(filepath.Join(dir, name), nil, 0o600)) }
	c.task("watch a running job", 4, func() {
		c.Click(".nav a", "Jobs")
		c.Click(".units a", "close")
		c.startNow()
		c.seeExactly("[data-run] pre", "読込 <b>")
		create("go")
		c.See(".progress", "0 of 3 jobs succeeded, 1 failed, 2 did not run")
		c.Until("!document.querySelector('[data-run]')")
	})
	session = replyOf[futago.SessionPage](c.admin, "sessions?result=failed").Sessions[0].ID
	c.task("go from an alert to the job's output", 2, func() {
		c.Click("main a", "job-failed")
		c.Click("a.button", "Job output")
		c.Until("location.pathname.includes('" + session + "')")
		c.See("pre.tail", "no rate")
	})
	c.task("find why a job failed, and rerun it in its session", 6, func() {
		c.Click(".nav a", "Jobs")
		c.Click(".nav a", "Sessions")
		c.Click(".failure a", "load")
		c.See("#chosen h2", "load failed (exit 3)")
		c.See("#chosen pre", "no rate")
		create("rate")
		c.Click("#chosen summary", "Steer this job")
		c.Click("#chosen .grave summary", "Run again")
		c.Click("button", "Run again: load")
		c.See(".progress", "3 of 3 jobs succeeded")
	})
	c.Click(".attempts a", "n1")
	c.seeExactly("#run pre.tail", "読込 <b>", "no rate")

	c.admin.s.must(os.Remove(filepath.Join(dir, "rate")))
	c.Open(c.base + "/jobs/close")
	c.admin.start("close")
	c.Until("[...document.querySelectorAll('.run-grid tbody a')].map(a => a.className).join() === 'good,bad,good,dim,good,dim'")
	c.admin.await("reports/jobs", `"sessions":2,"succeeded":1,"warned":0,"failed":1,"not_run":0,"open":0,"success_percent":50,`)
	c.Open(c.base + "/reports/jobs")
	c.seeExactly("#job-results td:nth-child(-n+8)", "close", "50%", "2", "1", "0", "1", "0", "0")
	c.Click("#job-results .n a", "2")
	c.seeExactly(".sessions td > .is", "failed", "succeeded")
	return session
}

func (c *consoleSite) scheduleNet() {
	const minute = "2006-01-02 15:04"
	first := time.Now().Add(6 * time.Hour).In(time.FixedZone("JST", 9*3600)) // it is never due during the test
	var starts []string
	for day := range 5 {
		starts = append(starts, first.AddDate(0, 0, day).Format(minute))
	}
	c.task("schedule a job", 4, func() {
		c.Click(".nav a", "Jobs")
		c.Click(".units a", "close")
		c.Click("a", "New schedule")
		c.See("#starts b", " 22:00")
		c.Fill("[name=time]", first.Format("15:04"))
		c.seeExactly("#starts b", starts...)
		c.Click("#save", "")
		c.See(".unit-triggers time", starts[0])
	})
	c.admin.await("trigger-plan", first.Format(`"at":"2006-01-02T15:04:00Z07:00"`))

	c.admin.do(200, "PUT", "jobs/poll", `{"id":"poll","name":"Fetch new orders","jobs":[{"id":"fetch","on":"n1","run":{"command":"true"}}]}`)
	c.admin.do(204, "PUT", "triggers/poll", `{"name":"poll","start":{"unit":"poll"},"schedule":{"every":"5m"}}`)
	c.Open(c.base + "/schedule?days=31") // a frequent trigger hides no other
	c.seeExactly(".schedule td.n", "31", "300+")
	c.Click("[data-replan=close]", "")
	c.Choose("#replan [name=verb]", "move")
	c.Type("#replan [name=to]", first.Add(time.Hour).Format(minute))
	c.Click("#replan button", "Apply")
	c.See(".starts tr:has(.is.poor)", first.Add(time.Hour).Format(minute))
	c.admin.await("triggers", first.Add(time.Hour).Format(`"next":"2006-01-02T15:04:00Z07:00"`))
	c.Click(`[data-pause="triggers/poll"]`, "")
	c.seeExactly(".schedule td.n", "31", "0")
	c.admin.await("triggers/poll", `"disabled":true`)
}

// changeNet edits by form and by YAML, and must not overwrite another user's change.
func (c *consoleSite) changeNet() {
	c.Open(c.base + "/editor?unit=close")
	c.Click("[data-job=check]", "")
	c.Click("#remove-job", "")
	c.Click("[data-job=load]", "")
	c.Type("#fields [name=id]", "pay")
	c.See("#verdict", "already in use")
	c.Type("#fields [name=id]", "fetch")
	c.seeExactly("#graph text", "fetch", "pay")
	c.Eval("ui.changed(yaml, yaml.value + 'notfy: [end]')")
	c.See("#verdict", `there is no field "notfy"`)
	c.Eval("ui.changed(yaml, yaml.value.replace('notfy', 'notify'))")
	c.Type("#fields [name=name]", "売上の取得")
	c.Click("#review", "")
	c.See("#diff del", "id: check")
	c.See("#warnings", "load")
	c.Click("#save", "")
	c.See(".defs", "after fetch")
	u := replyOf[futago.JobUnit](c.admin, "jobs/close")
	if len(u.Jobs) != 2 || u.Jobs[0].Name != "売上の取得" || u.Jobs[1].When.Job != "fetch" || len(u.Notify) != 1 || u.TimeZone != "Asia/Tokyo" {
		c.t.Errorf("stored %+v", u)
	}

	c.Click("a", "Edit")
	c.Type("#fields [name=name]", "mine")
	u.Name = "Nightly close"
	theirs, err := json.Marshal(u)
	c.admin.s.must(err)
	c.admin.do(200, "PUT", "jobs/close", string(theirs))
	c.Click("#review", "")
	c.See("#verdict", "changed since you opened it")
	c.Click("#undo", "")
}
