package controller

import (
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/controller/supervise"
)

// runtimeAbort is the exit status of a Go program after a panic or a failed allocation.
const runtimeAbort = 2

// crashOf says how a process crashed. It is empty if the process chose to exit or was only killed.
//
// reported says that the Go runtime had begun a crash report. A process sends no heartbeat while
// it prints its stack traces, so it may be killed as hung before it can exit with runtimeAbort.
func crashOf(e supervise.Exit, reported bool) string {
	switch {
	case e.OutOfMemory:
		return "out of memory"
	case e.Status == runtimeAbort, reported:
		return "panic or out of memory"
	case e.Signal == unix.SIGSEGV, e.Signal == unix.SIGBUS, e.Signal == unix.SIGABRT, e.Signal == unix.SIGILL:
		return e.Signal.String()
	}
	return ""
}

// takeCrash returns how the last process crashed after it had led, and forgets it.
// report is the time of the manager's crash report, or zero if there is none.
func (m *child) takeCrash(report time.Time) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	// A manager that cannot open its process log leaves its predecessor's report in place.
	reported := !report.IsZero() && !report.Equal(m.crashReport)
	m.crashReport = report
	exit := m.leaderExit
	m.leaderExit = nil
	if exit == nil {
		return ""
	}
	return crashOf(*exit, reported)
}
