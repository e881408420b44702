package memlimit

import (
	"math"
	"runtime"
	"runtime/debug"
	"testing"
	"testing/fstest"
	"time"
)

func TestLimit(t *testing.T) {
	for _, c := range []struct{ live, capacity, want int64 }{{40, 1000, 120}, {400, 1000, 610}, {500, 1000, 625}, {800, 1000, 910}, {40, 100, 60}} {
		if got := limit(120, c.live, 10, c.capacity); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestReadCapacity(t *testing.T) {
	root := fstest.MapFS{}
	for _, c := range []struct {
		file, content string
		want          int64
	}{
		{"proc/self/cgroup", "4:memory:/old\n0::/a/b\n", math.MaxInt64},
		{"proc/meminfo", "MemTotal:   8 kB\nMemFree: 1 kB\n", 8192},
		{"sys/fs/cgroup/a/b/memory.max", "max\n", 8192},
		{"sys/fs/cgroup/a/memory.max", "4096\n", 4096},
		{"sys/fs/cgroup/memory/old/memory.limit_in_bytes", "2048\n", 2048},
	} {
		root[c.file] = &fstest.MapFile{Data: []byte(c.content)}
		if got := readCapacity(root); got != c.want {
			t.Errorf("with %s: %d, want %d", c.file, got, c.want)
		}
	}
}

func TestSet_FollowsLiveHeap(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "")
	await := func(ok func(limit int64) bool) {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); !ok(debug.SetMemoryLimit(-1)); runtime.GC() {
			if time.Now().After(deadline) {
				t.Fatalf("the limit stays at %d", debug.SetMemoryLimit(-1))
			}
		}
	}
	Set(Controller)
	live := make([]byte, 2*Controller)
	await(func(limit int64) bool { return limit > 2*Controller })
	runtime.KeepAlive(live)
	await(func(limit int64) bool { return limit == Controller })
}

func TestReadResourceLimits(t *testing.T) {
	for _, c := range []struct {
		data, space string
		want        int64
	}{{"unlimited", "unlimited", math.MaxInt64}, {"1073741824", "unlimited", 1 << 30}, {"unlimited", "3221225472", 768 << 20}} {
		text := "Max data size             " + c.data + "   unlimited   bytes\nMax address space         " + c.space + "   unlimited   bytes\n"
		if got := readResourceLimits(fstest.MapFS{"proc/self/limits": {Data: []byte(text)}}); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
