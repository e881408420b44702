package loader

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

const (
	// spareThreads cover all system calls that can block at once. The Go runtime aborts if it
	// needs another thread and the kernel has none.
	spareThreads = 12
	memoryLimit  = 9 << 20
)

// Protect keeps this process working when the machine runs out of memory or processes. The
// process can continue after an error, without that guarantee.
func Protect() error {
	runtime.GOMAXPROCS(1)
	debug.SetMemoryLimit(memoryLimit)
	debug.SetGCPercent(50)
	var started, done sync.WaitGroup
	started.Add(spareThreads)
	for range spareThreads {
		done.Go(func() {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread() // the runtime keeps idle threads
			started.Done()
			started.Wait()
		})
	}
	done.Wait()
	errs := []error{os.WriteFile("/proc/self/oom_score_adj", []byte("-1000"), 0)}
	if err := lockMemory(); err != nil {
		errs = append(errs, fmt.Errorf("lock memory: %w", err))
	}
	return errors.Join(errs...)
}

// lockMemory reads in the whole program, and locks other pages when they are first used. The
// runtime maps some 70 MB that it never touches.
func lockMemory() error {
	if err := unix.Mlockall(unix.MCL_CURRENT | unix.MCL_FUTURE | unix.MCL_ONFAULT); err != nil {
		return err
	}
	for line := range strings.Lines(readText("/proc/self/maps")) {
		var start, end uintptr
		if _, err := fmt.Sscanf(line, "%x-%x", &start, &end); err == nil && strings.Contains(line, " /") {
			if _, _, errno := unix.Syscall(unix.SYS_MLOCK, start, end-start, 0); errno != 0 {
				return errno
			}
		}
	}
	return nil
}
