package memlimit

import (
	"io/fs"
	"math"
	"os"
	"path"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"strings"
	"sync"
)

var (
	mu       sync.Mutex // guards base and orders calls of SetMemoryLimit
	base     int64
	watching sync.Once
	capacity = sync.OnceValue(func() int64 { return min(readCapacity(os.DirFS("/")), readResourceLimits(os.DirFS("/"))) })
)

// setBase sets the limit for a small heap, and adapts it after each collection.
func setBase(bytes int64) {
	mu.Lock()
	base = bytes
	mu.Unlock()
	adapt()
	watching.Do(watchCollections)
}

func watchCollections() {
	// Smaller objects share an allocation and may never be cleaned up.
	runtime.AddCleanup(new([32]byte), func(struct{}) { watchCollections(); adapt() }, struct{}{})
}

func adapt() {
	mu.Lock()
	defer mu.Unlock()
	s := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
		{Name: "/memory/classes/heap/free:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"},
	}
	metrics.Read(s)
	bytes := func(i int) int64 { return int64(s[i].Value.Uint64()) }
	debug.SetMemoryLimit(limit(base, bytes(0), bytes(1)-bytes(2)-bytes(3)-bytes(4), capacity()))
}

// limit leaves space for garbage of half the live heap, within 5/8 of the capacity: the rest is
// for the program's file, SQLite's caches and for free pages that are too scattered to use. It always leaves an eighth,
// because collecting continuously frees nothing and delays heartbeats. overhead is stacks,
// fragmentation and runtime data.
func limit(base, live, overhead, capacity int64) int64 {
	used := live + overhead
	return max(min(max(base, used+live/2), capacity/8*5), used+live/8)
}

// readCapacity returns the smallest of the host's memory and the limits of this process's
// cgroup and its ancestors. Missing files set no limit.
func readCapacity(root fs.FS) int64 {
	least := int64(math.MaxInt64)
	read := func(name ...string) string {
		b, _ := fs.ReadFile(root, path.Join(name...))
		return string(b)
	}
	note := func(number string, unit int64) {
		if n, err := strconv.ParseInt(strings.TrimSpace(number), 10, 64); err == nil {
			least = min(least, n*unit)
		}
	}
	_, total, _ := strings.Cut(read("proc/meminfo"), "MemTotal:")
	total, _, _ = strings.Cut(total, "kB")
	note(total, 1024)
	for line := range strings.Lines(read("proc/self/cgroup")) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controller, group, _ := strings.Cut(rest, ":")
		for _, file := range map[string][]string{"": {"memory.max", "memory.high"}, "memory": {"memory.limit_in_bytes"}}[controller] {
			dir := path.Join("sys/fs/cgroup", controller)
			for part := range strings.SplitSeq(group, "/") {
				dir = path.Join(dir, part)
				note(read(dir, file), 1)
			}
		}
	}
	return least
}
