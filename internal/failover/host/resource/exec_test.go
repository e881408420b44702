package resource

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// alive reports whether the process whose number is in a file runs.
func alive(path string) bool {
	b, err := os.ReadFile(path)
	var pid int
	if _, serr := fmt.Sscan(string(b), &pid); err != nil || serr != nil {
		return false
	}
	line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
	return err == nil && len(line) > 0
}

// Whatever a script has started ends with it, also what has left it on purpose and does not
// listen to signals.
func TestExec_LeavesNothing(t *testing.T) {
	for _, grouped := range []bool{true, false} {
		t.Run(map[bool]string{true: "cgroup", false: "environment"}[grouped], func(t *testing.T) {
			dir, cgroup := t.TempDir(), ""
			if grouped {
				cgroup = cgroups(t)
			}
			hidden := filepath.Join(dir, "hidden")
			r := open(t, futago.GroupResource{Exec: &futago.GroupExec{
				Start: "(trap '' TERM; setsid sh -c 'trap \"\" TERM; echo $$ >" + hidden + "; while :; do sleep 0.05; done' &) ; until [ -s " + hidden + " ]; do sleep 0.01; done",
				Log:   filepath.Join(dir, "log"),
			}}, func(e *Env) { e.Cgroup = cgroup })
			if err := r.Start(patient(t, 20*time.Second)); err != nil {
				t.Fatal(err)
			}
			if !alive(hidden) {
				t.Fatal("the script has left nothing running")
			}
			wantError(t, r.Stop(patient(t, 300*time.Millisecond)), futago.CodeUnavailable, "do not exit")
			if !alive(hidden) {
				t.Fatal("a stop in order kills")
			}
			if err := r.Force(patient(t, 20*time.Second)); err != nil {
				t.Fatal(err)
			}
			if alive(hidden) {
				t.Error("it still runs")
			}
		})
	}
}

// A host without room for a look (open files) does not take what runs for stopped.
func TestExec_NoRoomForALook(t *testing.T) {
	for _, grouped := range []bool{true, false} {
		t.Run(map[bool]string{true: "cgroup", false: "environment"}[grouped], func(t *testing.T) {
			cgroup := ""
			if grouped {
				cgroup = cgroups(t)
			}
			r := open(t, futago.GroupResource{Exec: &futago.GroupExec{Start: "trap '' TERM; while :; do sleep 0.05; done", Async: true}}, func(e *Env) { e.Cgroup = cgroup })
			if err := r.Start(patient(t, 20*time.Second)); err != nil {
				t.Fatal(err)
			}
			var was unix.Rlimit
			if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &was); err != nil {
				t.Fatal(err)
			}
			if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: 0, Max: was.Max}); err != nil {
				t.Fatal(err)
			}
			err := r.Stop(patient(t, 100*time.Millisecond))
			if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &was); err != nil {
				t.Fatal(err)
			}
			wantError(t, err, futago.CodeUnavailable, "it is unknown whether")
		})
	}
}

// A start that was kept up until the resource counted as stopped does not begin any more.
func TestExec_LateStart(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	if err := unix.Mkfifo(log, 0o600); err != nil {
		t.Fatal(err)
	}
	begun := filepath.Join(t.TempDir(), "begun")
	r := open(t, futago.GroupResource{Exec: &futago.GroupExec{Start: ":>" + begun, Log: log}}, nil)
	end := make(chan error, 1)
	go func() { end <- r.Start(patient(t, 50*time.Millisecond)) }()
	time.Sleep(100 * time.Millisecond) // it waits for a reader of its log
	if err := r.Force(patient(t, 20*time.Second)); err != nil {
		t.Fatal(err)
	}
	reader, err := os.Open(log)
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	if err := <-end; !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("it started: %v", err)
	}
	if _, err := os.Stat(begun); err == nil {
		t.Error("its script has run")
	}
}

// A server that stands still hears of its stop all the same.
func TestExec_Frozen(t *testing.T) {
	r := open(t, futago.GroupResource{Exec: &futago.GroupExec{Start: "exec sleep 600", Async: true}}, nil)
	if err := r.Start(patient(t, 20*time.Second)); err != nil {
		t.Fatal(err)
	}
	if err := lab.Freeze(r.State().PID); err != nil {
		t.Fatal(err)
	}
	if err := r.Stop(patient(t, 20*time.Second)); err != nil {
		t.Error(err)
	}
}

// Scripts find why they run and where.
func TestExec_Environment(t *testing.T) {
	tier.Lab(t) // it changes the user
	log := filepath.Join(t.TempDir(), "log")
	r := open(t, futago.GroupResource{Exec: &futago.GroupExec{
		Start: "echo $CLP_EVENT $CLP_DISK $CLP_SERVER $FUTAGO_GROUP $FUTAGO_HOST $(id -un)", Log: log, User: "nobody",
	}}, func(e *Env) { e.Failed = func() bool { return true } })
	if err := r.Start(patient(t, 20*time.Second)); err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(log)
	if got := strings.TrimSpace(string(b)); err != nil || got != "FAILOVER FAILURE OTHER test a nobody" {
		t.Errorf("it found %q, %v", got, err)
	}
}

// A later process of this program finds what runs, and whether it has ended meanwhile.
func TestExec_Find(t *testing.T) {
	dir := t.TempDir()
	def := futago.GroupResource{Exec: &futago.GroupExec{Start: "exec sleep 600", Async: true, Log: filepath.Join(dir, "log")}}
	in := func(e *Env) { e.Dir = dir }
	first := open(t, def, in)
	if first.Find(t.Context()) {
		t.Error("it runs before its start")
	}
	if err := first.Start(patient(t, 20*time.Second)); err != nil {
		t.Fatal(err)
	}
	later := open(t, def, in)
	if !later.Find(t.Context()) || later.State().PID != first.State().PID || later.State().PID == 0 {
		t.Errorf("it was %+v and is %+v", first.State(), later.State())
	}
	if err := later.Stop(patient(t, 20*time.Second)); err != nil {
		t.Fatal(err)
	}
	if open(t, def, in).Find(t.Context()) {
		t.Error("it runs after its stop")
	}
}

// What fails says so, with what to do.
func TestExec_Errors(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	for name, c := range map[string]struct {
		def  futago.GroupExec
		code futago.Code
		says string
	}{
		"status":     {futago.GroupExec{Start: "exit 3"}, futago.CodeUnavailable, "status 3"},
		"no program": {futago.GroupExec{Start: "/no/such/program", Async: true}, futago.CodeUnavailable, "status 127"},
		"ends":       {futago.GroupExec{Start: "true", Async: true}, futago.CodeUnavailable, "async"},
		"hangs":      {futago.GroupExec{Start: "sleep 600"}, futago.CodeUnavailable, "in time"},
		"no user":    {futago.GroupExec{Start: "true", User: "no-such-user"}, futago.CodeNotFound, "no-such-user"},
	} {
		t.Run(name, func(t *testing.T) {
			c.def.Log = log
			r := open(t, futago.GroupResource{Exec: &c.def}, nil)
			wantError(t, r.Start(patient(t, 2*time.Second)), c.code, c.says)
		})
	}
}
