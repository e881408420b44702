// Package runstate keeps a busy host from looking like a hung process: it raises the
// priority of the daemons, and tells a process that waits for the kernel from one that hangs.
package runstate

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Grace is how many hang timeouts a runnable process may miss. A new process needs about
// as long to take over.
const Grace = 5

// Runnable reports whether a thread of the process is running, or waits for a CPU or a page
// of memory. No thread of a stopped, frozen or deadlocked process does.
func Runnable(pid int) bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid)) // the pattern is valid
	var states []byte
	for _, file := range threads {
		stat, err := os.ReadFile(file)
		// The state follows the command name, which can contain parentheses.
		if i := bytes.LastIndexByte(stat, ')') + 2; err == nil && i < len(stat) {
			states = append(states, stat[i])
		}
	}
	return runnable(string(states))
}

// runnable judges the threads' states, as proc_pid_stat(5) lists them. A page fault is D,
// but so is every thread in a frozen version 1 cgroup, where none is S.
func runnable(states string) bool {
	return strings.Contains(states, "R") || strings.Contains(states, "D") && strings.Contains(states, "S")
}
