package integration_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/nfs"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/integration/samba"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/template"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/test/tier"
)

// clusterproScript has the form of CLUSTERPRO's templates, which always exit with 0.
const clusterproScript = `#!/bin/sh
export FUTAGO_MONITORS=%s/monitors-$FUTAGO_HOST
if [ "$CLP_EVENT" = START ] || [ "$CLP_EVENT" = FAILOVER ]; then
	if [ "$CLP_DISK" = SUCCESS ]; then
		%s
	fi
fi
exit 0
`

// checkInterval is that of the monitor commands.
const checkInterval = 2 * time.Second

// scriptedServer is a file server that such scripts start. In its commands, DIR is the shared
// directory and CONF the host's own link to the server's settings.
type scriptedServer struct {
	kind              template.Kind
	missing           func() error
	program, settings string
	start             string
	monitor, options  string
	use               func(*service)
}

var scriptedServers = []scriptedServer{{
	kind: template.Samba, missing: samba.Missing, program: "smbd", settings: ".samba/smb.conf",
	start:   "smbd --daemon --configfile=CONF",
	monitor: "sambamon", options: "-s files -u root -passfile DIR/.samba/monitor",
	use: func(s *service) {
		password, err := os.ReadFile(filepath.Join(s.dir, ".samba", "monitor"))
		s.must(err)
		known := func() string { return strings.TrimSpace(string(password)) }
		s.uses(445, openSMB(s.Lab.Host("d1"), netip.AddrPortFrom(serviceAddress.Addr(), 445), "root", known, "files"))
	},
}, {
	kind: template.Ganesha, missing: nfs.Missing, program: "ganesha.nfsd", settings: ".nfsd/ganesha.conf",
	start:   "ganesha.nfsd -L CONF.log -f CONF -p /run/ganesha.pid",
	monitor: "nfsmon", options: "-d DIR -n 2049",
	use: func(s *service) {
		file := filepath.Join(s.dir, "turns")
		s.must(errors.Join(os.WriteFile(file, nil, 0o600), os.Chmod(file, 0o666))) //nolint:gosec // the client is nobody
		s.uses(2049, openNFS(s.Lab.Host("d1"), netip.AddrPortFrom(serviceAddress.Addr(), 2049), file))
	},
}}

// newPair has the pair files of the nodes fs1 and fs2, and no group yet.
func newPair(t *testing.T) *service {
	t.Helper()
	s := &service{site: newSite(t, rig.Options{Heartbeat: *groupHeartbeat, Lab: lab.Config{Hosts: []string{"a", "b", "w", "d1", "fs1", "fs2"}}})}
	s.dir = filepath.Join(s.Lab.Dir(), "shared")
	s.must(errors.Join(os.Mkdir(s.dir, 0o755), os.Mkdir(s.notes(), 0o755)))
	for _, node := range []string{"fs1", "fs2"} {
		s.cli("node", "set", node, "--platform", "linux", "--address", s.Lab.Addr(node).String())
		s.Enrol(node, nil)
		s.Start(node)
		s.StartGroups(node)
	}
	s.must(os.WriteFile(s.Scratch("pair.yaml"), []byte("{name: files, nodes: [fs1, fs2]}"), 0o600))
	s.cli("pair", "set", s.Scratch("pair.yaml"))
	return s
}

func (s *service) tryCLI(args ...string) (string, error) {
	return s.Output("a", append(args, "--dir", s.Path("a"))...)
}

func (s *service) cli(args ...string) string {
	s.t.Helper()
	out, err := s.tryCLI(args...)
	s.must(err)
	return out
}

// shows waits until the output of a command matches a pattern.
func (s *service) shows(pattern string, args ...string) {
	s.t.Helper()
	s.Await(time.Minute, pattern, func() error {
		out, err := s.tryCLI(args...)
		if !regexp.MustCompile(pattern).MatchString(out) {
			return errors.Join(err, errors.New(out))
		}
		return nil
	})
}

func (s *service) conf(node string) string { return s.Scratch(node + ".conf") }

// install defines the group of CLUSTERPRO's manual. Only the server's settings come from a template.
func (s *service) install(server scriptedServer) {
	text, err := template.Write(server.kind, template.Values{Name: "files", Address: serviceAddress, Directory: s.dir, User: "root"})
	s.must(err)
	model, err := yamljson.ReadOne[futago.Group](text)
	s.must(err)
	monitor := s.Scratch("clp_" + server.monitor)
	s.must(os.Symlink(rig.Binary(s.t), monitor))
	for _, node := range []string{"fs1", "fs2"} {
		s.must(os.Symlink(filepath.Join(s.dir, server.settings), s.conf(node)))
	}
	script := func(name, command string) string {
		command = strings.NewReplacer("DIR", s.dir, "CONF", s.conf("$FUTAGO_HOST")).Replace(command)
		s.must(os.WriteFile(s.Scratch(name), fmt.Appendf(nil, clusterproScript, s.Lab.Dir(), command), 0o700)) //nolint:gosec // a script
		return s.Scratch(name)
	}
	// The pause outlasts the resource's start, so only the group's memory can tell that a monitor follows.
	watch := fmt.Sprintf("sleep 1; %s watch %s -a %s -i %.0f -c 3 -r 5", monitor, server.options, serviceAddress.Addr(), checkInterval.Seconds())
	s.group, err = yamljson.ReadOne[futago.Group](fmt.Appendf(nil, `
name: files
pair: files
resources:
- {name: fip, after: [settings], address: {address: %s}}
- {name: server, after: [fip], exec: {start: %s}}
- {name: mon, after: [server], exec: {async: true, start: %s, stop: %s}}
monitors:
- {name: pidw, process: {resource: mon}, moves: 1}`,
		serviceAddress, script("start.sh", server.start), script("mon-start.sh", watch), script("mon-stop.sh", monitor+" watch -stop")))
	s.must(err)
	settings := *groupdef.Resource(&model, "settings")
	settings.After = []string{"alone"}
	s.group.Resources = append(s.group.Resources, settings, s.alone())
	s.put()
}

// neverRunsOn fails the test if the group is shown as running on a node before the returned function is called.
func (s *service) neverRunsOn(node string) (end func()) {
	done := make(chan struct{})
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(50 * time.Millisecond):
			}
			g, err := s.status("a")
			if err == nil && g.Whole() == futago.GroupRunning && string(g.State.Host) == node {
				s.t.Errorf("the group is shown as running on %s, which refuses clients: %+v", node, g.On)
				return
			}
		}
	})
	end = sync.OnceFunc(func() { close(done); watcher.Wait() })
	s.t.Cleanup(end)
	return end
}

// evacuation sends a request about the maintenance of fs1.
func (s *service) evacuation(method string, body any) *groupdef.Evacuation {
	s.t.Helper()
	c := s.Client("b")
	defer c.Close()
	var status groupdef.MaintenanceStatus
	s.must(c.Do(s.t.Context(), method, "/api/v1/maintenance/fs1", "", body, &status))
	return status.Evacuation
}

func (s *service) kill(node, program string) {
	for _, pid := range s.Lab.Host(node).Processes(program) {
		_ = unix.Kill(pid, unix.SIGKILL) // it may have exited
	}
}

func TestPair_ClusterproScripts(t *testing.T) {
	t.Parallel()
	tier.Lab(t)
	for _, server := range scriptedServers {
		t.Run(server.monitor, func(t *testing.T) {
			t.Parallel()
			if err := server.missing(); err != nil {
				t.Skip(err)
			}
			s := newPair(t)
			s.install(server)
			s.shows(server.monitor+` watch: 2 watching`, "events", server.monitor, "--on", "fs1")
			s.runs("a", "fs1", time.Minute)
			server.use(s)
			s.serves(time.Now(), time.Minute)

			s.patchWithABrokenStandby()
			s.patchWithAHealthyStandby()
			s.pauseTheMonitor(server)
			s.failOnBothNodes(server)
			s.never()
		})
	}
}

func (s *service) patchWithABrokenStandby() {
	right, err := os.Readlink(s.conf("fs2"))
	s.must(errors.Join(err, os.Remove(s.conf("fs2")), os.WriteFile(s.conf("fs2"), []byte("[unfinished {"), 0o600)))
	end := s.neverRunsOn("fs2")
	reply := s.evacuation(http.MethodPut, map[string]any{"until": time.Now().Add(time.Hour)})
	if reply.Empty || len(reply.Groups) != 1 {
		s.t.Errorf("the reply has %+v", reply)
	}
	out, err := s.tryCLI("maintenance", "on", "--node", "fs1")
	if err == nil || !strings.Contains(err.Error(), "the other host does not run files") {
		s.t.Errorf("maintenance on: %s%v", out, err)
	}
	s.t.Logf("%s%v", out, err)
	s.runs("a", "fs1", time.Minute)
	if got := s.evacuation(http.MethodGet, nil); got.Empty || got.Groups[0].State != groupdef.Stuck {
		s.t.Errorf("the server says %+v", got)
	}
	s.shows(`host fs1 is not ready for its maintenance: group files is still on host fs1`, "status")
	s.cli("maintenance", "off", "--node", "fs1")
	if out, err := s.tryCLI("groups", "move", "files", "--wait"); err == nil {
		s.t.Errorf("groups move has succeeded: %s", out)
	}
	end()
	s.runs("a", "fs1", time.Minute)
	s.must(errors.Join(os.Remove(s.conf("fs2")), os.Symlink(right, s.conf("fs2"))))
	s.cli("groups", "clear", "files")
}

func (s *service) patchWithAHealthyStandby() {
	s.cli("maintenance", "on", "--node", "fs1")
	g, err := s.status("a")
	s.must(err)
	on, _ := g.There()
	passed := slices.ContainsFunc(on.Resources, func(r futago.ResourceOnHost) bool { return r.Verdict == "passed" })
	if on.Host != "fs2" || !passed {
		s.t.Errorf("the command has succeeded with %+v", on)
	}
	// The host's own time is that of its last resource's start, when a group without a monitor command runs.
	waited := time.Since(on.Since)
	s.t.Logf("the command has returned %s after the start of the last resource, whose script sleeps for 1s", waited.Round(time.Millisecond))
	if waited > time.Second+checkInterval+2*time.Second { // and for the command's own poll
		tier.Latef(s.t, "a healthy move has waited for %s, which is more than one check", waited)
	}
	s.serves(time.Now(), time.Minute)
	if got := s.evacuation(http.MethodGet, nil); !got.Empty {
		s.t.Errorf("the server says %+v", got)
	}
	s.cli("maintenance", "off", "--node", "fs1")
}

func (s *service) pauseTheMonitor(server scriptedServer) {
	control := func(option string) {
		cmd := exec.CommandContext(s.t.Context(), s.Scratch("clp_"+server.monitor), "watch", option)
		cmd.Env = append(os.Environ(), "FUTAGO_MONITORS="+s.Scratch("monitors-fs2"))
		s.must(cmd.Run())
	}
	control("-pause")
	s.shows(`(?m)^Paused +sambamon or nfsmon of mon`, "groups", "show", "files")
	s.shows(`group files: the sambamon or nfsmon of resource mon is paused on host fs2`, "status")
	s.shows(`watch: 7 checks`, "events", server.monitor, "--on", "fs2")
	control("-continue")
	s.shows(`verdict of mon +passed`, "groups", "show", "files")
}

// failOnBothNodes stops the server on fs2, and after the failover on fs1.
func (s *service) failOnBothNodes(server scriptedServer) {
	s.kill("fs2", server.program)
	s.runs("a", "fs1", time.Minute)
	s.kill("fs1", server.program)
	s.shows(`(?m)^State +(broken|starting)`, "groups", "show", "files")
	end := s.neverRunsOn("fs1")
	s.shows(`critical.*group-down`, "alerts")
	time.Sleep(25 * time.Second) // several retries, each of which starts only the monitor
	s.shows(`critical.*group-down`, "alerts")
	if why := s.cli("groups", "why", "files"); strings.Contains(why, "runs again") {
		s.t.Errorf("the history claims a recovery:\n%s", why)
	}
	s.group.Monitors[0].Moves = nil // as the table of CLUSTERPRO's terms advises
	s.put()
	s.runs("a", "fs2", 2*time.Minute)
	end()
	s.serves(time.Now(), time.Minute)
}

// Planned work without a leader is an outage, which the next leader reports with its cause.
func TestPair_WithoutALeader(t *testing.T) {
	t.Parallel()
	tier.Lab(t)
	s := newPair(t)
	slow := futago.GroupResource{Name: "slow", After: []string{"alone"}, Exec: &futago.GroupExec{Start: "true", Stop: "sleep 3"}}
	s.group = futago.Group{Name: "files", Pair: "files", Resources: []futago.GroupResource{s.alone(), slow}}
	s.put()
	s.runs("a", "fs1", time.Minute)
	withoutManagers := func(do func()) {
		for _, host := range []string{"a", "b"} {
			s.must(s.Process(host).Kill9())
		}
		do()
		s.Start("a")
		s.Start("b")
	}

	s.cli("groups", "move", "files")
	s.shows(`HOST fs1 +stopping`, "groups", "show", "files")
	withoutManagers(func() { time.Sleep(12 * time.Second) })
	s.shows(`group files resumes on host fs\d. Cause: it was down for up to \d+ ?s, because no manager led to finish its move`, "alerts", "-o", "json")
	s.runs("a", "", time.Minute) // on the node that has reported first

	s.cli("maintenance", "on", "--node", "fs1")
	withoutManagers(func() {
		s.must(s.Process("fs1-groups").Kill9())
		time.Sleep(25 * time.Second)
	})
	s.shows(`group files restarts on host fs2. Cause: the host stopped it, because no manager led until`, "alerts", "-o", "json")
	if alerts := s.cli("alerts", "-o", "json"); strings.Contains(alerts, "load and network") {
		t.Errorf("the alerts blame the hosts:\n%s", alerts)
	}
}
