package loader

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/guest"
)

const (
	tracing = "/sys/kernel/tracing"
	// system is the group of all kprobe events that this program defines.
	system = "futago"
	// instance enables the events that the kernel prints on its console.
	instance = tracing + "/instances/futago"
)

// tracefs is the kernel's tracing file system.
type tracefs struct {
	kprobes bool
	prints  bool // the kernel copies enabled events to the virtio console
}

// tracing mounts the file system if necessary, and removes a killed predecessor's events.
func (l *Loader) tracing() (*tracefs, error) {
	if l.tracefs != nil {
		return l.tracefs, nil
	}
	if _, err := os.Stat(tracing + "/events"); err != nil {
		if err := unix.Mount("tracefs", tracing, "tracefs", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, ""); err != nil {
			return nil, fmt.Errorf("mount tracefs: %w", err)
		}
	}
	_, err := os.Stat(tracing + "/kprobe_events")
	t := &tracefs{kprobes: err == nil}
	_ = unix.Rmdir(instance) // usually there is none
	leftovers, _ := os.ReadDir(filepath.Join(tracing, "events", system))
	for _, e := range leftovers {
		if e.IsDir() {
			_ = define("-:" + system + "/" + e.Name()) // if it is in use, defining it again reports that
		}
	}
	// The events are printed at level 4, which the console's level must exceed.
	boot, levels := strings.Fields(readText("/proc/cmdline")), strings.Fields(readText("/proc/sys/kernel/printk")+" 0")
	if t.kprobes && slices.Contains(boot, "tp_printk") && slices.Contains(boot, "console=hvc0") && !slices.Contains([]string{"0", "1", "2", "3", "4"}, levels[0]) {
		t.prints = errors.Join(os.Mkdir(instance, 0o700), control(instance+"/buffer_size_kb", "4")) == nil
	}
	l.tracefs = t
	return t, nil
}

func (t *tracefs) printsExits() bool { return t != nil && t.prints }

func (t *tracefs) close() error {
	if t.printsExits() {
		return unix.Rmdir(instance)
	}
	return nil
}

// control writes a command. It never truncates, which would delete other programs' kprobes.
func control(path, command string) error {
	fd, err := unix.Open(path, unix.O_WRONLY|unix.O_APPEND|unix.O_CLOEXEC, 0)
	if err != nil {
		return err
	}
	_, err = unix.Write(fd, []byte(command))
	return errors.Join(err, unix.Close(fd))
}

func define(command string) error { return control(tracing+"/kprobe_events", command+"\n") }

// defineKprobe creates the event system/name until the probe is unloaded.
func (p *probe) defineKprobe(name string, k *guest.Kprobe) error {
	kind := "p"
	if k.Return {
		kind = "r"
	}
	before := readText(tracing + "/error_log")
	err := define(fmt.Sprintf("%s:%s/%s %s %s", kind, system, name, k.Symbol, strings.Join(k.Args, " ")))
	switch log := readText(tracing + "/error_log"); {
	case err == nil:
		p.onUnload(func() error { return define("-:" + system + "/" + name) })
		return nil
	case errors.Is(err, unix.ENOENT):
		return fmt.Errorf("the guest's kernel has no symbol %s", k.Symbol)
	case log != before && strings.Contains(log, "error: "):
		reason, _, _ := strings.Cut(log[strings.LastIndex(log, "error: ")+len("error: "):], "\n")
		return fmt.Errorf("the guest's kernel rejects the kprobe on %s: %s", k.Symbol, reason)
	}
	return fmt.Errorf("the guest's kernel rejects the kprobe on %s: %w", k.Symbol, err)
}

func (p *probe) loadKprobe(k *guest.Kprobe) error {
	t, err := p.l.tracing()
	if err != nil {
		return err
	}
	if !t.kprobes {
		return errors.New("the guest's kernel has no kprobe events (CONFIG_KPROBE_EVENTS)")
	}
	name := "futago_" + p.status.Revision
	if err := p.defineKprobe(name, k); err != nil {
		return err
	}
	return p.followAllFields(system+":"+name, k.Symbol, k.Filter)
}

func (p *probe) loadTracepoint(t *guest.Tracepoint) error {
	return p.followAllFields(t.Event, t.Event, t.Filter)
}

func (p *probe) followAllFields(name, title, filter string) error {
	e, err := p.l.event(name)
	if err != nil {
		return err
	}
	self := os.Getpid()
	return p.follow(e, sampling{filter: filter, period: 1, pages: 32}, func(s sample) {
		if s.pid != self { // sending a record must not cause the next one
			p.report(p.severity, e.describe(title, s))
		}
	})
}
