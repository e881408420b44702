package upgrade

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"regexp"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/host/report"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
)

// giveOwnValues adds three web sites: one with the shared values, one with its own, and a paused one.
func (s *site) giveOwnValues(bin, url string) {
	for _, command := range []string{
		"monitor add web-site wiki --url " + url + "/wiki",
		"monitor add web-site store --url " + url + "/store --set contains=Checkout --set every=10s",
		"monitor add web-site blog --url " + url + "/blog --set contains=Posts",
		"monitor pause web-site blog",
	} {
		s.run(bin, command+" --dir a")
	}
}

// issueCallURL creates a call monitor, calls it once, and returns the secret of its URL.
func (s *site) issueCallURL(bin string) string {
	s.write("call.yaml", "{name: backup, on: db1, call: {period: 24h}}")
	s.run(bin, "monitor set call.yaml --dir a")
	url := regexp.MustCompile(`https://\S+`).FindString(s.run(bin, "monitor url backup --dir a"))
	s.run("curl", "-fsS --noproxy * --cacert a/pki/ca.crt "+url)
	return path.Base(url)
}

// leaveFilesWaiting gives three files to a trigger that may start one session a day.
func (s *site) leaveFilesWaiting(bin string) {
	s.must(os.Mkdir(s.path("orders"), 0o700))
	s.write("order.yaml", "{id: order, jobs: [{id: a, on: web1, run: {command: 'echo {{trigger.path}}'}}]}")
	s.write("orders.yaml", fmt.Sprintf("{name: orders, start: {unit: order}, limit: {sessions: 1, within: 24h}, file: {on: web1, path: %q, settled: 1s}}", s.path("orders/*")))
	s.run(bin, "jobs set order.yaml --dir a")
	s.run(bin, "trigger set orders.yaml --dir a")
	s.until("2 paths watched", bin, "agent status --config agent.toml")
	s.write("orders/1.txt", "1")
	s.until("order", bin, "sessions --dir a")
	s.write("orders/2.txt", "2")
	s.until("2.txt", bin, "job owed --dir a")
	s.write("orders/3.txt", "3")
}

// recordMirror has the leader record that b's copy of a mirror is outdated. The test reports
// in place of host a's futago-groups, which would need DRBD.
func (s *site) recordMirror(bin string) {
	s.write("files.yaml", "{name: files, hosts: [a, b], resources: [{name: mirror, drbd: {resource: data}}]}")
	s.run(bin, "groups set files.yaml --dir a")
	s.must(s.client("a").OperateGroup(s.t.Context(), "files", "", futago.GroupWord{Verb: "stop"}))
	cfg, err := config.Load(s.path("a.toml"))
	s.must(err)
	dir, err := member.OpenShared(s.path("a"))
	s.must(err)
	dialer := link.NewDialer(dir.Node().ClusterID, dir.Keys(), nil)
	for member, at := range dir.Node().Members {
		dialer.SetAddress(member, at.Cluster)
	}
	leader := report.New(report.Options{Dialer: dialer, Member: futago.MemberA, Timers: cfg.Timing.Timers()})
	defer leader.Close()
	ahead := futago.MirrorCopy{Resource: "data", Role: mirror.Secondary, Disk: mirror.UpToDate, PeerDisk: mirror.Inconsistent, Connection: mirror.Connected}
	r := futago.GroupReport{Host: futago.MemberA, Instance: "test", Groups: []futago.GroupOnHost{{Group: "files", Phase: futago.GroupStopped, Mirror: ahead}}}
	s.eventually(func() error {
		orders, _, err := leader.Report(s.t.Context(), r)
		if err != nil {
			return err
		}
		r.Seen = orders.Revision
		order := orders.Groups[0]
		r.Groups[0].Mirror.Grant = order.Grant
		r.Groups[0].Mirror.Version = order.Mirror.Version
		if order.Mirror.Outdated != futago.MemberB {
			return fmt.Errorf("b's copy is not marked in %+v under grant %d", order.Mirror, order.Grant)
		}
		return nil
	})
}

// editJSON changes an object as someone would in an editor.
func (s *site) editJSON(bin, kind, name string, edit func(object map[string]any)) {
	var object map[string]any
	s.must(json.Unmarshal([]byte(s.run(bin, kind+" show "+name+" -o json --dir a")), &object))
	edit(object)
	text, err := json.Marshal(object)
	s.must(err)
	s.write("edited.json", string(text))
	s.run(bin, kind+" set edited.json --dir a")
}

// editTemplates copies a shipped template, and edits monitors that templates have created.
func (s *site) editTemplates(bin string) {
	s.run(bin, "node set h1 --platform linux --address 127.0.0.21 --dir a")
	s.run(bin, "node set h2 --platform linux --address 127.0.0.22 --dir a")
	s.run(bin, "monitor add ssh h1 --dir a")
	s.editJSON(bin, "template", "ssh", func(t map[string]any) {
		t["name"] = "our-ssh"
		monitor := t["monitors"].([]any)[0].(map[string]any)
		monitor["tcp"].(map[string]any)["port"] = 2222
	})
	s.run(bin, "monitor add our-ssh h2 --dir a")
	s.editJSON(bin, "monitor", "linux-cpu", func(m map[string]any) { m["every"] = "5m" })
	s.editJSON(bin, "monitor", "linux-disk", func(m map[string]any) {
		m["overrides"] = []any{map[string]any{"key": "/backup", "thresholds": map[string]any{"used_percent": map[string]any{"warning": 97, "critical": 99}}}}
	})
	s.run(bin, "monitor disable linux-network --dir a")
}

// openAlerts raises an outage, a threshold's alert and two alerts of an event rule.
func (s *site) openAlerts(bin, url string) {
	s.run(bin, "node set app1 --platform linux --address 127.0.0.31 --dir a")
	s.write("checks.yaml", fmt.Sprintf(`
{name: closed, on: app1, every: 2s, tcp: {port: 9}}
---
{name: slow, on: app1, every: 2s, http: {url: %q}, thresholds: {latency_ms: {warning: 0.001}}}`, url))
	s.run(bin, "monitor set checks.yaml --dir a")
	s.write("rule.yaml", `{name: slot, priority: critical, event: {pattern: 'slot (?P<key>\d+) down'}, clear: {pattern: 'slot (?P<key>\d+) up'}}`)
	s.run(bin, "rule set rule.yaml --dir a")
	s.until("closed", bin, "alerts --dir a")
	s.until("slow", bin, "alerts --dir a")
	for _, slot := range []string{"1", "2"} {
		s.run("logger", "-n "+s.hosts["a"]+" -P 5514 -d -t chassis slot "+slot+" down")
		s.until("slot "+slot+" down", bin, "alerts --dir a")
	}
}

// definePair adds a pair with a group that has never been started.
func (s *site) definePair(bin string) {
	s.run(bin, "node set fs1 --platform linux --address 127.0.0.41 --dir a")
	s.run(bin, "node set fs2 --platform linux --address 127.0.0.42 --dir a")
	s.write("pair.yaml", "{name: fs, nodes: [fs1, fs2]}")
	s.run(bin, "pair set pair.yaml --dir a")
	s.write("share.yaml", "{name: share, pair: fs, manual: true, resources: [{name: app, exec: {start: 'true', stop: 'true'}}]}")
	s.run(bin, "groups set share.yaml --dir a")
}

// holdSession holds a session whose first job waits for an approval.
func (s *site) holdSession(bin string) {
	s.write("paused.yaml", "{id: paused, jobs: [{id: ask, approval: {question: 'Continue?'}}, {id: b, on: web1, when: {job: ask}, run: {command: 'true'}}]}")
	s.run(bin, "jobs set paused.yaml --dir a")
	s.run(bin, "jobs run paused --dir a")
	page, err := s.client("a").Sessions(s.t.Context(), futago.SessionQuery{Unit: "paused"})
	s.must(err)
	s.run(bin, "session hold "+page.Sessions[0].ID+" --dir a")
}
