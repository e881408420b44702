package incidents

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/futago/futago/internal/monitoring"
)

// host is a data directory under a kernel whose boot and count of kills a test sets.
type host struct {
	*testing.T
	dir   string
	root  fstest.MapFS
	watch *Watch
}

func (h *host) write(name, text string) { h.root[name] = &fstest.MapFile{Data: []byte(text)} }

func (h *host) kills(n int) { h.write("proc/vmstat", fmt.Sprintf("pgfault 1\noom_kill %d\n", n)) }

func (h *host) start(boot string) {
	h.write("proc/sys/kernel/random/boot_id", boot)
	h.watch = New(h.dir)
	h.watch.Root = h.root
	h.watch.Victims = func(_ context.Context, n int) []monitoring.Incident {
		return slices.Repeat([]monitoring.Incident{{Program: "java"}}, n)
	}
	h.must(h.watch.Start())
}

func (h *host) must(err error) {
	h.Helper()
	if err != nil {
		h.Fatal(err)
	}
}

func (h *host) expect(check, want string) {
	h.Helper()
	var got []string
	h.must(h.watch.Report(h.Context(), check, func(list []monitoring.Incident) error {
		for _, incident := range list {
			got = append(got, strings.TrimSpace(string(incident.Kind)+" "+incident.Program))
		}
		return nil
	}))
	if strings.Join(got, ",") != want {
		h.Errorf("got %q, want %q", got, want)
	}
}

func TestRestarts(t *testing.T) {
	h := &host{T: t, dir: t.TempDir(), root: fstest.MapFS{}}
	h.start("1")
	h.start("2")
	h.expect("a", "") // nothing has watched the first boot
	h.start("2")
	h.expect("a", "") // only the agent was killed
	h.start("3")
	h.start("3") // and again, before its first check
	if h.watch.Report(t.Context(), "a", func([]monitoring.Incident) error { return errors.New("the disk is full") }) == nil {
		t.Error("the error is lost")
	}
	h.expect("a", "crashed")
	h.expect("a", "")
	h.expect("b", "crashed")
	h.must(h.watch.Stop())
	h.start("4")
	h.expect("a", "rebooted")
	h.start("4")
	h.expect("a", "")
}

func TestKills(t *testing.T) {
	h := &host{T: t, dir: t.TempDir(), root: fstest.MapFS{}}
	h.kills(5)
	h.start("1")
	h.expect("a", "")
	h.kills(8)
	h.expect("a", "out-of-memory java")
	h.expect("a", "")
	h.kills(9) // the agent itself
	h.start("1")
	h.watch.Victims = func(context.Context, int) []monitoring.Incident { return nil }
	h.expect("a", "out-of-memory")
	h.write("sys/fs/cgroup/memory.events", "oom 0\noom_kill 0\n")
	h.must(h.watch.Stop())
	h.start("2")
	h.expect("a", "rebooted") // a container does not count its neighbours' kills
	delete(h.root, "sys/fs/cgroup/memory.events")
	h.write("run/systemd/container", "lxc\n")
	h.must(h.watch.Stop())
	h.start("3")
	h.expect("a", "rebooted") // nor does one without a memory controller
}

const killLog = `oom-kill:constraint=CONSTRAINT_MEMCG,nodemask=(null),oom_memcg=/a,task_memcg=/system.slice/a.service,task=my (app),pid=7,uid=0
Memory cgroup out of memory: Killed process 7 (my (app)) total-vm:9kB, anon-rss:8kB
Killed process 8 (old) total-vm:9kB`

func TestParseKills(t *testing.T) {
	got := parseKills(strings.Split(killLog, "\n"))
	if !slices.Equal(got, []kill{{"my (app)", "/system.slice/a.service"}, {"old", ""}}) {
		t.Errorf("got %+v", got)
	}
}

func FuzzParseKills(f *testing.F) {
	f.Add(killLog)
	f.Fuzz(func(t *testing.T, text string) {
		lines := strings.Split(text, "\n")
		if kills := parseKills(lines); len(kills) > len(lines) {
			t.Errorf("%d kills in %d lines", len(kills), len(lines))
		}
	})
}
