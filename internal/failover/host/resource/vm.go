package resource

import (
	"cmp"
	"context"
	"errors"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
)

const (
	defaultLibvirt = "qemu:///system"
	vmPoll         = 500 * time.Millisecond
	// shutdownRepeat is for guests that ignore the power button while they boot.
	shutdownRepeat = 10 * time.Second

	vmRunning = "running"
	vmOff     = "shut off"
)

// vm is a libvirt domain that is defined on both hosts.
type vm struct {
	domain, uri string
	commands

	state    sync.Mutex // guards the rest
	problem  string
	checking bool
	starts   int // a check from before the last start does not count
}

func newVM(_ Env, def *futago.GroupResource) Resource {
	if def.VM == nil {
		return nil
	}
	return &vm{domain: def.VM.Domain, uri: cmp.Or(def.VM.URI, defaultLibvirt)}
}

// virsh uses the C locale, because its output is parsed.
func (v *vm) virsh(ctx context.Context, c *commands, args ...string) (string, error) {
	return c.run(ctx, "env", append([]string{"LC_ALL=C", "virsh", "--connect", v.uri}, args...)...)
}

// info returns the output of dominfo, or nil if the domain is not defined.
func (v *vm) info(ctx context.Context, c *commands) (map[string]string, error) {
	if _, err := exec.LookPath("virsh"); err != nil {
		return nil, futago.Errorf(futago.CodeNotFound, "this host has no virsh").WithAction("install libvirt on both hosts")
	}
	names, err := v.virsh(ctx, c, "list", "--all", "--name")
	if err != nil || !strings.Contains("\n"+names, "\n"+v.domain+"\n") {
		return nil, err
	}
	out, err := v.virsh(ctx, c, "dominfo", "--domain", v.domain)
	info := map[string]string{}
	for line := range strings.Lines(out) {
		key, value, _ := strings.Cut(line, ":")
		info[key] = strings.TrimSpace(value)
	}
	return info, err
}

// Find implements [Resource].
func (v *vm) Find(ctx context.Context) bool {
	info, err := v.info(ctx, &v.commands)
	return err == nil && info["State"] == vmRunning
}

// Start implements [Resource]. It returns when the domain runs, before the guest has booted.
func (v *vm) Start(ctx context.Context) error {
	v.refused.Store(true)
	info, err := v.info(ctx, &v.commands)
	switch {
	case err != nil:
		return err
	case info == nil:
		return futago.Errorf(futago.CodeNotFound, "domain %s is not defined on this host", v.domain).WithAction("run virsh define on both hosts")
	case info["Autostart"] == "enable":
		return futago.Errorf(futago.CodeConflict, "domain %s has autostart, so each host would start it by itself", v.domain).
			WithAction("run on both hosts: virsh autostart --disable %s", v.domain)
	case info["Managed save"] == "yes":
		return v.errSaved()
	}
	v.refused.Store(false)
	defer func() {
		v.state.Lock()
		defer v.state.Unlock()
		v.problem, v.starts = "", v.starts+1
	}()
	if info["State"] == vmRunning {
		return nil
	}
	_, err = v.virsh(ctx, &v.commands, "start", "--domain", v.domain)
	return err
}

func (v *vm) errSaved() error {
	return futago.Errorf(futago.CodeConflict, "domain %s has saved memory, which may be older than its disks", v.domain).
		WithAction("run virsh managedsave-remove %s, and set ON_SHUTDOWN=shutdown for libvirt-guests", v.domain)
}

// Stop implements [Resource]. It presses the power button and waits.
func (v *vm) Stop(ctx context.Context) error { return v.stop(ctx, false) }

// Force implements [Resource].
func (v *vm) Force(ctx context.Context) error { return v.stop(ctx, true) }

func (v *vm) stop(ctx context.Context, force bool) error {
	if _, err := exec.LookPath("virsh"); err != nil || v.refused.Load() {
		return nil //nolint:nilerr // nothing was started
	}
	var asked time.Time
	var failed error
	for {
		// The domain may stop between two commands, so only its state decides.
		switch info, err := v.info(ctx, &v.commands); {
		case err != nil:
			failed = err
		case info == nil || info["State"] == vmOff:
			return nil
		case force || info["State"] == "crashed" || info["State"] == "paused":
			_, failed = v.virsh(ctx, &v.commands, "destroy", "--domain", v.domain)
		case time.Since(asked) > shutdownRepeat:
			asked = time.Now()
			_, failed = v.virsh(ctx, &v.commands, "shutdown", "--domain", v.domain)
		}
		select {
		case <-ctx.Done():
			return errors.Join(futago.Errorf(futago.CodeUnavailable, "domain %s has not shut off", v.domain), failed)
		case <-time.After(vmPoll):
		}
	}
}

// State implements [Resource]. It returns the previous result and starts the next check. An
// unreachable libvirt daemon is no failure, because its domains keep running.
func (v *vm) State() State {
	v.state.Lock()
	defer v.state.Unlock()
	if !v.checking {
		v.checking = true
		go v.check(v.starts)
	}
	return State{Problem: v.problem}
}

func (v *vm) check(starts int) {
	ctx, cancel := context.WithTimeout(context.Background(), killTime)
	defer cancel()
	info, err := v.info(ctx, new(commands))
	v.state.Lock()
	defer v.state.Unlock()
	v.checking = false
	if err != nil || starts != v.starts {
		return
	}
	v.problem = ""
	if info["State"] != vmRunning {
		v.problem = "domain " + v.domain + " is " + cmp.Or(info["State"], "not defined")
	}
}
