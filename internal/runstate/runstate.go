// Package runstate tells a process that is short of CPU time from one that hangs.
package runstate

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
)

// Grace is how many hang timeouts a runnable process may miss. A new process needs about
// as long to take over.
const Grace = 5

// Runnable reports whether a thread of the process is running or waiting for a CPU. No
// thread of a stopped, frozen or deadlocked process is.
func Runnable(pid int) bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid)) // the pattern is valid
	for _, file := range threads {
		stat, err := os.ReadFile(file)
		// The state follows the command name, which can contain parentheses.
		if err == nil && bytes.HasPrefix(stat[bytes.LastIndexByte(stat, ')')+1:], []byte(" R")) {
			return true
		}
	}
	return false
}
