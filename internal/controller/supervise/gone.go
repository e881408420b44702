package supervise

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// Gone is closed when no code of the process can run any more: it can write no
// file and send no message that it had not begun to. That is so when it has
// ended, and earlier for a process that was killed by [Process.Kill] but waits in
// the kernel, for a disk that hangs or until its memory is freed. Such a process
// still holds its files, locks and ports, until [Process.Done] is closed.
//
// Why a process that still exists can be gone. On its way back from a system call
// or an interrupt to the program, a thread handles its signals first, and SIGKILL
// lets it end there. So a thread never runs the program again when
//
//   - it is ending already (the kernel's flag PF_EXITING), or
//   - SIGKILL is pending for it and it sleeps (any state but R, and D for a disk
//     that hangs). So it was in the kernel when the signal was there.
//
// A thread in state R may be in the program until the kernel interrupts it, in a
// moment. The process is gone when none is left. What a thread waits for may
// still happen: a write that hangs can reach the disk later.
func (p *Process) Gone() <-chan struct{} { return p.gone }

// cannotRun reports whether no thread of the process will run its program again,
// and the status that it ends with, 0 when that is not known. It must have
// been killed before the call.
func cannotRun(pid int) (status syscall.WaitStatus, ok bool) {
	dir := fmt.Sprintf("/proc/%d/task", pid)
	entries, err := os.ReadDir(dir)
	if err != nil {
		return 0, false // it ends just now, which its parent hears of
	}
	for _, e := range entries {
		b, err := os.ReadFile(dir + "/" + e.Name() + "/stat")
		if err != nil {
			return 0, false
		}
		t, err := parseThread(string(b))
		// A killed process makes no new threads. So if there were as many after the
		// list was read as are in it, then it left none out, which it can do
		// while threads end.
		if err != nil || !t.cannotRun() || t.threads != len(entries) {
			return 0, false
		}
		status |= t.status // the same for all that have one
	}
	return status, len(entries) > 0
}

// thread is what the kernel tells of a thread in /proc/PID/task/TID/stat.
type thread struct {
	state   string
	flags   uint64
	pending uint64 // signals, for this thread alone
	threads int    // of the process
	status  syscall.WaitStatus
}

// exiting is the kernel's PF_EXITING.
const exiting = 0x4

func (t thread) cannotRun() bool {
	return t.flags&exiting != 0 || t.state != "R" && t.pending&(1<<(unix.SIGKILL-1)) != 0
}

func parseThread(stat string) (t thread, err error) {
	// The second field is a name in parentheses, which may contain any of them.
	fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
	const third = 3 // is the first one after the name, by the manual's count
	if len(fields) <= 52-third {
		return t, fmt.Errorf("%q is not a status of a thread", stat)
	}
	t.state = fields[3-third]
	for _, f := range []struct {
		number int
		set    func(uint64)
	}{
		{9, func(v uint64) { t.flags = v }},
		{20, func(v uint64) { t.threads = int(v) }},
		{31, func(v uint64) { t.pending = v }},
		{52, func(v uint64) { t.status = syscall.WaitStatus(v) }},
	} {
		v, err := strconv.ParseUint(fields[f.number-third], 10, 64)
		if err != nil {
			return t, err
		}
		f.set(v)
	}
	return t, nil
}
