//go:build linux

package main

import (
	"os"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

// A running agent takes up a new enrolment, and keeps its runs.
func TestEnrol_WhileRunning(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	h := newHost(t, s, "")
	h.start()
	s.order(futago.RunOrder{Run: "before", Command: `echo before >>"$COUNT"; until [ -e "$COUNT.end" ]; do sleep 0.1; done; exit 3`})
	s.await("the start", func() bool { return s.runs["before"].request != "" })
	h.futago("agent", "check", "--config", h.config)
	if out := h.futago("agent", "enrol", "--force", "--config", h.config, s.token(s.leader)); !strings.Contains(out, "switches to this identity") {
		t.Error(out)
	}
	h.futago("agent", "check", "--running", "--config", h.config) // waits for the switch
	if out := h.futago("agent", "status", "-o", "json", "--config", h.config); !strings.Contains(out, `"id": "`+s.enrolled[1]) {
		t.Errorf("not agent %s: %s", s.enrolled[1], out)
	}
	if err := os.WriteFile(h.count()+".end", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	s.order(futago.RunOrder{Run: "after", Command: "exit 4"})
	if before, after := s.result("before"), s.result("after"); before.ExitCode != 3 || after.ExitCode != 4 || h.starts("before") != 1 {
		t.Errorf("%+v after %d starts, then %+v", before, h.starts("before"), after)
	}
}

func TestCheck_Enrolment(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	h := newHost(t, s, "managers = [\""+s.manager().address()+"\"]")
	out := h.futago("agent", "check", "--config", h.config)
	if !strings.HasPrefix(out, "ok      enrolled") || !strings.Contains(out, "only the leader checks the enrolment") || !strings.Contains(out, "note    agent: not running") {
		t.Error(out)
	}
	if out, err := h.command("agent", "check", "--running", "--config", h.config).CombinedOutput(); err == nil {
		t.Errorf("a stopped agent passes: %s", out)
	}
	s.mu.Lock()
	s.leader.lags = true
	s.mu.Unlock()
	if out, err := h.command("agent", "check", "--config", h.config).Output(); err == nil || !strings.HasPrefix(string(out), "FAILED  enrolled: unknown agent") {
		t.Errorf("%v: %s", err, out)
	}
}

func TestEnrol_LeaderUnreachable(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	h, token := newHost(t, s, ""), s.token(s.leader, s.manager())
	s.leader.Close()
	for _, force := range []string{"--force=false", "--force"} {
		if out, err := h.command("agent", "enrol", force, "--config", h.config, token).CombinedOutput(); err == nil || !strings.Contains(string(out), "no answer from "+s.leader.address()) {
			t.Errorf("%s: %v: %s", force, err, out)
		}
	}
}
