package upgrade

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/futago/futago/integration/internal/release"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// unitOfEarlierSession fails, and so leaves unfinished work. Each of its secrets begins with "hush".
const unitOfEarlierSession = `
id: dump
variables:
  - {name: DB_PASSWORD, value: hush-default}
  - {name: API_TOKEN, ask: "Token?"}
  - {name: DB, ask: "Database?"}
jobs:
  - {id: print, on: db1, run: {command: 'echo "$A {{API_TOKEN}} {{DB}}"', env: {A: "{{DB_PASSWORD}}"}}}
  - {id: script, on: db1, when: {job: print}, run: {script: 'echo {{DB_PASSWORD}}'}}
  - {id: post, on: db1, when: {job: script}, http: {url: "http://127.0.0.1:1/", method: PUT, body: "{{API_TOKEN}}", headers: {X-Of: "{{DB_PASSWORD}}"}}}
`

// newSiteWithAgent returns a site whose node db1 has an agent.
func newSiteWithAgent(t *testing.T, old string) *site {
	s := newSite(t, old)
	s.run(old, "node set db1 --platform linux --host db1 --address 127.0.0.1 --dir a")
	s.write("agent.toml", fmt.Sprintf("data_dir = %q\nhost_name = 'db1'\nfacilities = ['db1']\nawake_port = 0\n", s.path("agent")))
	s.run(old, "agent enrol --config agent.toml "+s.run(old, "token agent --dir a --facility db1"))
	s.spawn("agent", old, "agent run --config agent.toml")
	return s
}

func TestEarlierSessionsShowNoSecretVariables(t *testing.T) {
	tier.Lab(t)
	old, current := binaries(t, release.Latest, "")
	s := newSiteWithAgent(t, old)
	s.write("dump.yaml", unitOfEarlierSession)
	s.run(old, "job set dump.yaml --dir a")
	s.run(old, "job run dump --set API_TOKEN=hush-given --set DB=shop-db --dir a")
	s.until("API_TOKEN=hush-given", old, "alerts --dir a")
	s.run(old, "run db1 --dir a -- true --password=hush-typed")

	s.must(s.upgradeFirst(current))
	s.restart("a", current)
	s.await("a", raised)

	c := s.client("a")
	var page struct{ Alerts []alert.Alert }
	s.must(c.Get(t.Context(), "/api/v1/alerts", url.Values{"name": {"job-failed"}}, &page))
	failed := page.Alerts
	var runs futago.RunPage
	s.must(c.Get(t.Context(), "/api/v1/runs", nil, &runs))
	if len(runs.Runs) != 4 || len(failed) != 1 {
		t.Fatalf("the site has %d runs, and %d alerts of jobs", len(runs.Runs), len(failed))
	}
	session := failed[0].Session
	for _, path := range []string{"runs", "sessions", "sessions/" + session, "work"} {
		var reply json.RawMessage
		s.must(c.Get(t.Context(), "/api/v1/"+path, nil, &reply))
		if strings.Contains(string(reply), "hush") || !strings.Contains(string(reply), "shop-db") {
			t.Errorf("%s shows %s", path, reply)
		}
	}
	for _, run := range runs.Runs {
		var shown futago.Run
		s.must(c.Get(t.Context(), "/api/v1/runs/"+run.Name, nil, &shown))
		order, err := json.Marshal(shown.Batch.Order)
		s.must(err)
		output := string(shown.Result.Stdout.Tail)
		if strings.Contains(string(order)+output, "hush") {
			t.Errorf("%s shows the order %s, and the output %q", run.Name, order, output)
		}
		const want = "************ ******** shop-db\n" // the agent has masked the second, by its name in the environment
		if run.Batch.Order.Job == "print" && output != want {
			t.Errorf("the output is %q, want %q", output, want)
		}
	}
	audit := s.run(current, "audit -o json --dir a")
	if strings.Contains(audit, "hush") || !strings.Contains(audit, "--password=********") {
		t.Errorf("the audit trail is %s", audit)
	}

	s.run(current, "job accept dump post --wait --dir a")
	s.eventually(func() error {
		var ended alert.Alert
		if err := c.Get(t.Context(), fmt.Sprint("/api/v1/alerts/", failed[0].ID), nil, &ended); err != nil {
			return err
		}
		if ended.Open() {
			return errors.New("the alert is open")
		}
		last := ended.History[len(ended.History)-1].Text
		if !strings.Contains(last, "API_TOKEN=********, DB=shop-db") {
			t.Errorf("the alert has ended with %s", last)
		}
		return nil
	})
}

// unitWithFoundPath requests a path that a job has printed, and that is already encoded.
const unitWithFoundPath = `
id: fetch
variables: [{name: PROJECT, job: find, pattern: 'is (\S+)'}]
jobs:
  - {id: find, on: db1, run: {command: 'echo it is group%2Fproject'}}
  - {id: get, on: db1, when: {job: find}, http: {url: "SERVER/projects/{{PROJECT}}"}}
`

func TestFoundValueIsNotEncodedTwiceAfterUpgrade(t *testing.T) {
	tier.Lab(t)
	requested := make(chan string, 2)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { requested <- r.RequestURI }))
	defer server.Close()
	old, current := binaries(t, release.Latest, "")
	s := newSiteWithAgent(t, old)
	s.write("fetch.yaml", strings.Replace(unitWithFoundPath, "SERVER", server.URL, 1))
	s.run(old, "job set fetch.yaml --dir a")
	s.run(old, "job run fetch --wait --dir a")

	s.must(s.upgradeFirst(current))
	s.restart("a", current)
	s.await("a", raised)
	s.until("parallel: true", current, "job show fetch --dir a")
	s.run(current, "job run fetch --wait --dir a")
	for _, when := range []string{"before", "after"} {
		if got := <-requested; got != "/projects/group%2Fproject" {
			t.Errorf("%s the upgrade, the job requests %s", when, got)
		}
	}
}
