package resource

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/test/tier"
)

func wantPresence(t *testing.T, r Resource, c observe.Context, want futago.Presence) {
	t.Helper()
	got := r.(observe.Prober).Probe(t.Context(), c)
	if got.Presence != want {
		t.Errorf("probed %s (%+v), want %s", got.Presence, got.Cause, want)
	}
}

// fakeAgent installs an agent whose actions are the cases of a shell's case statement.
func fakeAgent(t *testing.T, actions string) Resource {
	t.Helper()
	root := t.TempDir()
	t.Setenv("OCF_ROOT", root)
	must(t, os.MkdirAll(root+"/resource.d/test", 0o755))
	const metadata = `<resource-agent><parameters><parameter name="data"/></parameters></resource-agent>`
	script := fmt.Sprintf("#!/bin/sh\ncd %s\ncase $1 in\nmeta-data) echo '%s';;\n%s\nesac\n", root, metadata, actions)
	must(t, os.WriteFile(root+"/resource.d/test/fake", []byte(script), 0o755))
	def, err := yamljson.ReadOne[futago.GroupResource]([]byte("{name: fake, ocf: {agent: 'test:fake', params: {data: /srv/db}}}"))
	must(t, err)
	r, err := New(Env{Group: "test", Dir: root}, def)
	must(t, err)
	return r
}

func TestOCF_Probe(t *testing.T) {
	const missing = `echo "Setup problem: couldn't find command: %s"; exit 5`
	for _, c := range []struct {
		monitor, disk string
		want          futago.Presence
	}{
		{"exit 0", "/srv", futago.PresenceRunning},
		{"exit 7", "/srv", futago.PresenceStopped},
		{"exit 1", "/sr", futago.PresenceUnknown},
		{"exit 5", "/sr", futago.PresenceUnfit},
		{"exit 5", "/srv", futago.PresenceStopped},
		{fmt.Sprintf(missing, "/srv/bin/db"), "/srv/", futago.PresenceStopped},
		{fmt.Sprintf(missing, "/usr/bin/db"), "/srv", futago.PresenceUnfit},
	} {
		wantPresence(t, fakeAgent(t, "monitor) "+c.monitor+";;"), observe.Context{Disks: []string{c.disk}}, c.want)
	}
}

func TestOCF_StopEndsWhatRemainsOnlyAfterAFailure(t *testing.T) {
	ctx := patient(t, time.Minute)
	for _, monitor := range []int{0, 7} {
		a := fakeAgent(t, fmt.Sprintf("start) sleep 60 >/dev/null 2>&1 & ;;\nmonitor) exit %d;;", monitor)).(*agent)
		must(t, a.Start(ctx))
		a.Observe(ctx)
		must(t, a.Stop(ctx))
		left, err := a.family.members()
		must(t, err)
		spared := monitor == 0
		if spared != (len(left) > 0) {
			t.Errorf("after monitor status %d, processes %v are left", monitor, left)
		}
		_ = a.Force(ctx) // the agent that always reports success never confirms it
	}
}

// The master dies, and a move stops the resource before it is observed again.
func TestOCF_StopEndsOrphansAndSparesDaemons(t *testing.T) {
	ctx := patient(t, time.Minute)
	const start = `start) sleep 60 >/dev/null 2>&1 & echo $! >shared
		sh -c 'sleep 60 & echo $$ >master; wait' >/dev/null 2>&1 &
		until [ -s master ]; do sleep 0.01; done;;`
	a := fakeAgent(t, start).(*agent)
	must(t, a.Start(ctx))
	t.Cleanup(func() { _ = a.family.signal(syscall.SIGKILL) })
	a.Observe(ctx)
	pidOf := func(name string) int {
		text, err := os.ReadFile(filepath.Join(a.env.Dir, name))
		must(t, err)
		pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
		must(t, err)
		return pid
	}
	must(t, syscall.Kill(pidOf("master"), syscall.SIGKILL))
	must(t, a.Stop(ctx))
	left, err := a.family.members()
	must(t, err)
	if !slices.Equal(left, []int{pidOf("shared")}) {
		t.Errorf("processes %v are left, want only %d", left, pidOf("shared"))
	}
}

func TestAddress_Probe(t *testing.T) {
	for prefix, want := range map[string]futago.Presence{"127.0.0.9/8": futago.PresenceStopped, "203.0.113.9/30": futago.PresenceUnfit} {
		r := newAddress(Env{}, &futago.GroupResource{Address: &futago.GroupAddress{Address: netip.MustParsePrefix(prefix)}})
		wantPresence(t, r, observe.Context{}, want)
	}
}

func TestMount_ProbeFindsTheDiskAnywhere(t *testing.T) {
	tier.Lab(t)
	if os.Geteuid() != 0 {
		t.Skip("only root may mount")
	}
	ctx, image := patient(t, time.Minute), filepath.Join(t.TempDir(), "image")
	must(t, exec.CommandContext(ctx, "mkfs.ext4", "-q", image, "16M").Run())
	define := func(device string) Resource {
		return open(t, futago.GroupResource{Mount: &futago.GroupMount{Device: device, Path: t.TempDir()}}, nil)
	}
	group, byHand := define(image), define(image)
	wantPresence(t, group, observe.Context{First: true}, futago.PresenceStopped)
	must(t, byHand.Start(ctx))
	wantPresence(t, group, observe.Context{First: true}, futago.PresenceRunning)
	at, err := byHand.(*mount).here()
	must(t, err)
	wantPresence(t, newMount(Env{}, &futago.GroupResource{Mount: &futago.GroupMount{Device: at.source, Path: "/srv"}}), observe.Context{}, futago.PresenceRunning)
	samePath := &futago.GroupResource{Mount: &futago.GroupMount{Device: "server:/export", Path: at.path}}
	wantPresence(t, newMount(Env{}, samePath), observe.Context{}, futago.PresenceUnfit)
	must(t, byHand.Stop(ctx))
	wantPresence(t, define("/dev/no-such-disk"), observe.Context{First: true}, futago.PresenceUnfit)
	wantPresence(t, define("/dev/no-such-disk"), observe.Context{}, futago.PresenceStopped)
}
