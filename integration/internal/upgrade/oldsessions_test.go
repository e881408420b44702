package upgrade

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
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
  - {name: LOGIN_TOKEN, job: login, pattern: 'got (\S+)'}
jobs:
  - {id: login, on: db1, run: {command: 'echo got hu""sh-found'}}
  - {id: print, on: db1, when: {job: login}, run: {command: 'echo "$A {{API_TOKEN}} {{DB}}"', env: {A: "{{DB_PASSWORD}}"}}}
  - {id: script, on: db1, when: {job: print}, run: {script: 'echo {{DB_PASSWORD}}'}}
  - {id: post, on: db1, when: {job: script}, http: {url: "http://127.0.0.1:1/{{API_TOKEN}}", method: PUT, body: "{{API_TOKEN}}", headers: {X-Of: "{{DB_PASSWORD}}"}}}
  - id: load
    on: db1
    when: {job: script}
    repeat: {times: 2, interval: 1s}
    run: {command: 'echo {{DB_PASSWORD}} {{API_TOKEN}} {{LOGIN_TOKEN}}; false'}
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

// requireNoSecrets reads all that a viewer can of jobs. The lists must still show the input that is no secret.
func requireNoSecrets(t *testing.T, s *site) {
	t.Helper()
	c := s.client("a")
	read := func(path string, query url.Values, into any) string {
		var reply json.RawMessage
		s.must(c.Get(t.Context(), "/api/v1/"+path, query, &reply))
		s.must(json.Unmarshal(reply, into))
		if strings.Contains(string(reply), "hush") || strings.Contains(string(reply), futago.SealedPrefix) {
			t.Errorf("%s shows %s", path, reply)
		}
		return string(reply)
	}
	var open, resolved alert.Page
	var runs futago.RunPage
	var sessions futago.SessionPage
	for path, into := range map[string]any{"alerts": &open, "runs": &runs, "sessions": &sessions, "work": new(any)} {
		if reply := read(path, nil, into); !strings.Contains(reply, "shop-db") {
			t.Errorf("%s lacks the database: %s", path, reply)
		}
	}
	read("alerts", url.Values{"resolved": {"true"}}, &resolved)
	read("events", nil, new(any))
	read("timeline", nil, new(any))
	read("audit", nil, new(any))
	for _, a := range append(open.Alerts, resolved.Alerts...) {
		read(fmt.Sprint("alerts/", a.ID), nil, new(any))
	}
	for _, h := range sessions.Sessions {
		read("sessions/"+h.ID, nil, new(any))
	}
	for _, run := range runs.Runs {
		var shown futago.Run
		read("runs/"+run.Name, nil, &shown)
		if shown.Result == nil {
			continue
		}
		output := string(shown.Result.Stdout.Tail)
		if strings.Contains(output, "hush") || run.Batch.Order.Job == "print" && !strings.HasSuffix(output, "* shop-db\n") {
			t.Errorf("%s shows the output %q", run.Name, output)
		}
	}
}

func awaitSessions(s *site, binary string) {
	s.eventually(func() error {
		if list := s.run(binary, "sessions --dir a"); strings.Contains(list, "running") {
			return errors.New(list)
		}
		return nil
	})
}

func TestEarlierSessionsShowNoSecretVariables(t *testing.T) {
	tier.Lab(t)
	old, current := binaries(t, release.Latest, "")
	s := newSiteWithAgent(t, old)
	s.write("dump.yaml", unitOfEarlierSession)
	s.run(old, "job set dump.yaml --dir a")
	s.run(old, "job run dump --set API_TOKEN=hush-waived --set DB=shop-db --dir a")
	s.until("API_TOKEN=hush-waived", old, "alerts --dir a")
	s.until("failed", old, "sessions --dir a")
	s.run(old, "job waive dump --comment moot --dir a")
	s.until("API_TOKEN=hush-waived", old, "alerts --resolved --dir a")
	s.run(old, "job run dump --set API_TOKEN=hush-given --set DB=shop-db --dir a")
	s.until("API_TOKEN=hush-given", old, "alerts --dir a")
	s.run(old, "run db1 --dir a -- true --password=hush-typed")

	s.must(s.upgradeFirst(current))
	s.restart("a", current)
	s.await("a", raised)
	s.until("API_TOKEN=********, DB=shop-db", current, "alerts --resolved --dir a")
	requireNoSecrets(t, s)

	// Both kinds of repair take values over from the earlier session.
	for _, flag := range []string{"--as-was", ""} {
		s.run(current, "job retry dump --dir a "+flag)
		awaitSessions(s, current)
		requireNoSecrets(t, s)
	}

	s.run(current, "job accept dump post load --wait --dir a")
	s.eventually(func() error {
		if list := s.run(current, "alerts --name job-failed --dir a"); strings.Contains(list, "dump") {
			return errors.New(list)
		}
		return nil
	})
	if ended := s.run(current, "alerts --resolved -o json --dir a"); strings.Contains(ended, "hush") {
		t.Errorf("the alerts have ended with %s", ended)
	}
}

// unitsThatPassSecret fail in the inner one, which gets a password under an ordinary name.
const unitsThatPassSecret = `
id: inner
variables: [{name: LOGIN, ask: "Login?"}, {name: DB, ask: "Database?"}]
jobs: [{id: load, on: db1, run: {command: 'echo {{LOGIN}} {{DB}}; echo {{LOGIN}} >>GOT; false'}}]
---
id: outer
variables: [{name: DB_PASSWORD, value: hush-passed}]
jobs: [{id: nest, start: {unit: inner, variables: {LOGIN: "{{DB_PASSWORD}}", DB: shop-db}}}]
`

func TestEarlierNestedSessionsShowNoSecretVariables(t *testing.T) {
	tier.Lab(t)
	old, current := binaries(t, release.Latest, "")
	s := newSiteWithAgent(t, old)
	s.write("units.yaml", strings.Replace(unitsThatPassSecret, "GOT", s.path("got"), 1))
	s.run(old, "job set units.yaml --dir a")
	s.run(old, "job run outer --dir a")
	s.until("LOGIN=hush-passed", old, "alerts --dir a")

	s.must(s.upgradeFirst(current))
	s.restart("a", current)
	s.await("a", raised)
	s.until("type: secret", current, "job show outer --dir a")
	requireNoSecrets(t, s)
	for _, command := range []string{"inner --as-was", "inner", "outer", "inner --again", "outer --again"} {
		t.Log(command)
		s.run(current, "job retry --dir a "+command)
		awaitSessions(s, current)
		requireNoSecrets(t, s)
	}
	got, err := os.ReadFile(s.path("got"))
	s.must(err)
	if string(got) != strings.Repeat("hush-passed\n", 6) {
		t.Errorf("the attempts got %q", got)
	}
}

// unitWithCleanUp has a job that 0.8.0 runs after a failure, with a value of the failed job.
const unitWithCleanUp = `
id: tidy
variables: [{name: TMP, job: work, pattern: 'tmp=(\S+)'}]
jobs:
  - {id: work, on: db1, run: {command: 'echo tmp=/x; false'}}
  - {id: clean, on: db1, run: {command: 'echo cleaning {{TMP}}'}}
`

func TestStatusNamesJobThatNowNeedsItsFinder(t *testing.T) {
	tier.Lab(t)
	old, current := binaries(t, release.Latest, "")
	s := newSite(t, old)
	s.run(old, "node set db1 --platform linux --address 127.0.0.1 --dir a")
	s.write("tidy.yaml", unitWithCleanUp)
	s.run(old, "job set tidy.yaml --dir a")

	s.must(s.upgradeFirst(current))
	s.restart("a", current)
	s.await("a", raised)
	const finding = "job clean uses the output of job work"
	s.until(finding, current, "status --dir a")

	s.write("new.yaml", strings.Replace(unitWithCleanUp, "id: tidy", "id: new", 1))
	s.run(current, "job set new.yaml --dir a")
	s.write("tidy.yaml", strings.Replace(unitWithCleanUp, "id: clean,", "id: clean, when: {job: work, ended: any},", 1))
	s.run(current, "job set tidy.yaml --dir a")
	s.eventually(func() error {
		if status := s.run(current, "status --dir a"); strings.Contains(status, finding) {
			return errors.New(status)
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
