package upgrade

import (
	"bytes"
	"compress/gzip"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/futago/futago/integration/internal/release"
)

var storeCluster = flag.String("store-cluster", "", `rewrite the stored cluster of the latest release with this binary of it, or "build"`)

const storedClusters = "manager/internal/task/tasktest/replicatest/testdata"

const storedUnits = `
id: night
jobs:
- {id: a, on: web1, run: {command: "echo total=42"}}
- {id: b, on: web1, when: {job: a}, notify: [failure], run: {command: "echo {{TOTAL}}; exit 3"}}
- {id: c, on: web1, when: {job: b}, run: {command: "true"}}
variables:
- {name: TOTAL, job: a, pattern: 'total=(\d+)'}
---
id: half
jobs:
- {id: a, on: web1, run: {command: "true"}}
- {id: ask, when: {job: a}, approval: {question: "Continue?"}}
- {id: c, on: web1, when: {job: ask}, run: {command: "true"}}
---
id: load
jobs:
- {id: read, on: web1, run: {command: "test {{trigger.file}} = b.csv"}}
---
id: daily
every_run: true
jobs:
- {id: close, on: web1, run: {command: "true"}}
`

const storedTemplate = `
name: shop
parameters:
- {name: port, sets: [shop-port.tcp.port]}
monitors:
- {name: shop-port, tcp: {port: 8080}}
`

// The start of group broken fails. The monitor of group sick fails, and it stays where it is.
const storedGroups = `
name: broken
hosts: [a]
resources:
- {name: app, exec: {start: "false", stop: "true"}}
---
name: sick
hosts: [a]
resources:
- {name: app, exec: {start: "true", stop: "true"}, start_timeout: 5s}
monitors:
- {name: db, interval: 1s, moves: 0, command: {command: "echo replica lag is too high; exit 1"}}
---
name: web
hosts: [a, b]
resources:
- {name: app, exec: {start: "true", stop: "true"}}
monitors:
- {name: alive, interval: 1s, command: {command: "true"}}
---
name: kept
hosts: [a, b]
resources:
- {name: app, exec: {start: "true", stop: "true"}}
`

// applyTemplates uses each form of futago monitor add.
func (s *site) applyTemplates(bin string) {
	for _, command := range []string{
		"scope set OSAKA",
		"node set db1 --platform linux --address 127.0.0.11",
		"node set db2 --platform linux --address 127.0.0.12",
		"node set db3 --platform linux --address 127.0.0.13 --scope OSAKA",
		"monitor add linux-host db1",
		"monitor add linux-host db2 --set disk_warning=70",
		"monitor add linux-host OSAKA",
		"monitor add shop db1 --set port=9",
	} {
		s.run(bin, command+" --dir a")
	}
}

// TestStoreCluster writes the database that replicatest.Stored documents.
func TestStoreCluster(t *testing.T) {
	bin := *storeCluster
	switch bin {
	case "":
		return
	case "build":
		bin = release.Build(t, release.Latest.Source(t), "futago", "")
	}
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer receiver.Close()
	s := newSite(t, bin)
	set := func(kind, text string) {
		s.write("object.yaml", text)
		s.until("", bin, kind+" set object.yaml --dir a")
	}
	s.startAgent(bin)
	set("channel", fmt.Sprintf("{name: ops, webhook: {url: %q}}", receiver.URL))
	set("route", "{name: all, channels: [ops], group_wait: 0s}")
	set("jobs", storedUnits)
	s.until("ready", bin, "run web1 --dir a -- echo ready")
	s.run(bin, "jobs run night --day 2026-12-01 --dir a")
	s.run(bin, "jobs run half --dir a")
	s.run(bin, "jobs run load --set trigger.file=a.csv --dir a")
	s.run(bin, "jobs run daily --day 2026-12-01..2026-12-03 --wait --dir a")
	s.followInput(bin)
	set("template", storedTemplate)
	s.applyTemplates(bin)
	s.giveOwnValues(bin, receiver.URL)
	callSecret := s.issueCallURL(bin)
	s.leaveFilesWaiting(bin)
	s.editTemplates(bin)
	s.openAlerts(bin, receiver.URL)
	s.exemptNode(bin)
	s.shareScope(bin)
	s.losePort(bin)
	s.findVariable(bin)
	s.holdSession(bin)
	s.recordMirror(bin)
	s.definePair(bin)
	s.env = append(s.env, "PATH=/usr/bin:/bin") // without modprobe, so that the mirror loads no kernel module
	set("trigger", "{name: missed, start: {unit: half}, limit: {sessions: 1, within: 24h}, event: {pattern: STORED}}")
	runDir, err := os.MkdirTemp("/dev/shm", "futago-groups-") //nolint:usetesting // it must be in memory
	s.must(err)
	t.Cleanup(func() { _ = os.RemoveAll(runDir) })
	for m := range s.hosts {
		s.write(m+"-groups.toml", s.read(m+".toml")+fmt.Sprintf("groups = {fence = 'none', run_dir = %q}\n", filepath.Join(runDir, m)))
		s.spawn("groups-"+m, bin, "groups serve --config "+m+"-groups.toml")
	}
	set("groups", storedGroups)
	s.until("running", bin, "groups show web --dir a")
	s.until("running", bin, "groups show kept --dir a")
	s.run(bin, "groups hold kept --dir a")
	for _, text := range []string{"STORED-1", "STORED-2"} {
		s.run("logger", "-n "+s.hosts["a"]+" -P 5514 -d -t app "+text)
	}
	for _, want := range []string{"job-failed [night]", "job-failed [load]", "job-result", "job-waiting", "job-not-started", "[broken]", "[sick]"} {
		s.until(want, bin, "alerts --dir a")
	}
	s.eventually(func() error {
		if s.number("b", `SELECT count(*) FROM docs WHERE class = 'alert' AND (instr(doc, '"job-') OR instr(doc, '"group-') OR instr(doc, '"app1"') OR instr(doc, '"slot"') OR instr(doc, '"sw1"')) AND NOT instr(doc, '"notified"')`) > 0 {
			return errors.New("an alert is not notified yet")
		}
		return nil
	})
	s.must(s.healthy())
	t.Log(s.run(bin, "alerts --dir a"), "\n", s.run(bin, "groups --dir a"), "\n", s.run(bin, "sessions --dir a"))

	s.stop("b") // the standby, which empties its WAL as it exits
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err = w.Write([]byte(s.read("b/state.db")))
	s.must(errors.Join(err, w.Close()))
	name := filepath.Join(release.Root(t), storedClusters, release.Latest.Number)
	s.must(os.WriteFile(name+".db.gz", packed.Bytes(), 0o644))
	s.must(os.WriteFile(name+".call", []byte(callSecret), 0o644))
}
