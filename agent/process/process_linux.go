package process

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"
)

// boot is the kernel's name for this start of the host.
var boot = sync.OnceValue(func() string {
	b, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return "unknown" // a container that hides it; then the times alone have to do
	}
	return strings.ReplaceAll(strings.TrimSpace(string(b)), "-", "")
})

// Find returns the identity of a running process; one that only waits for its parent to
// take note of its end does not run. [os.ErrProcessDone] tells that there is none.
func Find(pid int) (ID, error) {
	s, err := readStat(pid)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, unix.ESRCH): // the latter when it ends meanwhile
		return ID{}, fmt.Errorf("process %d: %w", pid, os.ErrProcessDone)
	case err != nil:
		return ID{}, err
	case s.state == 'Z' || s.state == 'X':
		return ID{}, fmt.Errorf("process %d: %w", pid, os.ErrProcessDone)
	}
	return ID{pid, s.started + "-" + boot()}, nil
}

// SameBoot reports whether the host has not been started again since the process was.
func (id ID) SameBoot() bool { return strings.HasSuffix(id.Started, "-"+boot()) }

type stat struct {
	state   byte
	parent  int
	started string // in ticks since the start of the host
}

// readStat reads /proc/PID/stat (proc_pid_stat(5)).
func readStat(pid int) (s stat, err error) {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return s, err
	}
	// The name before it may hold anything, brackets and spaces too.
	f := bytes.Fields(b[bytes.LastIndexByte(b, ')')+1:])
	if len(f) < 20 {
		return s, fmt.Errorf("process %d has no status", pid)
	}
	s.state, s.started = f[0][0], string(f[19])
	s.parent, err = strconv.Atoi(string(f[1]))
	return s, err
}

// Lead makes this process the head of a family: whoever it starts from now on stays
// below it, also when the parent in between has ended.
func Lead() error {
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("adopt orphans: %w", err)
	}
	leading.Store(true)
	return nil
}

// members returns all processes below this one.
func members() (all []int) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil
	}
	below := map[int][]int{}
	for _, e := range entries {
		pid, err := strconv.Atoi(e.Name())
		if err != nil {
			continue
		}
		if s, err := readStat(pid); err == nil && s.state != 'Z' && s.state != 'X' {
			below[s.parent] = append(below[s.parent], pid)
		}
	}
	all = below[os.Getpid()]
	for i := 0; i < len(all); i++ {
		all = append(all, below[all[i]]...)
	}
	return all
}

func kill(pid int) { _ = unix.Kill(pid, unix.SIGKILL) } // it may have ended

// Detached lets a process outlive this one and what ends this one: it gets a session of
// its own.
func Detached() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }

// Group makes a process the leader of a group, see [AskGroup].
func Group() *syscall.SysProcAttr { return Detached() }

// AskGroup asks the group that a process leads to end. After [Lead], it also asks every
// descendant of this process that is in another group.
func AskGroup(pid int) {
	var family []int
	if leading.Load() {
		family = members() // listed first, to spare what signal handlers start for cleanup
	}
	_ = unix.Kill(-pid, unix.SIGTERM) // it may have exited
	for _, member := range family {
		if group, err := unix.Getpgid(member); err == nil && group != pid {
			_ = unix.Kill(member, unix.SIGTERM)
		}
	}
}

// leading is set by [Lead].
var leading atomic.Bool

// KillGroup kills the group that a process leads, unless the leader has ended.
func KillGroup(leader ID) {
	if leader.Alive() {
		_ = unix.Kill(-leader.PID, unix.SIGKILL)
	}
}

// Ask tells a process that uses [Asked] to end its work.
func Ask(id ID) error {
	if !id.Alive() {
		return os.ErrProcessDone
	}
	return unix.Kill(id.PID, unix.SIGTERM)
}

// Asked returns a channel that gets an element when somebody wants this process to end
// its work. From then on no signal but SIGKILL ends it.
func Asked() (<-chan struct{}, error) {
	signals := make(chan os.Signal, 1)
	// The last one comes from a log that nobody reads any more.
	signal.Notify(signals, unix.SIGTERM, unix.SIGINT, unix.SIGHUP, unix.SIGPIPE)
	asked := make(chan struct{}, 1)
	go func() {
		for s := range signals {
			if s == unix.SIGTERM || s == unix.SIGINT {
				select {
				case asked <- struct{}{}:
				default:
				}
			}
		}
	}()
	return asked, nil
}

// Children starts processes and takes note of their ends, and of those of the orphans
// that this process has adopted, see [Lead]. Nobody else may wait for children. The zero
// value is ready; it is safe for concurrent use.
type Children struct {
	mu      sync.Mutex // guards waiting and reaping
	waiting map[int]chan<- Exit
	reaping bool
}

// Start starts a process. The channel gets one element, its end.
func (c *Children) Start(cmd *exec.Cmd) (pid int, end <-chan Exit, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := cmd.Start(); err != nil {
		return 0, nil, err
	}
	pid = cmd.Process.Pid
	_ = cmd.Process.Release() // always nil: it is waited for here
	exit := make(chan Exit, 1)
	if c.waiting == nil {
		c.waiting = map[int]chan<- Exit{}
	}
	c.waiting[pid] = exit
	if !c.reaping {
		c.reaping = true
		go c.reap()
	}
	return pid, exit, nil
}

// reap returns when there are no more children.
func (c *Children) reap() {
	for {
		var s syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &s, 0, nil)
		if errors.Is(err, syscall.EINTR) {
			continue
		}
		c.mu.Lock()
		if err != nil && len(c.waiting) == 0 {
			c.reaping = false
			c.mu.Unlock()
			return
		}
		if exit, ok := c.waiting[pid]; ok {
			exit <- exitOf(s)
			delete(c.waiting, pid)
		}
		c.mu.Unlock()
	}
}

func exitOf(s syscall.WaitStatus) Exit {
	if s.Signaled() {
		name := unix.SignalName(s.Signal())
		if name == "" {
			name = strconv.Itoa(int(s.Signal()))
		}
		return Exit{Code: -1, Signal: name}
	}
	return Exit{Code: s.ExitStatus()}
}
