package manager_test

import (
	"fmt"
	"strings"
	"testing"
)

// TestConsoleRetryIsOneAction repairs work from each page that offers it.
func TestConsoleRetryIsOneAction(t *testing.T) {
	c := newSmallSite(t)
	c.retryCorrectedJob()
	c.runFinishedJobsAgain()
	c.acceptWithAValue()
	c.seeTimeout()
}

// setChain stores a unit of three jobs that write their names to a file. The second runs a command first.
func (c *consoleSite) setChain(unit, file, command string) {
	c.t.Helper()
	c.admin.do(200, "PUT", "jobs/"+unit, fmt.Sprintf(`{"id":%q,"jobs":[
		{"id":"one","on":"n1","run":{"command":"echo one | tee -a %s"}},
		{"id":"two","on":"n1","when":{"job":"one"},"run":{"command":"%s && echo two >>%[2]s"}},
		{"id":"last","on":"n1","when":{"job":"two"},"run":{"command":"echo last >>%[2]s"}}]}`, unit, file, command))
}

func (c *consoleSite) retryCorrectedJob() {
	file := c.t.TempDir() + "/ran"
	c.setChain("chain", file, "false")
	first := "/" + c.admin.start("chain")
	c.Open(c.base + first + "?job=chain")
	c.See("#owed button", "Retry")
	c.See("#chosen .repeats", "Finished jobs that run again: one")
	c.Until(`!document.querySelector("#chosen").textContent.includes("Retry")`)
	c.inspectAll("failed-unit", "/jobs/chain")
	c.See("#owed button", "Retry")

	c.setChain("chain", file, "true")
	c.inspectAll("failed-job", first+"/jobs/two")
	c.Click("#owed button", "Retry")
	c.See(".progress", "3 of 3 jobs succeeded")
	c.wantFile(file, "one\ntwo\nlast\n")
	repair := strings.Trim(c.Eval("location.pathname"), `"`)
	c.inspectAll("kept-job", repair+"?job=one")
	c.See(fmt.Sprintf("#chosen .kept:has([href=%q])", first), "Kept from session")
	c.See("#chosen pre", "one")

	c.inspectAll("repaired-session", first+"?job=two")
	c.See(fmt.Sprintf("#repaired [href=%q]", repair), "")
	c.wantNone("#owed, form.operate", "an offer to repair it again")
}

func (c *consoleSite) runFinishedJobsAgain() {
	file := c.t.TempDir() + "/ran"
	c.setChain("twice", file, fmt.Sprintf("test $(wc -l <%s) = 2", file))
	c.Open(c.base + "/" + c.admin.start("twice"))
	c.Menu("#owed", "summary", "Run again from")
	c.Choose("#owed [name=from]", "one")
	c.Click("#owed [value=from]", "")
	c.See("#confirm li", "Finished jobs that run again: one")
	c.Click("#confirm button", "Yes")
	c.See(".progress", "3 of 3 jobs succeeded")
	c.wantFile(file, "one\none\ntwo\nlast\n")
}

func (c *consoleSite) acceptWithAValue() {
	file := c.t.TempDir() + "/loaded"
	c.admin.do(200, "PUT", "jobs/load", fmt.Sprintf(`{"id":"load","variables":[{"name":"FILE","job":"find","pattern":"found (.+)"}],"jobs":[
		{"id":"find","on":"n1","run":{"command":"false"}},
		{"id":"use","on":"n1","when":{"job":"find"},"run":{"command":"echo {{FILE}} >%s"}}]}`, file))
	c.Open(c.base + "/" + c.admin.start("load"))
	c.Menu("#owed", "summary", "Accept")
	c.Click("#owed [value=accept]", "")
	c.Type("#confirm [name=value]", "sales.csv")
	c.Inspect("accept-value")
	c.Click("#confirm button", "Continue")
	c.See(".progress", "2 of 2 jobs succeeded")
	c.wantFile(file, "sales.csv\n")
}

func (c *consoleSite) seeTimeout() {
	c.admin.do(200, "PUT", "jobs/slow", `{"id":"slow","jobs":[{"id":"j","on":"n1","timeout":"1s","run":{"command":"sleep 60","directory":"/tmp"}}]}`)
	c.Open(c.base + "/jobs/slow")
	c.See("main", "times out after 1s")
	c.See("main", "in directory /tmp")
	c.Open(c.base + "/" + c.admin.start("slow") + "/jobs/j")
	c.See(".run", "It was stopped because it had reached its timeout.")
}

// TestConsoleRepairsListTheirJobs compares the jobs that a dialog names with those that then run.
func TestConsoleRepairsListTheirJobs(t *testing.T) {
	c := newSmallSite(t)
	c.runSuccessorsAgain()
	c.finishRenamedWork()
}

func (c *consoleSite) runSuccessorsAgain() {
	file := c.t.TempDir() + "/ran"
	c.setChain("again", file, "true")
	session := c.base + "/" + c.admin.start("again")
	c.Open(session + "?job=last")
	c.See(".progress", "3 of 3 jobs succeeded")
	c.Open(session + "/jobs/one")
	c.Until(`document.querySelector(".repeats")?.textContent.endsWith(": one, two, last")`)
	c.Open(session + "?job=two")
	c.Click("#chosen summary", "Steer this job")
	c.Click("#chosen summary", "Run again")
	c.See("#chosen .repeats", "Finished jobs that run again: two, last")
	c.Click("#chosen [value=start]", "")
	c.See("#chosen", "Earlier attempts")
	c.See(".progress", "3 of 3 jobs succeeded")
	c.wantFile(file, "one\ntwo\nlast\ntwo\nlast\n")
}

func (c *consoleSite) finishRenamedWork() {
	file := c.t.TempDir() + "/ran"
	c.setChain("renamed", file, "false")
	c.Open(c.base + "/" + c.admin.start("renamed"))
	c.See("#owed button", "Retry")
	unit, _ := c.admin.do(200, "GET", "jobs/renamed", "")
	c.admin.do(200, "PUT", "jobs/renamed", strings.NewReplacer(`"one"`, `"first"`, `"false `, `"true `).Replace(unit))

	c.Open(c.base + "/jobs/renamed")
	for _, name := range []string{"job", "from"} {
		c.Until(fmt.Sprintf(`[...document.querySelectorAll("#owed [name=%s] option")].map((o) => o.value).join() === "two,first"`, name))
	}
	c.Click("#owed button", "Retry")
	c.See("#confirm", "first is its new name")
	c.Inspect("renamed-job")
	c.Click("#confirm button", "Accept the selected jobs")
	c.Until(`location.pathname.startsWith("/sessions/")`)
	c.Click("#owed button", "Retry")
	c.See(".progress", "3 of 3 jobs succeeded")
	c.wantFile(file, "one\ntwo\nlast\n")
}
