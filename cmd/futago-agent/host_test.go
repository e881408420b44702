//go:build linux

package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The test program is futago when it is called so, as the agent calls it for each run.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == "futago" {
		main()
	}
	os.Exit(m.Run())
}

// host has an agent.
type host struct {
	t      testing.TB
	dir    string
	config string
	agent  *exec.Cmd
}

// newHost enrols a host at the managers.
func newHost(t testing.TB, s *site, settings string, managers ...*siteManager) *host {
	dir := t.TempDir()
	h := &host{t: t, dir: filepath.Join(dir, "data"), config: filepath.Join(dir, "agent.toml")}
	text := fmt.Sprintf("data_dir = %q\n%s\n", h.dir, settings)
	if err := errors.Join(os.Chmod(filepath.Dir(dir), 0o755), os.WriteFile(h.config, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
	if len(managers) == 0 {
		managers = []*siteManager{s.leader}
	}
	h.futago("agent", "enrol", "--config", h.config, s.token(managers...))
	return h
}

// command is a futago command: that of FUTAGO_AGENT_BIN if it is set, like a release.
func (h *host) command(args ...string) *exec.Cmd {
	self, err := os.Executable()
	if err != nil {
		h.t.Fatal(err)
	}
	self = cmp.Or(os.Getenv("FUTAGO_AGENT_BIN"), self)
	return &exec.Cmd{Path: self, Args: append([]string{"futago"}, args...), Env: append(os.Environ(), "COUNT="+h.count())}
}

// futago runs a command that must succeed, and returns its output.
func (h *host) futago(args ...string) string {
	h.t.Helper()
	out, err := h.command(args...).CombinedOutput()
	if err != nil {
		h.t.Fatalf("futago %v: %v\n%s", args, err, out)
	}
	return string(out)
}

// start starts the agent. Its log is shown when the test fails.
func (h *host) start() {
	h.t.Helper()
	log, err := os.OpenFile(h.dir+".log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		h.t.Fatal(err)
	}
	defer log.Close()
	h.agent = h.command("agent", "run", "--config", h.config)
	h.agent.Stdout, h.agent.Stderr = log, log
	if err := h.agent.Start(); err != nil {
		h.t.Fatal(err)
	}
	agent := h.agent
	h.t.Cleanup(func() {
		_ = agent.Process.Kill()
		_ = agent.Wait()
		if b, err := os.ReadFile(log.Name()); h.t.Failed() && err == nil {
			h.t.Logf("log:\n%s", b)
		}
	})
}

func (h *host) kill() {
	_ = h.agent.Process.Kill()
	_ = h.agent.Wait()
}

// count is a file to which each command writes a line when it starts.
func (h *host) count() string { return h.dir + ".count" }

func (h *host) starts(run string) int {
	b, err := os.ReadFile(h.count())
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		h.t.Fatal(err)
	}
	return strings.Count(string(b), run+"\n")
}
