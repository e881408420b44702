package agentcmd

import (
	"fmt"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// releaseStartupPages unmaps the program's code and constants, which return from the page cache
// as they are used. Package initialisation touches those of every network check,
// which only a relay needs. The kernel reclaims unmapped pages first.
func releaseStartupPages() {
	smaps, _ := os.ReadFile("/proc/self/smaps") // without /proc, nothing is released
	for _, m := range cleanMappings(string(smaps)) {
		_, _, _ = unix.Syscall(unix.SYS_MADVISE, m.start, m.end-m.start, unix.MADV_DONTNEED) // only advice
	}
}

type mapping struct{ start, end uintptr }

// cleanMappings returns the read-only mappings of files. It leaves out those with private
// copies of pages, such as relocated constants, because the copies would be lost.
func cleanMappings(smaps string) (list []mapping) {
	var current mapping
	readOnly := false
	for line := range strings.Lines(smaps) {
		switch f := strings.Fields(line); {
		case len(f) < 2:
		case !strings.HasSuffix(f[0], ":"):
			_, err := fmt.Sscanf(f[0], "%x-%x", &current.start, &current.end)
			readOnly = err == nil && len(f) > 5 && f[5][0] == '/' && strings.HasPrefix(f[1], "r-")
		case readOnly && (f[0] == "Anonymous:" || f[0] == "Swap:"):
			readOnly = f[1] == "0"
			if readOnly && f[0] == "Swap:" {
				list = append(list, current)
			}
		}
	}
	return list
}
