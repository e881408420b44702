//go:build linux

package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

func alive(pid string) bool {
	n, err := strconv.Atoi(strings.TrimSpace(pid))
	return err == nil && syscall.Kill(n, 0) == nil
}

// A stop ends everything that belongs to the run: what does not listen, and what has left
// its group.
func TestStop(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	const stubborn = `trap '' TERM; setsid sh -c 'trap "" TERM; echo $$; sleep 100; sleep 100' & sleep 0.1; echo ready; sleep 100; sleep 100`
	s.order(futago.RunOrder{Run: "r", Command: stubborn, Grace: futago.Duration(300 * time.Millisecond)})
	s.order(futago.RunOrder{Run: "own", Command: counted + `trap 'echo bye; exit 5' USR1; while :; do sleep 0.05; done`, StopCommand: "kill -USR1 $FUTAGO_PID"})
	s.order(futago.RunOrder{Run: "term", Command: counted + "exec sleep 100"})
	for _, run := range []string{"own", "term"} {
		for end := time.Now().Add(patience); h.starts(run) == 0 && time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		}
	}
	time.Sleep(500 * time.Millisecond) // for r, which says so only in its result
	h.kill()                           // the next agent has not started them
	h.start()
	for run, want := range map[string]futago.RunResult{
		"r": {End: futago.RunSignalled, Signal: "SIGKILL"}, "own": {End: futago.RunExited, ExitCode: 5}, "term": {End: futago.RunSignalled, Signal: "SIGTERM"},
	} {
		s.stop(run)
		r := s.result(run)
		if r.End != want.End || r.Signal != want.Signal || r.ExitCode != want.ExitCode {
			t.Errorf("%s: %+v", run, r)
		}
		if pid, _, ok := strings.Cut(string(r.Stdout.Tail), "\nready"); run == "r" && (!ok || alive(pid)) {
			t.Errorf("process %q is left: %+v", pid, r)
		}
	}
}

// A stop that comes while the agent is away, and before the run has begun, is heeded.
func TestStop_BeforeStart(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	crash := make(chan struct{})
	s.mu.Lock()
	s.reached = func(path string) bool {
		if path == "/agent/v1/runs/start" {
			h.kill() // the start is granted, and it does not know
			close(crash)
			return false
		}
		return true
	}
	s.mu.Unlock()
	s.order(futago.RunOrder{Run: "r", Command: counted})
	<-crash
	s.mu.Lock()
	s.reached = func(string) bool { return true }
	s.mu.Unlock()
	s.stop("r")
	h.start()
	if r := s.result("r"); r.End != futago.RunNotStarted || h.starts("r") != 0 {
		t.Errorf("%d starts, %+v", h.starts("r"), r)
	}
}

// Of much output only the end is kept, and what a command leaves behind holds nobody up.
func TestOutput(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "[runs]\nkeep_files = \"64KiB\"")
	h.start()
	s.order(futago.RunOrder{Run: "much", KeepOutput: futago.MaxKeptOutput, Command: `head -c 100000000 /dev/zero; printf '\377\000end'`})
	r := s.result("much")
	if r.Stdout.Size < 100_000_000 || len(r.Stdout.Tail) != futago.MaxKeptOutput || !bytes.HasSuffix(r.Stdout.Tail, []byte("\xff\x00end")) {
		t.Errorf("%d bytes, a tail of %d: %q", r.Stdout.Size, len(r.Stdout.Tail), r.Stdout.Tail[max(0, len(r.Stdout.Tail)-100):])
	}
	s.order(futago.RunOrder{Run: "vanish", Command: "sleep 30 & echo $!; exit 4"})
	r = s.result("vanish")
	pid, _ := strconv.Atoi(strings.TrimSpace(string(r.Stdout.Tail)))
	if r.End != futago.RunExited || r.ExitCode != 4 || !strings.Contains(r.Detail, "left background processes") || syscall.Kill(pid, syscall.SIGTERM) != nil {
		t.Errorf("%+v", r)
	}
}

// A disk that does not take the whole output in time costs nothing of the end of it, and one
// that never does holds nobody up.
func TestOutput_SlowFile(t *testing.T) {
	tier.Lab(t)
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	for run, reads := range map[string]bool{"slow": true, "hung": false} {
		file := filepath.Join(filepath.Dir(h.config), run)
		if err := syscall.Mkfifo(file, 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := os.OpenFile(file, os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		if reads {
			time.AfterFunc(2500*time.Millisecond, func() { _, _ = io.Copy(io.Discard, f) })
		}
		s.order(futago.RunOrder{Run: run, OutputFile: file, Command: "head -c 120000 /dev/zero; echo end"})
		r := s.result(run)
		if complete := strings.HasSuffix(string(r.Stdout.Tail), "end\n"); r.End != futago.RunExited || complete != reads || (r.Detail == "") != reads {
			t.Errorf("%s: %d bytes, complete: %v, %q", run, r.Stdout.Size, complete, r.Detail)
		}
	}
}

// Who follows a run gets its output while it is written, from the offset on, and hears of
// the end.
func TestFollow(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	s.offset = 5 * time.Hour
	s.order(futago.RunOrder{Run: "r", Command: counted + `echo one; while [ ! -e "$COUNT.go" ]; do sleep 0.05; done; echo two; echo three >&2`})
	s.await("the start", func() bool { return s.runs["r"].request != "" })
	s.mu.Lock()
	s.follow = []futago.Topic{{Number: "f", Facility: "N", Follow: &futago.FollowOrder{Run: "r", From: futago.OutputPlace{Stdout: 2, Stderr: 2}, Until: time.Now().Add(s.offset + time.Minute)}}}
	s.news.Broadcast()
	s.mu.Unlock()
	text := func(stream string) (out string, last bool) {
		for _, p := range s.parts {
			if p.Stream == stream {
				out, last = out+string(p.Data), last || p.Last
			}
		}
		return out, last
	}
	s.require("the first line", func() bool { out, _ := text("stdout"); return out == "e\n" })
	if err := os.WriteFile(h.count()+".go", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	s.await("the end", func() bool {
		out, last := text("stdout")
		bad, badLast := text("stderr")
		return out == "e\ntwo\n" && bad == "ree\n" && last && badLast
	})
}

// The agent finds the leader wherever it is in the list, and comes back to it.
func TestManagers(t *testing.T) {
	s := newSite(t)
	standby, late := s.manager(), s.manager()
	late.lags = true
	h := newHost(t, s, `interval = "1h"`, s.leader)
	b, err := os.ReadFile(h.config)
	if err != nil {
		t.Fatal(err)
	}
	text := fmt.Sprintf("managers = [%q, %q, %q]\n%s", late.address(), hostPort(t), standby.address(), b)
	if err := os.WriteFile(h.config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	h.start()
	s.order(futago.RunOrder{Run: "1", Command: "true"})
	s.result("1")
	s.mu.Lock()
	s.leader, s.leader.down = standby, true
	s.news.Broadcast()
	s.mu.Unlock()
	s.order(futago.RunOrder{Run: "2", Command: "true"})
	if r := s.result("2"); r.End != futago.RunExited {
		t.Errorf("around the switch: %+v", r)
	}
	out, err := h.command("agent", "check", "--config", h.config).CombinedOutput()
	if err != nil || !strings.Contains(string(out), "FAILED  TCP 127.0.0.1") || !strings.Contains(string(out), "and leads") {
		t.Errorf("%v: %s", err, out)
	}
}

// An agent has a poll at each manager. After a switch its orders come from the new leader, by a connection that
// was there; an order that the old one gave already is carried out once.
func TestManagers_Parked(t *testing.T) {
	s := newSite(t)
	standby := s.manager()
	standby.parks, s.leader.parks, s.repeat = true, true, true
	s.moved = []string{s.leader.address(), standby.address()}
	h := newHost(t, s, "")
	h.start()
	parked := func() bool { return s.parked == 1 }
	s.await("a poll at the standby", parked)
	for i, leader := range []*siteManager{standby, s.leader} {
		run := strconv.Itoa(i)
		s.order(futago.RunOrder{Run: run, Command: counted + "sleep 1"})
		s.await("the start of "+run, func() bool { return s.runs[run].request != "" })
		s.mu.Lock()
		s.leader = leader
		s.news.Broadcast()
		s.mu.Unlock()
		if r := s.result(run); r.End != futago.RunExited || h.starts(run) != 1 {
			t.Errorf("%d starts, %+v", h.starts(run), r)
		}
		s.await("a poll at the other manager", parked)
	}
}

// Managers that have moved are found at their new addresses, also after a start.
func TestManagers_Moved(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "")
	next := s.manager()
	s.moved = []string{next.address()}
	h.start()
	s.await("a poll that is held", func() bool { return len(s.polls) > 1 })
	h.kill()
	s.mu.Lock()
	s.leader.down, s.leader = true, next
	s.mu.Unlock()
	h.start()
	s.order(futago.RunOrder{Run: "r", Command: "true"})
	s.result("r")
}

// An agent of an older version does not run the half of what was ordered.
func TestOlderAgent(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	s.order(futago.RunOrder{Run: "r", Job: "newer", Command: counted})
	if r := s.result("r"); r.End != futago.RunNotStarted || !strings.Contains(r.Detail, "too old") || !strings.Contains(r.Detail, `"only_on"`) || h.starts("r") != 0 {
		t.Errorf("%d starts, %+v", h.starts("r"), r)
	}
	s.order(futago.RunOrder{Run: "known", Command: counted})
	if r := s.result("known"); r.End != futago.RunExited {
		t.Errorf("%+v", r)
	}
}

// A disk without room refuses runs with a clear word, and the end of one that runs is told.
func TestDiskFull(t *testing.T) {
	tier.Lab(t)
	s := newSite(t)
	h := newHost(t, s, "")
	if err := syscall.Mount("tmpfs", h.dir+"/runs", "tmpfs", 0, "size=256k,mode=711"); err != nil {
		t.Skipf("no small file system can be mounted here: %v", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(h.dir+"/runs", syscall.MNT_DETACH) })
	h.start()
	s.order(futago.RunOrder{Run: "r", Command: counted + `dd if=/dev/zero of="` + h.dir + `/runs/fill" bs=4k 2>/dev/null; echo told; exit 6`})
	if r := s.result("r"); r.End != futago.RunExited || r.ExitCode != 6 || string(r.Stdout.Tail) != "told\n" {
		t.Errorf("%+v", r)
	}
	s.order(futago.RunOrder{Run: "refused", Script: strings.Repeat("#", 64<<10), Command: counted})
	if r := s.result("refused"); r.End != futago.RunNotStarted || !strings.Contains(r.Detail, "no space in") || h.starts("refused") != 0 {
		t.Errorf("%+v", r)
	}
	if err := os.Remove(h.dir + "/runs/fill"); err != nil {
		t.Fatal(err)
	}
	s.order(futago.RunOrder{Run: "again", Command: counted})
	if r := s.result("again"); r.End != futago.RunExited {
		t.Errorf("%+v", r)
	}
}

// An enrolment whose answer is lost is repeated as the same agent, also by a new process, and
// its certificate is renewed in time: in that of the managers.
func TestEnrol(t *testing.T) {
	s := newSite(t)
	s.reached = func(string) bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return len(s.enrolled) > 5 // the first process gives up before
	}
	dir := t.TempDir()
	h := &host{t: t, dir: filepath.Join(dir, "data"), config: filepath.Join(dir, "agent.toml")}
	if err := os.WriteFile(h.config, fmt.Appendf(nil, "data_dir = %q\nhold = \"1s\"", h.dir), 0o600); err != nil {
		t.Fatal(err)
	}
	token := s.token(s.leader)
	if out, err := h.command("agent", "enrol", "--config", h.config, token).CombinedOutput(); err == nil || !strings.Contains(string(out), "no answer from") {
		t.Errorf("%v: %s", err, out)
	}
	// Nor does it cost the token anything when there is no room for the answer.
	if err := os.Mkdir(h.dir+"/identity.json", 0o700); err != nil {
		t.Fatal(err)
	}
	if out, err := h.command("agent", "enrol", "--config", h.config, token).CombinedOutput(); err == nil || !strings.Contains(string(out), "identity.json") {
		t.Errorf("%v: %s", err, out)
	}
	if err := os.Remove(h.dir + "/identity.json"); err != nil {
		t.Fatal(err)
	}
	again := h.command("agent", "enrol", "--config", h.config, "-")
	again.Stdin = strings.NewReader(token + "\n")
	if out, err := again.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	s.mu.Lock()
	ids := slices.Compact(slices.Clone(s.enrolled))
	s.mu.Unlock()
	if len(ids) != 1 {
		t.Errorf("enrolled as %v", ids)
	}
	other := newSite(t).token(s.leader)
	if out, err := h.command("agent", "enrol", "--config", h.config, other).CombinedOutput(); err == nil || !strings.Contains(string(out), "not the cluster that issued the token") {
		t.Errorf("another cluster's token: %v: %s", err, out)
	}
	h.start()
	s.await("a poll", func() bool { return len(s.polls) > 0 })
	s.mu.Lock()
	s.offset = 250 * 24 * time.Hour
	s.mu.Unlock()
	s.await("the renewal", func() bool { return len(s.renewed) > 0 })
	s.order(futago.RunOrder{Run: "r", Command: "true"})
	s.result("r")
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Equal(s.renewed, ids) {
		t.Errorf("%v was renewed as %v", ids, s.renewed)
	}
	if !s.shown[len(s.shown)-1].After(s.shown[0]) {
		t.Error("it comes with its old certificate, which will run out")
	}
}

// A check finds what is wrong without a trace: the managers would end the runs of an agent
// that comes anew and does not know them.
func TestCheck(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	if err := os.WriteFile(h.count()+".hold", nil, 0o600); err != nil { // it goes with the test
		t.Fatal(err)
	}
	s.order(futago.RunOrder{Run: "r", Command: `while [ -e "$COUNT.hold" ]; do sleep 0.05; done`})
	s.await("the start", func() bool { return s.runs["r"].request != "" })
	h.kill()
	s.mu.Lock()
	polls := len(s.polls)
	s.offset = time.Hour
	s.mu.Unlock()
	out := h.futago("agent", "check", "--config", h.config)
	for _, want := range []string{"ok      facilities: [N]", "FAILED  clock: this host's clock is 1h0m0s behind", "note    agent: not running"} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in:\n%s", want, out)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.polls[polls:] {
		if !p.Trial {
			t.Errorf("the managers take a check for an agent: %+v", p)
		}
	}
}

// A check says where the way to the managers ends, and what to do.
func TestCheck_Broken(t *testing.T) {
	s := newSite(t)
	standby, other := s.manager(), newSite(t).leader
	plain := httptest.NewServer(http.NotFoundHandler())
	defer plain.Close()
	h := newHost(t, s, "")
	settings, err := os.ReadFile(h.config)
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		manager string
		offset  time.Duration
		want    []string
	}{
		{"nobody.invalid:7700", 0, []string{"FAILED  resolve nobody.invalid", "this host's DNS"}},
		{hostPort(t), 0, []string{"FAILED  TCP", "firewalls"}},
		{plain.Listener.Addr().String(), 0, []string{"FAILED  TLS", "did not complete a manager's TLS handshake"}},
		{other.address(), 0, []string{"FAILED  TLS", "is not the cluster"}},
		{s.leader.address(), 2 * 365 * 24 * time.Hour, []string{"FAILED  authenticate", "certificate expired"}},
		{standby.address(), 0, []string{"it is the standby", "ok      authenticate " + s.leader.address(), "ok      facilities"}},
	} {
		if err := os.WriteFile(h.config, fmt.Appendf(nil, "managers = [%q]\n%s", test.manager, settings), 0o600); err != nil {
			t.Fatal(err)
		}
		s.mu.Lock()
		s.offset = test.offset
		s.mu.Unlock()
		out, err := h.command("agent", "check", "--config", h.config).CombinedOutput()
		if failed := strings.HasPrefix(test.want[0], "FAILED"); (err != nil) != failed {
			t.Errorf("%v", err)
		}
		for _, want := range test.want {
			if !strings.Contains(string(out), want) {
				t.Errorf("no %q in:\n%s", want, out)
			}
		}
	}
}

// Polls that are not held come at their interval, or when a datagram comes.
func TestAwake(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, fmt.Sprintf("hold = \"0s\"\ninterval = \"1h\"\nawake_port = %d", 20000+os.Getpid()%20000))
	h.start()
	s.await("the first poll", func() bool { return len(s.polls) == 1 })
	s.order(futago.RunOrder{Run: "r", Command: "true"})
	for end := time.Now().Add(patience); !strings.Contains(h.futago("agent", "status", "--config", h.config), "[N]"); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			tier.Missedf(t, "the agent has no status")
		}
	}
	if out := h.futago("agent", "check", "--config", h.config); !strings.Contains(out, "ok      awake: the agent polls") {
		t.Errorf("check: %s", out)
	}
	s.result("r")
}
