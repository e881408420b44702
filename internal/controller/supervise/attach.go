package supervise

import (
	"errors"
	"fmt"
	"os"
	"runtime"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// supervisorVariable holds, in the environment of a process, the id of the one that
// started it and the descriptor of the pipe to it.
const supervisorVariable = "FUTAGO_SUPERVISOR"

// Attach is for the started program to call when it begins, before it opens anything:
// what is open then stays open until the process ends, but for [Options] Files.
// It does nothing in a process that was not started by [Start]. From then on
//
//   - the controller hears of the process's end at its very beginning. Otherwise it
//     hears when the kernel has freed the memory, which takes tens of milliseconds
//     for some hundred megabytes;
//   - the process dies with the controller also when its program's file gives it
//     rights (setcap, set-user-ID). For such a program the kernel forgets that
//     Start has asked for it.
//
// The process must not execute another program in its place after that.
func Attach() error {
	v := os.Getenv(supervisorVariable)
	if v == "" {
		return nil
	}
	var parent, fd int
	if _, err := fmt.Sscanf(v, "%d:%d", &parent, &fd); err != nil {
		return futago.Errorf(futago.CodeInvalid, "%s = %q is not a process id and descriptor", supervisorVariable, v).Wrap(err)
	}
	if err := os.Unsetenv(supervisorVariable); err != nil { // it is not for this process's own children
		return err
	}
	// The runtime's own descriptors must be there before the thread gets its table.
	// It makes them with the first pipe at the latest.
	r, w, err := os.Pipe()
	if err != nil {
		return fmt.Errorf("pipe: %w", err)
	}
	r.Close()
	w.Close()
	done := make(chan error)
	go holdThread(parent, fd, done)
	err = <-done
	return errors.Join(err, unix.Close(fd)) // the thread has its own copy
}

// holdThread keeps a thread for [attachThread] as long as the process lives.
func holdThread(parent, fd int, done chan<- error) {
	runtime.LockOSThread()
	if unix.Gettid() == os.Getpid() {
		// Not the main one, whose table is that of the process in /proc. While it
		// is locked here, the next try gets another.
		next := make(chan error)
		go holdThread(parent, fd, next)
		done <- <-next
		runtime.UnlockOSThread()
		return
	}
	done <- attachThread(parent, fd)
	select {}
}

// attachThread lets the thread that calls it hold the pipe alone: it gets a table of
// descriptors of its own. When the process is killed or exits, this idle thread
// ends at once and closes the pipe, while others still free the memory, which comes before
// the process's own descriptors are closed.
func attachThread(parent, fd int) error {
	if err := unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(unix.SIGKILL), 0, 0, 0); err != nil {
		return fmt.Errorf("parent-death signal: %w", err)
	}
	if errors.Is(unix.Kill(parent, 0), unix.ESRCH) { // it ended before we asked
		return unix.Kill(os.Getpid(), unix.SIGKILL)
	}
	err := unix.Unshare(unix.CLONE_FILES)
	if errors.Is(err, unix.EPERM) {
		return nil // some containers forbid it; then the controller hears later
	}
	if err != nil {
		return fmt.Errorf("table of descriptors: %w", err)
	}
	// Copies of what was passed to the process would keep it open. The others stay:
	// the runtime wakes its poller from any thread, and reports a crash from any.
	for other := 3; other < fd; other++ {
		_ = unix.Close(other) // the process may have closed it already
	}
	_, err = unix.Write(fd, []byte{1}) // from here on the end of the pipe is our end
	return err
}

// listen waits for the end of a process that has attached itself.
func (p *Process) listen(r *os.File) {
	var b [1]byte
	if n, _ := r.Read(b[:]); n == 0 {
		return // it never did
	}
	_, _ = r.Read(b[:]) // returns when the pipe is closed
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.reaped {
		return
	}
	// It is ending, so this changes nothing but that it can be relied upon.
	_ = p.killAll()
	p.watch()
}
