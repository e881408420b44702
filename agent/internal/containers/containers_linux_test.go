package containers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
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

const (
	up      = "ok .*is running"
	waiting = "unknown .*"
	failed  = "critical +container app has failed: exit code 2"
	down    = "warning +container app is down, and the cause is unknown"
	looping = "critical .* keeps restarting"
	podman4 = "Libpod/4.3.1 (linux)"
)

// box is a container of the runtime.
type box struct {
	listed
	container
}

// runtime serves the API for the containers of one service, named app. It hands its events to the watch at once.
type runtime struct {
	t           *testing.T
	dir, socket string
	watch       *Watch
	// stream has the events for a watch that follows them itself.
	stream chan event

	mu      sync.Mutex
	now     time.Time
	product product
	swarm   bool
	// unheard says that the agent misses the events.
	unheard bool
	created int64
	boxes   []*box
	app     *box // the newest
}

func newRuntime(t *testing.T) *runtime {
	r := &runtime{t: t, dir: t.TempDir(), now: time.Unix(1_800_000_000, 0), stream: make(chan event)}
	r.socket = filepath.Join(r.dir, "s")
	l, err := new(net.ListenConfig).Listen(t.Context(), "unix", r.socket)
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: r, ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(l) }() // it ends with the test
	t.Cleanup(func() { _ = server.Close() })
	r.restartAgent()
	return r
}

func (r *runtime) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	if request.Method != http.MethodGet {
		r.t.Errorf("the check sent %s %s", request.Method, request.URL)
	}
	out := json.NewEncoder(w)
	if request.URL.Path == "/events" {
		for v := range r.stream {
			_ = out.Encode(v)
			_ = http.NewResponseController(w).Flush()
		}
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	w.Header().Set("Server", string(r.product))
	var all []listed
	for _, b := range r.boxes {
		b.listed.State = b.container.State.Status
		all = append(all, b.listed)
		switch request.URL.Path {
		case "/containers/" + b.ID + "/json":
			c := b.container
			c.State.StoppedByUser = false
			_ = out.Encode(c)
		case "/v4.0.0/libpod/containers/" + b.ID + "/json":
			_ = out.Encode(b.container)
		case "/containers/" + b.ID + "/stats":
			fmt.Fprintf(w, `{"cpu_stats":{"cpu_usage":{"total_usage":%d}},"memory_stats":{}}`, r.now.UnixNano()/4)
		}
	}
	if request.URL.Path == "/containers/json" {
		_ = out.Encode(all)
	}
}

func (r *runtime) restartAgent() {
	r.watch = New(r.dir)
	r.watch.now = func() time.Time {
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.now
	}
}

func (r *runtime) wait(d time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.now = r.now.Add(d)
}

func (r *runtime) event(action string) event {
	r.wait(time.Millisecond)
	v := event{Action: action, TimeNano: r.now.UnixNano(), live: true}
	a := &v.Actor.Attributes
	v.Actor.ID, a.Name, a.Task, a.ExitCode = r.app.ID, r.app.Names[0][1:], r.app.Labels.Task, strconv.Itoa(r.app.container.State.ExitCode)
	return v
}

func (r *runtime) emit(actions ...string) {
	for _, action := range actions {
		if v := r.event(action); !r.unheard {
			r.watch.engine(r.socket).apply(&v, r.product, r.now)
		}
	}
}

// create replaces the container. Swarm keeps the earlier ones.
func (r *runtime) create() {
	r.created++
	r.app = &box{ID: fmt.Sprint("id", r.created), Names: []string{"/app"}, Created: r.created}
	r.app.container.State.Status = "created"
	if r.swarm {
		r.app.Labels.Task, r.app.Names = r.app.ID, []string{"/app." + r.app.ID}
	} else {
		r.boxes = nil
	}
	r.boxes = append(r.boxes, r.app)
}

func (r *runtime) start() {
	state := &r.app.container.State
	state.Status, state.StartedAt, state.ExitCode = "running", r.now, 0
	r.emit("start")
}

func (r *runtime) run() {
	r.create()
	r.start()
}

// exit ends the container, with these events.
func (r *runtime) exit(code int, actions ...string) {
	state := &r.app.container.State
	state.Status, state.FinishedAt, state.ExitCode = "exited", r.now, code
	if slices.Contains(actions, "destroy") {
		r.boxes = nil
	}
	r.emit(actions...)
}

func (r *runtime) stop() { r.exit(137, "kill", "die", "stop") }

// fail runs a new container that exits with 2.
func (r *runtime) fail(after time.Duration) {
	r.run()
	r.wait(after)
	r.exit(2, "die")
}

func (r *runtime) check() monitoring.Result {
	return r.watch.Checker(&monitoring.Containers{Socket: r.socket})(r.t.Context())
}

// after lets time pass, and expects the verdict of the service. It is empty if there is none.
func (r *runtime) after(d time.Duration, want string) {
	r.t.Helper()
	r.wait(d)
	if want != "" {
		want = "\napp " + want
	}
	monitoringtest.Expect(r.t, monitoringtest.Parse(r.t, "containers: {}"), r.check(), `^ok containers=\d`+want+"$")
}

func newService(t *testing.T) *runtime {
	r := newRuntime(t)
	r.run()
	r.after(lasting+time.Second, up)
	return r
}

func TestExits(t *testing.T) {
	for name, c := range map[string]struct {
		code      int
		events    string
		product   product
		byUser    bool
		forMemory bool
		want      string
	}{
		"crash":                     {code: 2, events: "die", want: failed},
		"crash that removes it":     {code: 2, events: "die destroy", want: failed},
		"success":                   {events: "die"},
		"stop":                      {code: 2, events: "kill die stop"},
		"kill":                      {code: 2, events: "kill die", want: failed},
		"forced removal":            {code: 137, events: "kill die destroy"},
		"memory":                    {code: 137, events: "oom die", want: "critical .* lack of memory"},
		"stop after unhealthy":      {code: 2, events: "unhealthy kill die stop", want: "critical .* health check, and was stopped"},
		"unhealthy during a stop":   {code: 2, events: "kill unhealthy die stop"},
		"missed exit":               {code: 2, want: down},
		"missed exit with 0":        {want: down},
		"crash in Podman":           {code: 2, product: podman4, events: "die cleanup", want: failed},
		"stop in Podman 4.3":        {code: 2, product: podman4, events: "die cleanup cleanup"},
		"removal in Podman":         {code: 137, product: podman4, events: "die remove"},
		"cleanup before a removal":  {code: 137, product: podman4, events: "die cleanup remove", want: down},
		"memory in Podman":          {code: 137, product: podman4, events: "die cleanup remove", forMemory: true, want: "critical .* lack of memory"},
		"removal after a crash":     {code: 2, product: podman4, events: "die cleanup remove", want: failed},
		"missed stop in Podman 4.9": {code: 2, product: "Libpod/4.9.4 (linux)", byUser: true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newService(t)
			r.product, r.app.container.State.StoppedByUser = c.product, c.byUser
			r.app.container.State.OOMKilled = c.forMemory
			events := strings.Fields(c.events)
			if i := slices.Index(events, "unhealthy"); i >= 0 {
				events[i] = "health_status: unhealthy"
			}
			r.exit(c.code, events...)
			r.after(time.Second, waiting)
			r.after(time.Minute, c.want)
			r.restartAgent()
			r.boxes = nil
			r.after(48*time.Hour, c.want)
			r.run()
			r.after(time.Minute, up)
		})
	}
}

func TestReplacements(t *testing.T) {
	t.Run("fails at once", func(t *testing.T) {
		r := newService(t)
		r.stop()
		r.after(lasting-time.Second, "")
		r.fail(time.Second)
		r.after(time.Minute, failed)
	})
	t.Run("exits with 0 at once", func(t *testing.T) {
		r := newService(t)
		r.stop()
		r.run()
		r.exit(0, "die")
		r.after(time.Minute, "critical .*exit code 0")
	})
	t.Run("cannot start", func(t *testing.T) {
		r := newService(t)
		r.stop()
		r.create()
		r.after(time.Minute, "")
		r.app.container.State.Error = "no such file"
		r.after(time.Minute, waiting)
		r.after(time.Minute, "critical .*cannot start: no such file")
		r.after(time.Hour, "critical .*cannot start: no such file")
	})
	t.Run("ends no alert until it has proved itself", func(t *testing.T) {
		r := newService(t)
		r.exit(2, "die")
		r.after(time.Hour, failed)
		r.run()
		r.after(proving-time.Second, waiting)
		r.exit(2, "die")
		r.after(time.Second, waiting)
		r.after(time.Minute, failed)
	})
	t.Run("fails after two minutes", func(t *testing.T) {
		r := newService(t)
		r.stop()
		r.start()
		r.after(2*time.Minute, up)
		r.exit(2, "die")
		r.after(time.Minute, failed)
	})
	t.Run("comes too late", func(t *testing.T) {
		r := newService(t)
		r.stop()
		r.wait(lasting + time.Second)
		r.fail(time.Second)
		r.after(time.Minute, "")
	})
	t.Run("takes the name of one that runs on", func(t *testing.T) {
		r := newService(t)
		r.app.Names = []string{"/old"}
		r.check()
		r.exit(137, "kill", "die", "stop", "destroy")
		r.after(time.Minute, "")
	})
}

func TestJobsStayQuiet(t *testing.T) {
	r := newService(t)
	r.exit(0, "die") // it was a long job
	for range 5 {
		r.fail(time.Second)
		r.after(time.Minute, "")
	}
	r.run()
	r.after(lasting-time.Second, up)
	r.exit(2)
	r.after(time.Hour, "")
	r.after(time.Minute, "")
	if left := r.watch.engine(r.socket).Services; len(left) > 0 {
		t.Errorf("the watch remembers %v", left)
	}
}

// A restart policy declares a service, however young it is.
func TestNewContainerWithARestartPolicy(t *testing.T) {
	for name, c := range map[string]struct {
		policy string
		code   int
		events string
		want   string
	}{
		"gives up":  {"on-failure", 2, "die", failed},
		"succeeds":  {"on-failure", 0, "die", ""},
		"stopped":   {"always", 2, "kill die stop", ""},
		"no policy": {"no", 2, "die", ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRuntime(t)
			r.run()
			r.app.HostConfig.RestartPolicy.Name = c.policy
			r.wait(time.Second)
			r.exit(c.code, strings.Fields(c.events)...)
			r.after(time.Minute, c.want)
		})
	}
}

func TestRenameOfAnUnhealthyContainer(t *testing.T) {
	r := newService(t)
	r.app.container.State.Health.Status = "unhealthy"
	r.after(time.Minute, "critical .*")
	r.app.Names = []string{"/other"}
	r.check()
	r.wait(time.Minute)
	var failing []string
	for _, item := range r.check() {
		if item.Outcome == monitoring.Failed {
			failing = append(failing, item.Key)
		}
	}
	if !slices.Equal(failing, []string{"other"}) {
		t.Errorf("these have failed: %q", failing)
	}
}

func TestExitBeforeTheFirstCheck(t *testing.T) {
	r := newRuntime(t)
	r.unheard = true
	r.fail(time.Hour)
	r.after(time.Minute, "")
}

func TestSwarm(t *testing.T) {
	r := newRuntime(t)
	r.swarm = true
	r.fail(time.Hour)
	r.after(eventLag, failed)
	r.run()
	r.after(time.Hour, up)
	r.exit(2, "die")
	r.after(time.Minute, failed)
	r.after(crashloop.Window, "") // its successor is on another host
	for range crashloop.Limit {
		r.fail(10 * time.Second)
	}
	r.run()
	r.after(time.Minute, looping)
	r.after(crashloop.Window, up)
}

func TestRestartsAndHealth(t *testing.T) {
	r := newRuntime(t)
	r.run()
	r.app.RestartCount = 70 // long ago
	r.after(lasting, up)
	restart := func() {
		r.exit(2, "die")
		r.app.RestartCount++
		r.start()
	}
	for range 4 { // the event and the count are one crash
		restart()
		r.after(6*time.Minute, up)
	}
	r.after(time.Second, "ok cpu_percent=25 container app is running") // without a memory controller
	restart()
	restart()
	r.after(time.Minute, looping)
	r.restartAgent()
	r.after(crashloop.Window-2*time.Minute, looping)
	r.after(2*time.Minute, up)
	r.app.container.State.Health.Status = "unhealthy"
	r.after(time.Minute, "critical .* fails its health check")
}

func TestPause(t *testing.T) {
	r := newService(t)
	r.app.container.State.Status = "paused"
	r.after(time.Minute, "unknown .*is paused")
	r.restartAgent()
	r.after(lasting, "warning .*is paused")
	r.app.container.State.Status = "running"
	r.after(time.Minute, up)
}

func TestNewContainerKeepsRestarting(t *testing.T) {
	r := newRuntime(t)
	r.run()
	r.exit(2, "die")
	r.app.container.State.Status = "restarting"
	r.after(time.Minute, waiting)
	r.app.RestartCount += crashloop.Limit
	r.after(time.Minute, looping)
}

// TestEngineExits follows the events over the socket.
func TestEngineExits(t *testing.T) {
	const left = "critical .* has been down since Docker restarted"
	for name, c := range map[string]struct {
		// The events come before and after the engine closes its listener.
		before, after, want string
		young               bool
	}{
		"young":         {after: "kill die stop", want: left, young: true},
		"orderly":       {after: "kill die stop", want: left},
		"killed":        {want: left},
		"after a stop":  {before: "kill die stop"},
		"during a stop": {before: "kill", after: "kill die stop"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRuntime(t)
			done := make(chan struct{})
			go func() {
				defer close(done)
				r.watch.follow(t.Context(), r.socket)
			}()
			// send returns once the watch has the events.
			send := func(actions string) {
				for action := range strings.FieldsSeq(actions) {
					v := r.event(action)
					r.stream <- v
					monitoringtest.Await(t, "true", func() string {
						r.watch.mu.Lock()
						defer r.watch.mu.Unlock()
						return strconv.FormatBool(r.watch.engine(r.socket).Cursor.Equal(v.at()))
					})
				}
			}
			r.stream <- event{} // it is connected
			r.unheard = true
			r.run()
			send("start")
			r.after(time.Minute, up)
			if !c.young {
				r.after(lasting, up)
			}
			r.exit(0)
			send(c.before)
			if err := os.Rename(r.socket, r.socket+".away"); err != nil {
				t.Fatal(err)
			}
			send(c.after)
			close(r.stream)
			<-done
			if err := os.Rename(r.socket+".away", r.socket); err != nil {
				t.Fatal(err)
			}
			r.restartAgent()
			r.check()
			r.after(time.Minute, c.want)
		})
	}
}

func TestHistoryOfRelease7(t *testing.T) {
	r := newRuntime(t)
	r.unheard = true
	r.fail(time.Minute)
	stored := fmt.Sprintf(`{%q: {"id1": {"restart_count": 0, "crashed": %q}}}`, r.socket, r.app.container.State.FinishedAt.Format(time.RFC3339Nano))
	if err := os.WriteFile(filepath.Join(r.dir, "containers.json"), []byte(stored), 0o600); err != nil {
		t.Fatal(err)
	}
	r.after(time.Hour, failed)
	r.restartAgent()
	r.after(time.Hour, failed)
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

func TestLinkedSocketLeadsToDocker(t *testing.T) {
	dir := t.TempDir()
	for link, target := range map[string]string{"linked": "engine.sock", "of-podman": "podman.sock"} {
		err := errors.Join(os.WriteFile(filepath.Join(dir, target), nil, 0o600), os.Symlink(target, filepath.Join(dir, link)))
		if err != nil {
			t.Fatal(err)
		}
	}
	for paths, want := range map[[2]string]bool{
		{"engine.sock", "engine.sock"}: true,
		{"linked", "linked"}:           true,
		{"engine.sock", "linked"}:      true,
		{"podman.sock", "linked"}:      false,
		{"of-podman", "of-podman"}:     false,
		{"absent", "absent"}:           false,
	} {
		if got := leadsToDocker(filepath.Join(dir, paths[0]), filepath.Join(dir, paths[1])); got != want {
			t.Errorf("socket and usual path %q: %v", paths, got)
		}
	}
}

// TestPodman reads the figures, restarts, stops and crashes of real containers.
func TestPodman(t *testing.T) {
	tier.Lab(t)
	dir := t.TempDir()
	socket := filepath.Join(dir, "api")
	podman := func(args ...string) *exec.Cmd {
		own := []string{"--root", dir + "/root", "--runroot", dir + "/run", "--tmpdir", dir + "/tmp", "--storage-driver=vfs", "--events-backend=file", "--cgroup-manager=cgroupfs"}
		if runc, _ := filepath.Abs("../../../build/docker/usr/sbin/runc"); resolved(runc) != "" { // crun refuses hybrid control groups
			own = append(own, "--runtime", runc)
		}
		return exec.CommandContext(context.WithoutCancel(t.Context()), "podman", append(own, args...)...)
	}
	t.Cleanup(func() {
		_ = podman("rm", "--all", "--force", "--time=0").Run() // none may have started
		// Each container's conmon then runs podman once more, which writes to the directory.
		for range 100 {
			if exec.CommandContext(context.WithoutCancel(t.Context()), "pgrep", "-f", dir).Run() != nil {
				break
			}
			time.Sleep(100 * time.Millisecond)
		}
	})
	all := []string{"--name loop --restart always --rootfs /:O timeout 0.3 sleep 1"}
	daemon := filepath.Join(dir, "daemon")
	if err := os.WriteFile(daemon, []byte("trap 'exit 143' TERM\nsleep 1d &\nwait\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	all = append(all, "--name removed --rootfs /:O sh "+daemon)
	for _, name := range []string{"app", "stopped", "restarted", "crashes", "vanishes --rm"} {
		all = append(all, "--name "+name+" --rootfs /:O sleep 1d")
	}
	for _, args := range all {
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
	watch, settings := New(dir), &monitoring.Containers{Socket: socket}
	var following sync.WaitGroup
	t.Cleanup(following.Wait)
	following.Go(func() { watch.Follow(t.Context(), settings) })
	check := func() (lines string) {
		time.Sleep(time.Second)
		for _, item := range watch.Checker(settings)(t.Context()) {
			lines += fmt.Sprintln(item.Key, item.Outcome, item.Message, item.Values)
		}
		return lines
	}
	monitoringtest.Await(t, `(?s)app .* \[cpu_percent=\S+ memory_bytes=\d+\]\n.*loop .*keeps restarting`, check)

	watch.mu.Lock()
	for _, s := range watch.engine(socket).Services {
		s.Established = true // as after ten minutes
	}
	watch.mu.Unlock()
	for _, args := range []string{"rm -f -t 0 loop", "stop -t 0 stopped", "rm -f removed", "restart -t 0 restarted"} {
		if out, err := podman(strings.Fields(args)...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", args, err, out)
		}
	}
	pids, err := podman("inspect", "--format={{.State.Pid}}", "crashes", "vanishes").Output()
	if err == nil {
		err = exec.CommandContext(t.Context(), "kill", append([]string{"-KILL"}, strings.Fields(string(pids))...)...).Run()
	}
	if err != nil {
		t.Fatal(err)
	}
	monitoringtest.Await(t, `\napp  .*\ncrashes failed .*137.*\nloop .*\nrestarted  .*\nvanishes degraded .*\n$`, check)
	watch.mu.Lock()
	defer watch.mu.Unlock()
	if s := watch.engine(socket).Services["restarted"]; s.Crashes > 0 {
		t.Errorf("podman restart counts as a crash: %+v", s)
	}
}
