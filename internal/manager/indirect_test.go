package manager_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/configdir"
)

// failingUnit prints the word "salary" and fails, as the OS user that the agent is.
func failingUnit(id, node string) string {
	return `{"id":"` + id + `","variables":[{"name":"V","ask":"?"}],"jobs":[{"id":"j","on":"` + node + `","start_within":"1s","run":{"command":"echo sal''ary {{V}}; exit 9"}}]}`
}

// fail starts such a unit, and returns the ID of its alert.
func (r remote) fail(unit string) string {
	r.s.t.Helper()
	r.do(201, "POST", "sessions", `{"unit":"`+unit+`","variables":{"V":"an-input"}}`)
	ofUnit := `,"source":"system","name":"job-failed","node":"","key":"` + unit + `"`
	return regexp.MustCompile(`"id":(\d+)` + ofUnit).FindStringSubmatch(r.await("alerts?name=job-failed", ofUnit))[1]
}

func operation(action, id string) string { return `{"action":"` + action + `","ids":[` + id + `]}` }

// checkIndirectAccess is the part of TestRouteAccess for requests whose effect belongs to another permission.
func checkIndirectAccess(t *testing.T, admin remote) {
	_, start := admin.s.enrolMonitored(t, admin.at)
	start()
	admin.do(200, "PUT", "jobs/web-deploy", failingUnit("web-deploy", "n1"))
	admin.do(200, "PUT", "jobs/payroll", strings.Replace(failingUnit("payroll", "n1"), "{", `{"every_run":true,`, 1))
	own, foreign := admin.fail("web-deploy"), admin.fail("payroll")
	const limits = `,"scopes":["n1"],"units":["web-*"]`
	team := admin.withRole("web-team", `"permissions":{"events":"read","alerts":"operate","nodes":"read","runs":"operate","jobs":"write"}`+limits)
	watcher := admin.withRole("web-watcher", `"permissions":{"alerts":"operate","jobs":"read"}`+limits)
	noJobs := admin.withRole("web-alerts", `"permissions":{"alerts":"operate"}`+limits)
	desk := admin.withRole("desk", `"permissions":{"alerts":"operate","nodes":"read"}`)
	admin.withRole("web-jobs", `"permissions":{"jobs":"operate"}`+limits)
	both := admin.s.withToken(admin.at, "desk,web-jobs")

	admin.await("alerts/"+own, "an-input")
	for _, c := range []remote{team, watcher} {
		for _, path := range []string{"alerts", "alerts/" + own, "/alerts?show=all", "/alerts/" + own} {
			got := c.await(path, "web-deploy")
			if c.authorization == team.authorization { // it may read the output
				got = strings.ReplaceAll(got, "salary an-input", "")
			}
			listsWork := path == "/alerts/"+own // whose inputs were given by hand, and so are readable
			showsInputs := strings.Contains(got, "an-input") && !listsWork
			if showsInputs || strings.Contains(got, "payroll") || strings.Contains(got, "salary") {
				t.Errorf("%s shows too much: %s", path, got)
			}
		}
		c.do(204, "POST", "alerts/operations", operation("acknowledge", own))
		c.do(403, "GET", "alerts/"+foreign, "")
		c.do(403, "POST", "alerts/operations", operation("acknowledge", foreign))
	}
	noJobs.do(403, "GET", "alerts/"+own, "")
	team.await("alerts/"+own, "salary")
	watcher.await("alerts/"+own, `"detail":"`+futago.Masked)

	for _, c := range []remote{desk, watcher} {
		c.do(403, "POST", "work/web-deploy/operate", `{"verb":"waive"}`)
	}
	both.do(403, "POST", "work/payroll/operate", `{"verb":"waive"}`)
	both.do(422, "POST", "alerts/operations", operation("resolve", foreign))
	admin.await("work?unit=web-deploy", "failed")
	both.do(422, "POST", "alerts/operations", operation("resolve", own+","+foreign)) // which resolves the first
	admin.await("work?unit=web-deploy", "[]")
	admin.await("work?unit=payroll", "failed")
	team.do(204, "POST", "alerts/operations", operation("resolve", admin.fail("web-deploy")))

	// This work has failed on a node outside the limits. Then its unit has moved inside.
	admin.do(200, "PUT", "nodes/n3", `{"id":"n3","platform":"linux"}`)
	admin.do(200, "PUT", "jobs/web-moved", failingUnit("web-moved", "n3"))
	admin.fail("web-moved")
	inside := failingUnit("web-moved", "n1")
	admin.do(200, "PUT", "jobs/web-moved", inside)
	team.do(403, "POST", "work/web-moved/operate", `{"verb":"waive"}`)
	team.do(403, "DELETE", "jobs/web-moved", "")
	team.do(403, "PUT", "jobs/web-moved", strings.Replace(inside, `"id":"j"`, `"id":"other"`, 1))
	team.do(200, "PUT", "jobs/web-moved", strings.Replace(inside, "exit 9", "exit 0", 1))

	// The output of this work stays that of n1 when its unit moves.
	admin.do(200, "PUT", "jobs/web-left", failingUnit("web-left", "n1"))
	left := admin.fail("web-left")
	admin.do(200, "PUT", "jobs/web-left", failingUnit("web-left", "n3"))
	heir := admin.withRole("heir", `"permissions":{"alerts":"read","runs":"read","jobs":"read"},"scopes":["n3"],"units":["web-*"]`)
	heir.await("alerts/"+left, `"detail":"`+futago.Masked)

	admin.do(200, "PUT", "jobs/repair", `{"id":"repair","jobs":[{"id":"j","on":"n1","run":{"command":"true"}}]}`)
	admin.do(200, "PUT", "channels/repair", `{"name":"repair","job":{"unit":"repair"}}`)
	admin.withRole("tester", `"permissions":{"channels":"operate"}`).do(403, "POST", "channels/repair/test", "")
	admin.withRole("starter", `"permissions":{"channels":"operate","jobs":"operate"}`).do(204, "POST", "channels/repair/test", "")
}

// checkIndirectStarts is the part of TestRouteAccess for objects that start a unit or a command.
func checkIndirectStarts(admin remote) {
	admin.do(200, "PUT", "jobs/repair", `{"id":"repair","variables":[{"name":"V","type":"secret","ask":"?"}],"jobs":[{"id":"j","approval":{"question":"q"}}]}`)
	admin.do(200, "PUT", "channels/repair", `{"name":"repair","job":{"unit":"repair"}}`)
	admin.do(200, "PUT", "channels/script", `{"name":"script","command":{"run":"true"}}`)
	admin.do(200, "PUT", "channels/chat", `{"name":"chat","webhook":{"url":"http://127.0.0.1:1/"}}`)
	editor := admin.withRole("editor", `"permissions":{"routes":"write","triggers":"write","channels":"read","jobs":"read"}`)
	admin.withRole("own-unit", `"permissions":{"jobs":"operate"},"units":["repair"]`)
	admin.withRole("other-unit", `"permissions":{"jobs":"operate"},"units":["other"]`)
	starter, stranger := admin.s.withToken(admin.at, "editor,own-unit"), admin.s.withToken(admin.at, "editor,other-unit")

	route := func(fields string) string { return `{"name":"r","alerts":["none"],` + fields + `}` }
	editor.do(200, "PUT", "routes/r", route(`"channels":["chat"]`))
	for _, c := range []remote{editor, stranger} {
		c.do(403, "PUT", "routes/r", route(`"channels":["repair"]`))
		c.do(403, "PUT", "routes/r", route(`"channels":["script"]`))
		c.do(403, "PUT", "routes/r", route(`"channels":["chat"],"escalate":[{"after":"1m","channels":["repair"]}]`))
	}
	starter.do(200, "PUT", "routes/r", route(`"channels":["repair"]`))
	editor.do(200, "PUT", "routes/r", route(`"channels":["repair"]`))
	editor.do(200, "PUT", "routes/r", route(`"channels":["repair","chat"],"description":"d"`))
	editor.do(403, "PUT", "routes/r", route(`"channels":["repair"],"repeat":"1m"`))
	editor.do(403, "PATCH", "routes/r", `{"alerts":["*"]}`, "Content-Type", "application/merge-patch+json")
	editor.do(200, "PUT", "routes/r", route(`"channels":["chat"]`))
	admin.withRole("script-user", `"permissions":{"routes":"write","channels":"operate"}`).do(200, "PUT", "routes/r", route(`"channels":["script"]`))

	const yearly = `{"name":"t","start":{"unit":"repair","variables":{"V":"a-secret"}},"schedule":{"cron":"0 0 1 1 *"}}`
	editor.do(403, "PUT", "triggers/t", yearly)
	stranger.do(403, "PUT", "triggers/t", yearly)
	editor.do(404, "GET", "triggers/t", "")
	starter.do(204, "PUT", "triggers/t", yearly)
	editor.do(204, "PUT", "triggers/t", yearly)
	editor.do(403, "PUT", "triggers/t", strings.Replace(yearly, "0 0 1 1", "0 0 2 1", 1))
	editor.do(403, "PUT", "triggers/t", strings.Replace(yearly, "a-secret", "another", 1))
	editor.do(204, "PUT", "triggers/t", strings.Replace(yearly, "{", `{"disabled":true,"description":"d",`, 1))
	editor.do(403, "PUT", "triggers/t", yearly)
	editor.do(204, "DELETE", "triggers/t", "")
}

func TestRemovedTokenGetsNoMoreOutput(t *testing.T) {
	admin := newAdmin(t)
	_, start := admin.s.enrolMonitored(t, admin.at)
	start()
	gate := t.TempDir() + "/gate"
	var ordered struct{ Batch string }
	reply, _ := admin.do(201, "POST", "runs", fmt.Sprintf(`{"nodes":["n1"],"command":"echo before; until test -e %s; do sleep 0.1; done; echo after"}`, gate))
	admin.s.must(json.Unmarshal([]byte(reply), &ordered))
	var token struct{ ID, Token string }
	reply, _ = admin.do(201, "POST", "tokens", `{"name":"follower","role":"viewer"}`)
	admin.s.must(json.Unmarshal([]byte(reply), &token))
	follower := admin
	follower.authorization = "Bearer " + token.Token
	res := follower.open("GET", "runs/"+ordered.Batch+":n1/output", "")
	defer res.Body.Close()
	stream := bufio.NewReader(res.Body)
	for line := ""; !strings.Contains(line, futago.Stdout); {
		var err error
		line, err = stream.ReadString('\n')
		admin.s.must(err)
	}
	admin.do(204, "DELETE", "tokens/"+token.ID, "")
	admin.do(201, "POST", "runs", `{"nodes":["n1"],"command":"touch `+gate+`"}`)
	rest, err := io.ReadAll(stream)
	if err != nil || strings.Contains(string(rest), "data:") {
		t.Errorf("after the removal: %s, %v", rest, err)
	}
}

func TestLimitedRoleExports(t *testing.T) {
	admin := newAdmin(t)
	admin.do(200, "PUT", "nodes/n1", `{"id":"n1","platform":"linux"}`)
	for _, unit := range []string{"web-deploy", "payroll"} {
		admin.do(200, "PUT", "jobs/"+unit, failingUnit(unit, "n1"))
	}
	team := admin.withRole("web-team", `"permissions":{"nodes":"read","jobs":"write"},"scopes":["n1"],"units":["web-*"]`)
	dir := t.TempDir()
	ca, err := os.ReadFile(filepath.Join(admin.s.dir(admin.at), "pki", "ca.crt"))
	admin.s.must(err)
	c, err := client.New(client.Config{Addresses: []string{admin.s.addresses(admin.at).API}, CA: ca, Token: strings.TrimPrefix(team.authorization, "Bearer ")})
	admin.s.must(err)
	defer c.Close()
	said := ""
	names, err := configdir.Export(t.Context(), c.WithWarnings(func(text string) { said += text }), dir)
	admin.s.must(err)
	units, err := os.ReadFile(filepath.Join(dir, "jobs.yaml"))
	admin.s.must(err)
	if len(names) != 2 || !strings.Contains(string(units), "web-deploy") || strings.Contains(string(units), "payroll") {
		t.Errorf("got %q with %s", names, units)
	}
	if !strings.Contains(said, "credentials.yaml") {
		t.Errorf("the warnings are %s", said)
	}
}
