package packaging

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/test/tier"
)

// toldWithin is how soon linux-host reports a fault or its repair.
const toldWithin = 3 * time.Minute

// inbox is a webhook. It has a line for each notice that a test has not expected yet.
type inbox struct {
	t     *testing.T
	mu    sync.Mutex
	lines []string
}

func newInbox(t *testing.T, l net.Listener) *inbox {
	box := &inbox{t: t}
	server := &http.Server{Handler: box, ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(l) }() // it ends with the test
	t.Cleanup(func() { _ = server.Close() })
	return box
}

func (box *inbox) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	var m struct{ Alerts []alert.Notice }
	if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
		box.t.Error(err)
	}
	box.mu.Lock()
	defer box.mu.Unlock()
	for _, n := range m.Alerts {
		line := fmt.Sprintf("%s %s %s [%s]: %s", n.Priority, n.Node, n.Name, n.Key, n.Message)
		box.t.Log(time.Now().Format(time.TimeOnly), line)
		if n.Node != "" && n.Name != "linux-cpu" { // the hosts and managers share this machine's CPUs with other tests
			box.lines = append(box.lines, line)
		}
	}
}

// take removes the line of each pattern, and returns the patterns without one.
func (box *inbox) take(patterns []string) []string {
	box.mu.Lock()
	defer box.mu.Unlock()
	return slices.DeleteFunc(patterns, func(pattern string) bool {
		i := slices.IndexFunc(box.lines, regexp.MustCompile(pattern).MatchString)
		if i >= 0 {
			box.lines = slices.Delete(box.lines, i, i+1)
		}
		return i >= 0
	})
}

// expect waits for one notice for each pattern, and fails on any other.
func (box *inbox) expect(within time.Duration, patterns ...string) {
	box.t.Helper()
	for end := time.Now().Add(within); len(patterns) > 0 && time.Now().Before(end); patterns = box.take(patterns) {
		time.Sleep(time.Second)
	}
	box.mu.Lock()
	defer box.mu.Unlock()
	if len(box.lines) > 0 {
		box.t.Fatalf("false or repeated messages:\n%s\nwhile waiting for %q", strings.Join(box.lines, "\n"), patterns)
	}
	if len(patterns) > 0 {
		tier.Missedf(box.t, "no message matches %q", patterns)
	}
}

// bootDebian starts a host with the distribution's units and a journal. Its disk outlasts a restart.
func (s *site) bootDebian(host string) *lab.Process {
	root := s.Scratch(host)
	if _, err := os.Stat(root); err != nil {
		for name, text := range map[string]string{
			"etc/passwd": "root:x:0:0:root:/root:/bin/bash\n", "etc/group": "root:x:0:\n", "etc/os-release": "ID=debian\nPRETTY_NAME=\"Debian 12\"\n",
			"etc/machine-id": fmt.Sprintf("%032x\n", host), "etc/hostname": host, "usr/.keep": "", "local/bin/.keep": "", "root/.keep": "", "var/lib/.keep": "",
		} {
			write(s.t, filepath.Join(root, name), text)
		}
		shell(s.t, `cd "$ROOT" && ln -s usr/{bin,sbin,lib,lib64} . && mkdir -p etc/systemd/system`, "ROOT="+root)
	}
	return s.bootRoot(host, "--bind-ro=/usr", "--bind="+root+"/local:/usr/local")
}

// bootRoot starts the system in a host's directory, and waits for it.
func (s *site) bootRoot(host string, args ...string) *lab.Process {
	root := s.Scratch(host)
	c := containerAt(s.t, root, args...)
	p, err := s.Lab.Host(host).Start(context.WithoutCancel(s.t.Context()), lab.Proc{Name: "system", Path: c.start[0], Args: c.start[1:]})
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() {
		_ = p.Terminate() // it may have ended
		<-p.Done()
	})
	write(s.t, root+".pid", strconv.Itoa(p.PID()))
	s.on("a", hostPrelude+"await at "+host+" systemctl is-active multi-user.target")
	return p
}

const hostPrelude = fleetPrelude + `
	unit() { printf '%b\n' "$3" >"$1/etc/systemd/system/$2"; }
	# A service that is broken while the file /NAME exists.
	fragile() { unit $1 $2.service "${4-}\n[Service]\nExecStart=sh -c 'while [ ! -e /$2 ]; do sleep 1; done; sleep 1; exit 2'\n${3-}\n[Install]\nWantedBy=multi-user.target"; }
`

const addHosts = `
	serve agent futago-linux-$ARCH
	m channel set - <<<"{name: ops, webhook: {url: 'http://$INBOX/'}}"
	m route set - <<<'{name: all, channels: [ops]}'
	for h in sick calm; do
		fragile $h mailer
		fragile $h flaky 'Restart=always\nRestartSec=5'
		fragile $h db@main '' '[Unit]\nPartOf=db.service'
		unit $h db.service '[Unit]\nWants=db@main.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target'
		unit $h dump.service '[Service]\nType=oneshot\nExecStart=sh -c "sleep 4; test ! -e /dump"'
		unit $h dump.timer '[Timer]\nOnActiveSec=1\nOnUnitInactiveSec=5\nAccuracySec=1\n[Install]\nWantedBy=timers.target'
		unit $h worker.service '[Service]\nExecStart=sleep 3\nRestart=always\n[Install]\nWantedBy=multi-user.target'
		unit $h java.service '[Service]\nExecStart=sh -c "trap \\"exit 143\\" TERM; sleep 1d & wait"'
		unit $h echo.socket '[Socket]\nListenStream=127.0.0.1:7\nAccept=yes'
		unit $h echo@.service '[Service]\nExecStart=false'
		unit $h srv.mount '[Mount]\nWhat=/missing\nWhere=/srv\nType=ext4'
		unit $h legacy.service '[Service]\nType=oneshot\nExecStart=false\n[Install]\nWantedBy=multi-user.target'
		at $h systemctl daemon-reload
		at $h systemctl enable --now mailer flaky db dump.timer worker
		at $h systemctl start java echo.socket
	done
	not at sick systemctl enable --now legacy

	# This is what the console's form does.
	for h in sick calm; do
		m node set $h --platform linux --address "$(at $h ip -4 -o address show scope global | grep -oP -m1 'inet \K[\d.]+')"
		m token agent --facility $h --install sh | at $h sh
		m monitor add linux-host $h
		m monitor set - <<<"{name: db-$h, on: $h, systemd: {unit: db}}"
	done
`

const ordinaryDay = `
	m alert resolve "$(m alerts -o json | grep -oP -m1 '"id": \K\d+')"
	for h in sick calm; do
		at $h systemctl stop java
		at $h systemctl is-failed java
		at $h bash -c ': </dev/tcp/127.0.0.1/7'
		at $h systemd-run --unit once false
		at $h systemctl daemon-reexec
		at $h systemctl restart db mailer
		at $h journalctl --rotate
	done
`

// TestLinuxHost adds two hosts with the installation command and nothing else. One lives through an ordinary
// day, and the other has each fault of systemd and a crash. TestLinuxHost_Kernel has the faults that need a kernel.
func TestLinuxHost(t *testing.T) { testLinuxHost(t, (*site).bootDebian) }

func testLinuxHost(t *testing.T, boot func(s *site, host string) *lab.Process) {
	t.Parallel()
	needContainers(t)
	s := newSite(t, "sick", "calm")
	l, err := s.Lab.Host("w").Listen(t.Context(), "tcp", ":8080")
	if err != nil {
		t.Fatal(err)
	}
	box := newInbox(t, l)
	s.env = append(s.env, "ARCH="+runtime.GOARCH, "INBOX="+s.Lab.Host("w").AddrPort(8080).String())
	shell(t, `CGO_ENABLED=0 go build -o "$OUT" ./cmd/futago-agent`, "OUT="+s.Scratch("agent"))
	sick, calm := boot(s, "sick"), boot(s, "calm")
	s.on("a", hostPrelude+addHosts)
	box.expect(toldWithin, `^warning sick linux-units \[already-failed\].*: legacy.service$`)
	s.on("a", hostPrelude+ordinaryDay+`
		touch sick/{mailer,flaky,db@main,dump}
		not at sick systemctl start srv.mount`)
	box.expect(toldWithin,
		`^removed sick linux-units \[already-failed\]`,
		`^warning sick linux-units \[mailer.service\].*exit code 2.*journalctl -e -u mailer.service`,
		`^warning sick linux-units \[flaky.service\].*keeps failing.*exit code 2`,
		`^warning sick linux-units \[dump.service\].*exit code 1`,
		`^warning sick linux-units \[srv.mount\].*exit code 32`,
		`^critical sick db-sick \[\].*db@main.service has failed`)

	s.on("a", hostPrelude+`
		rm sick/{mailer,db@main,dump}
		at sick systemctl restart mailer db
		at sick systemctl reset-failed srv.mount
		m silence add --on calm --for 2m --comment reboot`)
	if err := calm.Terminate(); err != nil {
		t.Fatal(err)
	}
	<-calm.Done()
	boot(s, "calm")
	box.expect(toldWithin, `^ok sick linux-units \[mailer`, `^ok sick linux-units \[dump`, `^removed sick linux-units \[srv.mount.*not known to have run`, `^ok sick db-sick`)

	s.on("a", hostPrelude+`rm sick/flaky; kill -KILL "$(pgrep -P "$(cat sick.pid)" -x systemd)"`)
	<-sick.Done()
	boot(s, "sick")
	box.expect(toldWithin, `^warning sick host-crashed`)
	box.expect(2*toldWithin, `^ok sick linux-units \[flaky`)
	s.on("a", hostPrelude+`
		says 'the host restarted at' m events --facility calm
		says 'already-failed +not monitored.*legacy.service' m monitor status --on sick
		m monitor status --on calm | grep -v ^linux-cpu | tee status
		not grep -E 'linux-(raid|bonds|mounts)|warning|critical|unknown' status`)
	box.expect(0)
}
