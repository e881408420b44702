package upgrade

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/integration/internal/release"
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

func TestEarlierSessionsShowNoSecretVariables(t *testing.T) {
	tier.Lab(t)
	old, current := binaries(t, release.Latest, "")
	s := newSite(t, old)
	s.run(old, "node set db1 --platform linux --host db1 --address 127.0.0.1 --dir a")
	s.write("agent.toml", fmt.Sprintf("data_dir = %q\nhost_name = 'db1'\nfacilities = ['db1']\nawake_port = 0\n", s.path("agent")))
	s.run(old, "agent enrol --config agent.toml "+s.run(old, "token agent --dir a --facility db1"))
	s.spawn("agent", old, "agent run --config agent.toml")
	s.write("dump.yaml", unitOfEarlierSession)
	s.run(old, "job set dump.yaml --dir a")
	s.run(old, "job run dump --set API_TOKEN=hush-given --set DB=shop-db --dir a")
	s.until("failed", old, "job owed --dir a")

	s.must(s.upgradeFirst(current))
	s.restart("a", current)
	s.await("a", raised)

	c := s.client("a")
	var runs futago.RunPage
	s.must(c.Get(t.Context(), "/api/v1/runs", nil, &runs))
	if len(runs.Runs) != 3 {
		t.Fatalf("the session has %d runs", len(runs.Runs))
	}
	session := runs.Runs[0].Batch.Order.Session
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
}
