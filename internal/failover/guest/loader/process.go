package loader

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/guest/wire"
)

const builtInPages = 8

func (p *probe) loadProcess(def *guest.Process) error {
	t, err := p.l.tracing()
	if err != nil {
		return err
	}
	p.services.watch(def.Names)
	if t.kprobes {
		if task, err := taskOffsets(); err == nil {
			return p.probeExits(def.Names, task)
		}
	}
	if len(def.Names) == 0 {
		return errors.New("without kprobes and BTF, the guest's kernel reports no exit status; name the processes")
	}
	return p.traceExits(def.Names)
}

// anyOf joins a filter expression for each value.
func anyOf[T any](format string, values []T) string {
	terms := make([]string, len(values))
	for i, v := range values {
		terms[i] = fmt.Sprintf(format, v)
	}
	return "(" + strings.Join(terms, " || ") + ")"
}

// probeExits uses taskstats_exit(task, group_dead), which runs before the process frees its
// memory. The kernel discards threads, other programs, and workers of a parent with their name.
func (p *probe) probeExits(names []string, task map[string]uint32) error {
	nameOf := func(of string) string {
		return fmt.Sprintf("+%d(+%d(%s)):string", task["comm"], task["group_leader"], of)
	}
	event := wire.ExitEvent + p.status.Revision
	err := p.defineKprobe(event, &guest.Kprobe{Symbol: "taskstats_exit", Args: []string{ // in the order of wire.ParseConsole
		"last=$arg2:s32", fmt.Sprintf("tgid=+%d($arg1):s32", task["tgid"]), fmt.Sprintf("status=+%d($arg1):s32", task["exit_code"]),
		"name=" + nameOf("$arg1"), "parent=" + nameOf(fmt.Sprintf("+%d($arg1)", task["real_parent"])),
	}})
	if err != nil {
		return err
	}
	filter := "last != 0 && " + anyOf(`(name == "%[1]s" && parent != "%[1]s")`, names)
	if len(names) == 0 {
		var statuses []unix.Signal
		for _, s := range []unix.Signal{unix.SIGILL, unix.SIGABRT, unix.SIGBUS, unix.SIGFPE, unix.SIGKILL, unix.SIGSEGV} {
			statuses = append(statuses, s, s|0x80) // with a core dump
		}
		filter = "last != 0 && " + anyOf("status == %d", statuses)
	}
	e, err := p.l.event(system + ":" + event)
	if err != nil {
		return err
	}
	name, status := e.field("name"), e.field("status")
	err = p.follow(e, sampling{filter, 1, builtInPages}, func(s sample) { p.exited(name.text(s.raw), s.pid, int(status.number(s.raw))) })
	if err != nil || !p.l.tracefs.prints {
		return err
	}
	dir := filepath.Join(instance, "events", system, event)
	p.onUnload(func() error { return control(dir+"/enable", "0") })
	if err := control(dir+"/filter", filter); err != nil {
		return err
	}
	return control(dir+"/enable", "1")
}

// traceExits works on any kernel with tracepoints, but has no status and includes workers.
func (p *probe) traceExits(names []string) error {
	e, err := p.l.event("sched:sched_process_exit")
	if err != nil {
		return err
	}
	name := e.field("comm")
	return p.follow(e, sampling{anyOf(`comm == "%s"`, names), 1, builtInPages}, func(s sample) {
		if s.tid == s.pid {
			p.exited(name.text(s.raw), s.pid, -1)
		}
	})
}

func (p *probe) exited(name string, pid, status int) {
	if p.services.outlives(name, pid) {
		return
	}
	p.send(guest.Exit(p.status.Name, name, pid, status))
	select {
	case p.l.recheck <- struct{}{}:
	default:
	}
}
