package resource

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/futago"
)

// fakeVirsh answers in the formats of libvirt 9, from the files beside it. Without the file state,
// the domain is undefined. The file down stands for a daemon that does not run.
const fakeVirsh = `#!/bin/sh
cd "${0%/*}"
[ "$LC_ALL $1 $2" = "C --connect qemu:///system" ] || exit 2
if [ -e down ]; then
	echo "error: failed to connect to the hypervisor" >&2
	exit 1
fi
case $3 in
list)
	echo guest2
	[ ! -e state ] || echo guest
	echo;;
dominfo)
	printf 'Id:             -\nName:           guest\nState:          %s\n' "$(cat state)"
	printf 'Autostart:      %s\nManaged save:   %s\n\n' "$(cat autostart)" "$(cat saved)";;
start) echo running >state;;
shutdown | destroy) echo shut off >state;;
*) exit 2;;
esac
`

// fakeDomain returns a vm resource, and a function that sets a file of its virsh.
func fakeDomain(t *testing.T) (Resource, func(name, text string)) {
	t.Helper()
	dir := t.TempDir()
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	set := func(name, text string) { must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o755)) }
	set("virsh", fakeVirsh)
	set("autostart", "disable")
	set("saved", "no")
	return newVM(Env{}, &futago.GroupResource{VM: &futago.GroupVM{Domain: "guest"}}), set
}

func TestVM_ProbeAndObserve(t *testing.T) {
	type files = map[string]string
	for name, c := range map[string]struct {
		files     files
		presence  futago.Presence
		condition observe.Condition
	}{
		"running":                {files{"state": "running"}, futago.PresenceRunning, observe.Running},
		"paused":                 {files{"state": "paused"}, futago.PresenceRunning, observe.Running},
		"shutting down":          {files{"state": "in shutdown"}, futago.PresenceRunning, observe.Running},
		"crashed":                {files{"state": "crashed"}, futago.PresenceRunning, observe.Stopped}, // it still holds its disks
		"shut off":               {files{"state": "shut off"}, futago.PresenceStopped, observe.Stopped},
		"undefined":              {nil, futago.PresenceUnfit, observe.Stopped},
		"autostart":              {files{"state": "shut off", "autostart": "enable"}, futago.PresenceUnfit, observe.Stopped},
		"running with autostart": {files{"state": "running", "autostart": "enable"}, futago.PresenceRunning, observe.Running},
		"saved memory":           {files{"state": "shut off", "saved": "yes"}, futago.PresenceUnfit, observe.Stopped},
		"no daemon":              {files{"state": "running", "down": ""}, futago.PresenceUnknown, observe.Unknown},
	} {
		t.Run(name, func(t *testing.T) {
			r, set := fakeDomain(t)
			for file, text := range c.files {
				set(file, text)
			}
			wantPresence(t, r, observe.Context{}, c.presence)
			wantCondition(t, r, c.condition)
			if c.presence == futago.PresenceUnfit && r.Start(t.Context()) == nil {
				t.Error("it starts where it cannot run")
			}
		})
	}
}

func TestVM_WithoutVirsh(t *testing.T) {
	r, _ := fakeDomain(t)
	t.Setenv("PATH", t.TempDir())
	wantPresence(t, r, observe.Context{}, futago.PresenceUnfit)
	wantCondition(t, r, observe.Unknown)
}

func TestVM_ObservesItsStartAndStop(t *testing.T) {
	ctx := patient(t, time.Minute)
	r, set := fakeDomain(t)
	set("state", "shut off")
	must(t, r.Start(ctx))
	wantCondition(t, r, observe.Running)
	must(t, r.Stop(ctx))
	wantPresence(t, r, observe.Context{}, futago.PresenceStopped)

	must(t, r.Start(ctx))
	set("down", "")
	wantError(t, r.Stop(patient(t, 200*time.Millisecond)), futago.CodeUnavailable, "has not shut off")
}
