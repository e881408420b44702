package memlimit

import (
	"io/fs"
	"math"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"strings"
	"sync"
)

// Capacity returns the memory that this process may use: the smallest of the host's memory,
// the limits of its cgroup, its resource limits and GOMEMLIMIT.
func Capacity() int64 { return usable() }

var usable = sync.OnceValue(func() int64 {
	if os.Getenv("GOMEMLIMIT") != "" {
		return min(capacity(), debug.SetMemoryLimit(-1))
	}
	return capacity()
})

// reservedSpace is the address space that a manager needs besides its heap.
const reservedSpace = 2304 << 20

// readResourceLimits returns what ulimit -d and ulimit -v leave for the heap.
func readResourceLimits(root fs.FS) int64 {
	least := int64(math.MaxInt64)
	text, _ := fs.ReadFile(root, "proc/self/limits")
	for name, reserved := range map[string]int64{"Max data size": 0, "Max address space": reservedSpace} {
		_, rest, _ := strings.Cut(string(text), name)
		soft, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
		if n, err := strconv.ParseInt(soft, 10, 64); err == nil {
			least = min(least, max(n-reserved, n/8))
		}
	}
	return least
}

// HasRoom reports whether the live heap can grow by some bytes without continuous collection.
func HasRoom(bytes int64) bool {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	return int64(live[0].Value.Uint64())+bytes <= Capacity()/8*5
}
