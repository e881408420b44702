package resource

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/failover/ocf"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/test/tier"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantCondition(t *testing.T, r Resource, want observe.Condition) {
	t.Helper()
	got := r.(observe.Observer).Observe(t.Context())
	if got.Condition != want {
		t.Errorf("observed %+v, want condition %d", got, want)
	}
}

func sleepIn(t *testing.T, dir string) process.ID {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sleep", "600")
	cmd.Dir = dir
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
	id, err := process.Find(cmd.Process.Pid)
	must(t, err)
	return id
}

func TestMount_UndoesLoopAndBind(t *testing.T) {
	tier.Lab(t)
	if os.Geteuid() != 0 {
		t.Skip("only root may mount")
	}
	ctx := patient(t, time.Minute)
	image, outer, inner := filepath.Join(t.TempDir(), "image"), t.TempDir(), t.TempDir()
	must(t, exec.CommandContext(ctx, "mkfs.ext4", "-q", image, "16M").Run())
	looped := open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: image, Path: outer, Options: "loop"}}, nil)
	bound := open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: outer, Path: inner, Options: "bind"}}, nil)
	for _, r := range []Resource{looped, bound} {
		must(t, r.Start(ctx))
		wantCondition(t, r, observe.Running)
	}
	bystander := sleepIn(t, outer)
	sleepIn(t, inner)
	must(t, bound.Force(ctx))
	if !bystander.Alive() {
		t.Error("forcing the bind mount has killed another user of its device")
	}
	must(t, looped.Force(ctx))
	mounts, err := os.ReadFile("/proc/self/mountinfo")
	must(t, err)
	if strings.Contains(string(mounts), outer) || strings.Contains(string(mounts), inner) {
		t.Errorf("a mount is left:\n%s", mounts)
	}
}

func TestUnitState(t *testing.T) {
	for properties, want := range map[string]observe.Condition{
		"ActiveState=active": observe.Running,
		"ActiveState=inactive Type=oneshot RemainAfterExit=no Result=success":  observe.Running,
		"ActiveState=inactive Type=oneshot RemainAfterExit=yes Result=success": observe.Stopped,
		"ActiveState=deactivating Job=7":                                       observe.Changing,
		"ActiveState=deactivating":                                             observe.Failed,
		"ActiveState=activating SubState=auto-restart":                         observe.Failed,
	} {
		p := map[string]string{}
		for field := range strings.FieldsSeq(properties) {
			key, value, _ := strings.Cut(field, "=")
			p[key] = value
		}
		got := unitState("web.service", p)
		if got.Condition != want {
			t.Errorf("%s: got %+v, want condition %d", properties, got, want)
		}
	}
}

func TestOCF_DebianAgents(t *testing.T) {
	tier.Lab(t)
	if _, err := os.Stat(ocf.Path("heartbeat:Dummy")); err != nil {
		t.Skip("integration/deps.sh installs resource-agents")
	}
	define := func(text string) Resource {
		def, err := yamljson.ReadOne[futago.GroupResource]([]byte("ocf: {agent: heartbeat:" + text + "}"))
		must(t, err)
		return open(t, def, nil)
	}
	r := define("Dummy, params: {state: " + t.TempDir() + "/state}")
	must(t, r.Start(t.Context()))
	wantCondition(t, r, observe.Running)
	must(t, r.Stop(t.Context()))
	wantCondition(t, r, observe.Stopped)
	for text, want := range map[string]string{
		"Absent":                          "not installed",
		"Dummy, params: {stat: 1}":        `no parameter "stat"`,
		"LVM-activate":                    "vgname: it is missing",
		"pgsql, params: {pgport: five}":   "integer",
		"pgsql, params: {rep_mode: sync}": "Pacemaker's tools",
		"Stateful":                        "promote",
	} {
		wantError(t, define(text).Start(t.Context()), futago.CodeInvalid, want)
	}
}

func TestOCF_PacemakerOptions(t *testing.T) {
	root := t.TempDir()
	t.Setenv("OCF_ROOT", root)
	must(t, os.MkdirAll(filepath.Dir(ocf.Path("own:Deep")), 0o755))
	must(t, os.WriteFile(ocf.Path("own:Deep"), []byte(`#!/bin/sh
[ "$1" = meta-data ] && exec echo '<resource-agent/>'
echo "$1 level=$OCF_CHECK_LEVEL trace=$OCF_RESKEY_trace_ra timeout=$OCF_RESKEY_CRM_meta_timeout" >>"$OCF_ROOT/calls"
case $1 in start) touch "$OCF_ROOT/runs" ;; stop) rm "$OCF_ROOT/runs" ;; *) [ -e "$OCF_ROOT/runs" ] || exit 7 ;; esac
`), 0o755))
	def, err := yamljson.ReadOne[futago.GroupResource]([]byte(`ocf: {agent: "ocf:own:Deep", timeout: 50m, params: {OCF_CHECK_LEVEL: 20, trace_ra: 1}}`))
	must(t, err)
	g := futago.Group{Name: "g", Resources: []futago.GroupResource{{Name: "r", OCF: def.OCF}}}
	must(t, g.Validate())
	r := open(t, def, nil)
	must(t, r.Start(t.Context()))
	wantCondition(t, r, observe.Running)
	must(t, r.Stop(t.Context()))
	calls, err := os.ReadFile(filepath.Join(root, "calls"))
	must(t, err)
	for _, want := range []string{"start level= trace=1", "monitor level=20 trace=1 timeout=3000000"} {
		if !strings.Contains(string(calls), want) {
			t.Errorf("no %q in:\n%s", want, calls)
		}
	}
}

func TestExec_LostScriptsProveNoStop(t *testing.T) {
	ctx, dir := patient(t, time.Minute), t.TempDir()
	ctl, flag := filepath.Join(dir, "ctl"), filepath.Join(dir, "runs")
	must(t, os.Symlink("/bin/sh", ctl))
	script := func(command string) string { return ctl + " -c '" + command + " " + flag + "'" }
	r := open(t, futago.GroupResource{Exec: &futago.GroupExec{Start: script("touch"), Stop: script("rm"), Status: script("test -e")}}, nil)
	must(t, r.Start(ctx))
	must(t, os.Remove(ctl))
	if r.Stop(ctx) == nil || !errors.Is(r.Force(ctx), observe.ErrStillRuns) {
		t.Error("the resource counts as stopped")
	}
	must(t, os.Symlink("/bin/sh", ctl))
	must(t, r.Stop(ctx))
}
