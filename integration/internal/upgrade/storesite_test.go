package upgrade

import (
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/integration/internal/release"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/test/storedsite"
)

var storeSite = flag.Bool("store-site", false, "write the stored sites of the releases that -run selects")

// A storing is a site of one release that is being filled.
type storing struct {
	*site
	bin     string
	version clusterversion.Version
	network string
	// receiver is the URL of a server that accepts every request.
	receiver   string
	callSecret string
	// earlier has each manager's database as it was before the end of the log.
	earlier map[string]string
}

// storingSteps fill a site. Each runs from the release on that has introduced its objects.
// They leave what replicatest.Stored documents.
var storingSteps = []struct {
	since clusterversion.Version
	run   func(s *storing)
}{
	{clusterversion.V1, func(s *storing) { s.keepDatabase("b") }},
	{clusterversion.V2, (*storing).keepHistory},
	{clusterversion.V2, (*storing).routeAlerts},
	{clusterversion.V1, func(s *storing) { s.startAgent(s.bin) }},
	{clusterversion.V1, (*storing).runJobs},
	{clusterversion.V4, (*storing).runDays},
	{clusterversion.V4, func(s *storing) { s.followInput(s.bin) }},
	{clusterversion.V3, func(s *storing) { s.set("template", storedTemplate) }},
	{clusterversion.V4, func(s *storing) { s.applyTemplates(s.bin) }},
	{clusterversion.V5, func(s *storing) { s.giveOwnValues(s.bin, s.receiver) }},
	{clusterversion.V5, func(s *storing) { s.callSecret = s.issueCallURL(s.bin) }},
	{clusterversion.V5, func(s *storing) { s.leaveFilesWaiting(s.bin) }},
	{clusterversion.V6, func(s *storing) { s.editTemplates(s.bin) }},
	{clusterversion.V1, func(s *storing) { s.keepDatabase("a") }},
	{clusterversion.V2, func(s *storing) { s.openAlerts(s.bin, s.receiver) }},
	{clusterversion.V7, func(s *storing) { s.copyMonitor(s.bin) }},
	{clusterversion.V7, func(s *storing) { s.shareScope(s.bin) }},
	{clusterversion.V7, func(s *storing) { s.losePort(s.bin) }},
	{clusterversion.V7, func(s *storing) { s.findVariable(s.bin) }},
	{clusterversion.V6, func(s *storing) { s.holdSession(s.bin) }},
	{clusterversion.V5, func(s *storing) { s.recordMirror(s.bin) }},
	{clusterversion.V6, func(s *storing) { s.definePair(s.bin) }},
	{clusterversion.V8, func(s *storing) { s.do("monitor add shop db1 --name second --set port=12") }},
	{clusterversion.V1, (*storing).runGroups},
	{clusterversion.V5, func(s *storing) { s.do("groups hold kept") }},
	{clusterversion.V1, (*storing).missStart},
	{clusterversion.V3, (*storing).awaitMessages},
	{release.Latest.ClusterVersion, (*storing).storeForSimulations},
	{clusterversion.V1, (*storing).addOtherKinds},
}

// TestStoreSite writes the sites of the package storedsite.
func TestStoreSite(t *testing.T) {
	if !*storeSite {
		return
	}
	release.Each(t, func(t *testing.T, r release.Release) {
		storedsite.Reserve(t, r.ClusterVersion)
		s := &storing{version: r.ClusterVersion, network: storedsite.Network(r.ClusterVersion), earlier: map[string]string{}}
		s.bin = release.Build(t, r.Source(t), "futago", "")
		s.site = newSiteAt(t, s.bin, s.network)
		s.startReceiver()
		for _, step := range storingSteps {
			if step.since <= s.version {
				step.run(s)
			}
		}
		s.pack()
	})
}

func (s *storing) do(command string) string { return s.run(s.bin, command+" --dir a") }

func (s *storing) set(kind, text string) {
	s.write("object.yaml", text)
	s.until("", s.bin, kind+" set object.yaml --dir a")
}

func (s *storing) syslog(member, text string) {
	s.run("logger", "-n "+s.hosts[member]+" -P 5514 -d -t app "+text)
}

func (s *storing) startReceiver() {
	l, err := new(net.ListenConfig).Listen(s.t.Context(), "tcp", s.network+"4:8080")
	s.must(err)
	server := &httptest.Server{Listener: l, Config: &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})}}
	server.Start()
	s.t.Cleanup(server.Close)
	s.receiver = server.URL
}

// database returns a manager's database. The manager is restarted, because it empties its WAL as it exits.
func (s *storing) database(member string) string {
	s.stop(member)
	data := s.read(member + "/state.db")
	s.restart(member, s.bin)
	s.must(s.healthy())
	s.lead("a", s.bin)
	s.must(s.healthy())
	return data
}

func (s *storing) keepDatabase(member string) { s.earlier[member] = s.database(member) }

// keepHistory sets a retention policy under which no test will see anything expire.
func (s *storing) keepHistory() {
	policy := "{name: default, alerts: {days: 36500}, metrics: {days: 36500, summary_days: 36500}, runs: {days: 36500}}"
	if s.version < clusterversion.V3 {
		policy = strings.Replace(policy, ", runs: {days: 36500}", "", 1)
	}
	s.set("retention", policy)
}

func (s *storing) routeAlerts() {
	s.set("channel", fmt.Sprintf("{name: ops, webhook: {url: %q}}", s.receiver))
	s.set("route", "{name: all, channels: [ops], group_wait: 0s}")
}

func (s *storing) runJobs() {
	units, day := storedUnits, " --day 2026-12-01"
	if s.version < clusterversion.V4 {
		units = strings.Replace(units, "every_run: true\n", "", 1)
	}
	if s.version < clusterversion.V3 {
		units, day = strings.Replace(units, " notify: [failure],", "", 1), ""
	}
	s.set("jobs", units)
	s.until("ready", s.bin, "run web1 --dir a -- echo ready")
	s.do("jobs run night" + day)
	s.do("jobs run half")
	if s.version >= clusterversion.V3 {
		s.do("jobs run load --set trigger.file=a.csv")
	}
}

func (s *storing) runDays() { s.do("jobs run daily --day 2026-12-01..2026-12-03 --wait") }

func (s *storing) runGroups() {
	s.env = append(s.env, "PATH=/usr/bin:/bin")               // without modprobe, so that the mirror loads no kernel module
	runDir, err := os.MkdirTemp("/dev/shm", "futago-groups-") //nolint:usetesting // it must be in memory
	s.must(err)
	s.t.Cleanup(func() { _ = os.RemoveAll(runDir) })
	for m := range s.hosts {
		s.write(m+"-groups.toml", s.read(m+".toml")+fmt.Sprintf("groups = {fence = 'none', run_dir = %q}\n", filepath.Join(runDir, m)))
		s.spawn("groups-"+m, s.bin, "groups serve --config "+m+"-groups.toml")
	}
	s.set("groups", storedGroups)
	s.until("running", s.bin, "groups show web --dir a")
	s.until("running", s.bin, "groups show kept --dir a")
}

// missStart sends two events to a trigger that may start one session.
func (s *storing) missStart() {
	s.set("trigger", "{name: missed, start: {unit: half}, limit: {sessions: 1, within: 24h}, event: {pattern: STORED}}")
	s.syslog("a", "STORED-1")
	s.syslog("a", "STORED-2")
	s.until("STORED-2", s.bin, "events --dir a")
}

func (s *storing) awaitMessages() {
	for _, want := range []string{"job-failed [night]", "job-failed [load]", "job-result", "job-waiting", "job-not-started", "[broken]", "[sick]"} {
		s.until(want, s.bin, "alerts --dir a")
	}
	const unsent = `SELECT count(*) FROM docs WHERE class = 'alert' AND NOT instr(doc, '"notified"') AND NOT instr(doc, '"switch-ports"')
		AND (instr(doc, '"job-') OR instr(doc, '"group-') OR instr(doc, '"app1"') OR instr(doc, '"slot"') OR instr(doc, '"standard-link"'))`
	s.eventually(func() error {
		if s.number("b", unsent) > 0 {
			return errors.New("an alert is not notified yet:\n" + s.do("alerts"))
		}
		return nil
	})
}

// otherKinds has an object of each kind that no step has created. HOST is an address where nothing listens.
var otherKinds = []struct {
	since      clusterversion.Version
	kind, text string
}{
	{clusterversion.V1, "calendar", "{name: office, time_zone: Asia/Tokyo, rules: [{days: [mon-fri], hours: ['09:00-17:30']}]}"},
	{clusterversion.V1, "trigger", "{name: nightly, disabled: true, start: {unit: night}, schedule: {cron: '30 2 * * *', time_zone: UTC}}"},
	{clusterversion.V2, "certificate", "{name: console, dns_names: [futago.example.com]}"},
	{clusterversion.V2, "dependency", "{name: behind, on: [app1], parents: [web1]}"},
	{clusterversion.V2, "destination", "{name: store, remote_write: {url: 'RECEIVER'}}"},
	{clusterversion.V2, "directory", "{name: corp, urls: ['ldaps://HOST'], bind_dn: 'cn=futago', bind_password: secret, base_dn: 'dc=example', groups: [{dn: 'cn=ops', role: operator}]}"},
	{clusterversion.V2, "guest", "{name: app1, hypervisor: web1, probes: [{name: nginx, process: {names: [nginx]}}]}"},
	{clusterversion.V2, "role", "{name: web-team, permissions: {alerts: operate, nodes: read}}"},
	{clusterversion.V2, "silence", "{name: office-hours, on: [spare], calendar: office}"},
	{clusterversion.V3, "backup-schedule", "{name: nightly, directory: /dev/null/backups, passphrase: at least twelve characters}"},
	{clusterversion.V3, "credential", "{name: campus, snmp: {community: s3cret}}"},
	{clusterversion.V3, "dashboard", "{name: capacity, panels: [{title: Mean CPU, query: avg(cpu_used_percent)}]}"},
	{clusterversion.V3, "discovery", "{name: campus, every: 24h, ranges: [HOST/32]}"},
	{clusterversion.V3, "fence-device", "{name: bmc-a, host: a, agent: fence_absent, address: HOST, user: futago, password: secret}"},
	{clusterversion.V3, "profile", "{name: acme, sensors: [{key: 'Fan {index}', under: 1.3.6.1.4.1.32473.2.1, columns: {speed: 3}, values: {rpm: speed}}]}"},
	{clusterversion.V4, "display", "{name: shop, title: Example Shop, services: [{name: Web shop, on: app1, monitor: closed}]}"},
	{clusterversion.V4, "oidc", "{name: sso, issuer: 'https://HOST', client_id: futago, client_secret: secret, skip_test: true, groups: [{name: ops, role: operator}]}"},
	{clusterversion.V5, "endpoint", "{name: default, console_url: 'https://futago.example.com'}"},
}

const storedMIB = `ACME-MIB DEFINITIONS ::= BEGIN
IMPORTS enterprises FROM SNMPv2-SMI;
acme OBJECT IDENTIFIER ::= { enterprises 32473 }
END
`

func (s *storing) addOtherKinds() {
	s.do("scope set TOKYO")
	s.do("node set spare --platform linux --scope TOKYO --address " + s.network + "98")
	s.do("token create deploy --role operator")
	addUser := s.command(s.t.Context(), s.bin, "user add operator1 --role operator --dir a")
	addUser.Stdin = strings.NewReader("correct horse battery\n")
	s.must(addUser.Run())
	places := strings.NewReplacer("HOST", s.network+"99", "RECEIVER", s.receiver)
	for _, o := range otherKinds {
		if o.since <= s.version {
			s.set(o.kind, places.Replace(o.text))
		}
	}
	if s.version >= clusterversion.V2 {
		s.write("ACME-MIB", storedMIB)
		s.do("mib upload ACME-MIB")
	}
}
