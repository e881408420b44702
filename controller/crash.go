package controller

import (
	"golang.org/x/sys/unix"

	"github.com/futago/futago/controller/supervise"
)

// runtimeAbort is the exit status of a Go program after a panic or a failed allocation.
const runtimeAbort = 2

// crashOf says how a process crashed. It is empty for an exit that the process chose, and
// for a kill by an operator, a drill or this controller.
func crashOf(e supervise.Exit) string {
	switch {
	case e.OutOfMemory:
		return "out of memory"
	case e.Status == runtimeAbort:
		return "panic or out of memory"
	case e.Signal == unix.SIGSEGV, e.Signal == unix.SIGBUS, e.Signal == unix.SIGABRT, e.Signal == unix.SIGILL:
		return e.Signal.String()
	}
	return ""
}

// takeCrash returns how the last process crashed after it had led, and forgets it.
func (m *child) takeCrash() (crash string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	crash, m.crash = m.crash, ""
	return crash
}
