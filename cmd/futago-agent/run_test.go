//go:build linux

package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

const counted = `echo "$FUTAGO_RUN" >> "$COUNT"; `

func TestRun(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	s.order(futago.RunOrder{Run: "r:N", Session: "s", Job: "j", Command: counted + `echo "$FUTAGO_SESSION $FUTAGO_JOB $FUTAGO_FACILITY $X"; pwd; echo bad >&2; exit 7`, Directory: "/usr", Env: map[string]string{"X": "y"}})
	r := s.result("r:N")
	if r.End != futago.RunExited || r.ExitCode != 7 || string(r.Stdout.Tail) != "s j N y\n/usr\n" || string(r.Stderr.Tail) != "bad\n" || r.Stdout.Size != 13 ||
		r.StartedAt.IsZero() || r.EndedAt.Before(r.StartedAt) || r.Elapsed <= 0 || h.starts("r:N") != 1 {
		t.Errorf("%+v, %d starts", r, h.starts("r:N"))
	}
	for run, test := range map[string]struct {
		order futago.RunOrder
		end   futago.RunEnd
		want  string
	}{
		"script":      {futago.RunOrder{Script: "echo $0 $#; exit 0\n"}, futago.RunExited, "/script 0\n"},
		"interpreter": {futago.RunOrder{Script: "a\nb\n", Command: "wc -l <"}, futago.RunExited, "2\n"},
		"signal":      {futago.RunOrder{Command: "kill -9 $$"}, futago.RunSignalled, "SIGKILL"},
		"directory":   {futago.RunOrder{Command: "true", Directory: "/no/where"}, futago.RunNotStarted, "create it on this host"},
		"user":        {futago.RunOrder{Command: "true", User: "no-such-user"}, futago.RunNotStarted, "there is no user no-such-user"},
		"file":        {futago.RunOrder{Command: "true", OutputFile: "/no/where"}, futago.RunNotStarted, "output file"},
		"full":        {futago.RunOrder{Command: "echo x", OutputFile: "/dev/full"}, futago.RunExited, "the output file is not complete"},
	} {
		test.order.Run = run
		s.order(test.order)
		r := s.result(run)
		if text := string(r.Stdout.Tail) + r.Signal + r.Detail; r.End != test.end || !strings.Contains(text, test.want) {
			t.Errorf("%s: %+v", run, r)
		}
	}
	if out := h.futago("agent", "status", "--config", h.config); !strings.Contains(out, "[N]") {
		t.Errorf("status: %s", out)
	}
	if out := h.futago("agent", "check", "--config", h.config); !strings.Contains(out, "and leads") || strings.Contains(out, "FAILED") {
		t.Errorf("check: %s", out)
	}
}

// As another user, a command has that user's rights, and so has its output file.
func TestRun_User(t *testing.T) {
	tier.Lab(t)
	if os.Geteuid() != 0 {
		t.Skip("only root can run commands as others")
	}
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	s.order(futago.RunOrder{Run: "r", User: "nobody", Env: map[string]string{"X": "y"}, Script: "id -un; id -u; echo $USER $X $COUNT; command -v id >/dev/null && echo found"})
	if r := s.result("r"); string(r.Stdout.Tail) != "nobody\n65534\nnobody y\nfound\n" {
		t.Errorf("%+v", r)
	}
	file := filepath.Join(filepath.Dir(h.config), "out")
	s.order(futago.RunOrder{Run: "theirs", User: "nobody", Command: "echo x", OutputFile: file})
	if r := s.result("theirs"); r.End != futago.RunNotStarted || !strings.Contains(r.Detail, "permission denied") {
		t.Errorf("%+v", r)
	}
	s.order(futago.RunOrder{Run: "ours", Command: "echo out; echo err >&2", OutputFile: file})
	s.result("ours")
	s.order(futago.RunOrder{Run: "more", Command: "echo more", OutputFile: file, AppendFile: true})
	s.result("more")
	if b, err := os.ReadFile(file); err != nil || len(b) != 13 || !bytes.HasSuffix(b, []byte("more\n")) {
		t.Errorf("%q, %v", b, err)
	}
}

// The agent is killed at each moment of a run's life, and started again. The command
// starts once, and its end is told.
func TestRun_AgentKilled(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	crash := make(chan struct{})
	at := func(where string, answer bool) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.reached = func(path string) bool {
			if path != where {
				return true
			}
			s.mu.Lock()
			s.reached = func(string) bool { return true }
			s.mu.Unlock()
			if !answer {
				h.kill()
			}
			close(crash)
			return answer
		}
	}
	for name, test := range map[string]struct {
		path   string
		answer bool
		after  time.Duration
	}{
		"start asked": {"/agent/v1/runs/start", false, 0},
		"end told":    {"/agent/v1/runs/end", false, 0},
		"granted":     {"/agent/v1/runs/start", true, 0},
		"+1ms":        {"/agent/v1/runs/start", true, time.Millisecond},
		"+3ms":        {"/agent/v1/runs/start", true, 3 * time.Millisecond},
		"+10ms":       {"/agent/v1/runs/start", true, 10 * time.Millisecond},
		"+30ms":       {"/agent/v1/runs/start", true, 30 * time.Millisecond},
		"+100ms":      {"/agent/v1/runs/start", true, 100 * time.Millisecond},
		"committed":   {"/agent/v1/runs/end", true, 0},
	} {
		t.Run(name, func(t *testing.T) {
			crash = make(chan struct{})
			at(test.path, test.answer)
			s.order(futago.RunOrder{Run: name, Command: counted + "echo begun; sleep 0.2; echo done; exit 3"})
			select {
			case <-crash:
			case <-time.After(patience):
				tier.Missedf(t, "the agent does not come")
			}
			time.Sleep(test.after)
			h.kill()
			h.start()
			r := s.result(name)
			if n := h.starts(name); n != 1 || r.End != futago.RunExited || r.ExitCode != 3 || string(r.Stdout.Tail) != "begun\ndone\n" {
				t.Errorf("%d starts, %+v", n, r)
			}
		})
	}
}

// No more commands run at once than the host wants.
func TestRun_Turns(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "[runs]\nmost = 1")
	h.start()
	s.order(futago.RunOrder{Run: "a", Command: "sleep 0.2"})
	s.order(futago.RunOrder{Run: "b", Command: "sleep 0.2"})
	if a, b := s.result("a"), s.result("b"); a.StartedAt.Before(b.EndedAt) && b.StartedAt.Before(a.EndedAt) {
		t.Errorf("both ran at once: %+v and %+v", a, b)
	}
}

// The shim is killed: nobody knows how the command ends, and the agent says so when it has.
func TestRun_ShimKilled(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	s.order(futago.RunOrder{Run: "r", Command: counted + "echo begun; sleep 0.3; kill -9 $PPID; sleep 1; echo over > $COUNT.over"})
	r := s.result("r")
	if _, err := os.Stat(h.count() + ".over"); err != nil || h.starts("r") != 1 || r.End != futago.RunIndeterminate ||
		!strings.Contains(r.Detail, "was killed; its command, process ") || string(r.Stdout.Tail) != "begun\n" {
		t.Errorf("%v, %d starts, %+v", err, h.starts("r"), r)
	}
}

// Answers get lost and orders come again; whatever is repeated happens once.
func TestRun_LostAnswers(t *testing.T) {
	s := newSite(t)
	h := newHost(t, s, "")
	lost := map[string]int{}
	s.repeat, s.offset = true, -72*time.Hour // and the clocks differ
	s.reached = func(path string) bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		lost[path]++
		return lost[path]%3 == 0
	}
	h.start()
	for i := range 4 {
		s.order(futago.RunOrder{Run: fmt.Sprint("r", i), Command: counted})
	}
	for i := range 4 {
		run := fmt.Sprint("r", i)
		if r := s.result(run); r.End != futago.RunExited || h.starts(run) != 1 {
			t.Errorf("%d starts, %+v", h.starts(run), r)
		}
	}
}
