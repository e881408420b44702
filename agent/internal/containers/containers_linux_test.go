package containers

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/agent/internal/crashloop"
	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/test/tier"
)

// runtime serves the API for one container, named app.
type runtime struct {
	t           *testing.T
	dir, socket string
	watch       *Watch

	mu     sync.Mutex
	now    time.Time
	server string
	id     string
	app    container
	events []string
}

func newRuntime(t *testing.T) *runtime {
	r := &runtime{t: t, dir: t.TempDir(), now: time.Unix(1_800_000_000, 0), id: "1"}
	r.socket = filepath.Join(r.dir, "s")
	l, err := new(net.ListenConfig).Listen(t.Context(), "unix", r.socket)
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: r, ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(l) }() // it ends with the test
	t.Cleanup(func() { _ = server.Close() })
	r.app.Name = "/app"
	r.start()
	r.restartAgent()
	return r
}

func (r *runtime) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if request.Method != http.MethodGet {
		r.t.Errorf("the check sent %s %s", request.Method, request.URL)
	}
	w.Header().Set("Server", r.server)
	switch request.URL.Path {
	case "/containers/json":
		fmt.Fprintf(w, `[{"Id":%q,"State":%q}]`, r.id, r.app.State.Status)
	case "/containers/" + r.id + "/json":
		_ = json.NewEncoder(w).Encode(r.app)
	case "/containers/" + r.id + "/stats":
		fmt.Fprintf(w, `{"cpu_stats":{"cpu_usage":{"total_usage":%d}},"memory_stats":{"usage":300,"stats":{"inactive_file":100}}}`, r.now.UnixNano()/4)
	case "/events":
		for _, action := range r.events {
			fmt.Fprintf(w, `{"Action":%q,"timeNano":%d}`+"\n", action, r.app.State.FinishedAt.UnixNano())
		}
	}
}

func (r *runtime) restartAgent() {
	r.watch = New(r.dir)
	r.watch.now = func() time.Time { return r.now }
}

func (r *runtime) start() {
	r.app.State.Status, r.app.State.StartedAt, r.app.State.ExitCode, r.events = "running", r.now, 0, nil
}

func (r *runtime) exit(code int, events ...string) {
	r.app.State.Status, r.app.State.FinishedAt, r.app.State.ExitCode, r.events = "exited", r.now, code, events
}

// after lets time pass, and expects the verdict of the container. It is empty if there is none.
func (r *runtime) after(d time.Duration, want string) {
	r.t.Helper()
	r.mu.Lock()
	r.now = r.now.Add(d)
	r.mu.Unlock()
	result := r.watch.Checker(&monitoring.Containers{Socket: r.socket})(r.t.Context())
	r.mu.Lock()
	defer r.mu.Unlock()
	if want != "" {
		want = "\napp " + want
	}
	monitoringtest.Expect(r.t, monitoringtest.Parse(r.t, "containers: {}"), result, `^ok containers=\d`+want+"$")
}

func TestExits(t *testing.T) {
	const failed = "critical +container app has failed: exit code 2"
	for name, c := range map[string]struct {
		ran          time.Duration
		code         int
		server, want string
		events       []string
	}{
		"crash":             {ran: lasting, code: 2, want: failed},
		"job":               {ran: lasting - time.Second, code: 2},
		"success":           {ran: time.Hour},
		"stop":              {ran: time.Hour, code: 2, events: []string{"stop"}},
		"crash in Podman 4": {ran: time.Hour, code: 2, server: "Libpod/4.3.1 (linux)", events: []string{"cleanup"}, want: failed},
		"stop in Podman 4":  {ran: time.Hour, code: 2, server: "Libpod/4.3.1 (linux)", events: []string{"cleanup", "cleanup"}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRuntime(t)
			r.server = c.server
			r.after(c.ran, "ok memory_bytes=200 .*")
			r.exit(c.code, c.events...)
			r.after(time.Second, "unknown +waiting.*")
			r.after(time.Minute, c.want)
			r.events = nil // the runtime forgets them
			r.restartAgent()
			r.after(2*remembered, c.want)
			r.id = "2"
			r.start()
			r.after(time.Minute, "ok .*")
		})
	}
}

func TestExitBeforeTheFirstCheck(t *testing.T) {
	r := newRuntime(t)
	r.now = r.now.Add(time.Hour)
	r.exit(137)
	r.after(time.Minute, "")
}

func TestRestartsAndHealth(t *testing.T) {
	r := newRuntime(t)
	r.app.RestartCount = 70 // long ago
	r.after(time.Minute, "ok .*")
	for range 4 {
		r.app.RestartCount++
		r.after(6*time.Minute, "ok cpu_percent=25 .*")
	}
	r.app.RestartCount += 2
	r.after(time.Minute, "critical .* keeps restarting")
	r.restartAgent()
	r.after(crashloop.Window-time.Second, "critical .* keeps restarting")
	r.after(time.Second, "ok .*")
	r.app.State.Health.Status = "unhealthy"
	r.after(time.Minute, "critical .* fails its health check")
}

func TestStoppedDockerIsNotStarted(t *testing.T) {
	for states, want := range map[[2]string]bool{{"active", "inactive"}: true, {"active", "deactivating"}: true, {"active", "active"}: false, {"inactive", "inactive"}: false} {
		got, err := awaitsActivation(t.Context(), func(context.Context, ...string) ([]unitgraph.Unit, error) {
			return []unitgraph.Unit{{"Id": "docker.socket", "ActiveState": states[0]}, {"Id": dockerUnit, "ActiveState": states[1]}}, nil
		})
		if got != want || err != nil {
			t.Errorf("with socket and service %q, a connection starts Docker: %v, %v", states, got, err)
		}
	}
}

// TestPodman reads the figures and the restarts of real containers.
func TestPodman(t *testing.T) {
	tier.Lab(t)
	dir := t.TempDir()
	socket := filepath.Join(dir, "api")
	podman := func(args ...string) *exec.Cmd {
		own := []string{"--root", dir + "/root", "--runroot", dir + "/run", "--tmpdir", dir + "/tmp", "--storage-driver=vfs", "--events-backend=file", "--cgroup-manager=cgroupfs"}
		return exec.CommandContext(context.WithoutCancel(t.Context()), "podman", append(own, args...)...)
	}
	t.Cleanup(func() { _ = podman("rm", "--all", "--force", "--time=0").Run() }) // none may have started
	for _, args := range []string{"--name app --rootfs /:O sleep 1d", "--name loop --restart always --rootfs /:O timeout 0.3 sleep 1"} {
		if out, err := podman(strings.Fields("run -d --network=none --ulimit=nofile=1024 --ulimit=nproc=1024 " + args)...).CombinedOutput(); err != nil {
			tier.Lacks(t, "Podman cannot run a container here: %v: %s", err, out)
		}
	}
	service := podman("system", "service", "--time=0", "unix://"+socket)
	if err := service.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = service.Process.Kill() // it may have failed
		_ = service.Wait()
	})
	check := New(dir).Checker(&monitoring.Containers{Socket: socket})
	monitoringtest.Await(t, `app .* \[cpu_percent=\S+ memory_bytes=\d+\]\nloop .*keeps restarting`, func() (lines string) {
		for _, item := range check(t.Context()) {
			lines += fmt.Sprintln(item.Key, item.Message, item.Values)
		}
		return lines
	})
}
