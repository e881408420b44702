package realserver

import (
	"context"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// searchInterval is how often a process that does not run is searched for.
const searchInterval = 2 * time.Second

// watchExits calls exited whenever the followed process of a name exits, until ctx is done.
func watchExits(ctx context.Context, name string, exited func()) {
	for ctx.Err() == nil {
		if pid := findProcess(name); pid != 0 && awaitExit(ctx, pid) {
			exited()
		}
		select {
		case <-time.After(searchInterval):
		case <-ctx.Done():
		}
	}
}

// findProcess returns the oldest live process of a name, which is the parent of any workers, or 0.
func findProcess(name string) (pid int) {
	const commLength = 15
	comm := " (" + name[:min(len(name), commLength)] + ") "
	entries, _ := os.ReadDir("/proc")
	var oldest uint64
	for _, e := range entries {
		n, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		stat, _ := os.ReadFile("/proc/" + e.Name() + "/stat") // it may have exited
		rest, found := strings.CutPrefix(string(stat), e.Name()+comm)
		const state, startTime = 0, 19
		if fields := strings.Fields(rest); found && len(fields) > startTime && fields[state] != "Z" {
			if start, _ := strconv.ParseUint(fields[startTime], 10, 64); pid == 0 || start < oldest || start == oldest && n < pid {
				pid, oldest = n, start
			}
		}
	}
	return pid
}

// awaitExit returns true when a process has exited. It needs Linux 5.3.
func awaitExit(ctx context.Context, pid int) bool {
	fd, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return err == unix.ESRCH //nolint:errorlint // it is a bare errno
	}
	_ = unix.SetNonblock(fd, true) // otherwise Read fails below
	f := os.NewFile(uintptr(fd), "pidfd")
	defer f.Close()
	defer context.AfterFunc(ctx, func() { _ = f.Close() })()
	conn, err := f.SyscallConn()
	return err == nil && conn.Read(func(fd uintptr) bool {
		n, err := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 0)
		return err == nil && n > 0
	}) == nil
}
