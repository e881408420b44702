// Package procs follows processes of this host to their end, of which the kernel tells at
// once. It looks at nothing again and again.
package procs

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/host/kmsg"
)

// Host is what is known of the processes here. All that a program follows share one, and so
// the kernel's events come once. The zero value is ready; it is safe for concurrent use.
//
// The end of a process comes from its descriptor and is never missed. The kernel's process
// connector adds how it has ended, and which programs start.
type Host struct {
	mu      sync.Mutex // guards what is below
	users   int
	events  *os.File // nil while there are no users, or where they are not allowed
	problem error
	done    chan struct{} // closed when events are not read any more
	exits   map[int]*exit // by process, until it ends
	awaited map[string]map[*waiter]bool
	victims *kmsg.Victims // nil where the kernel's log cannot be read

	census census
}

type (
	waiter struct{ started func() }
	// exit is how a process has ended, after known is closed.
	exit struct {
		followers int
		known     chan struct{}
		status    unix.WaitStatus
	}
)

// Use has the kernel tell of processes until release is called. An error says why it does not:
// then it stays unknown how processes end, and [Host.Await] hears nothing. release is
// to be called in any case.
func (h *Host) Use() (release func(), err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.users++; h.users == 1 {
		if h.events, h.problem = connect(receiveBuffer); h.problem == nil {
			h.done = make(chan struct{})
			go h.read(h.events, h.done)
		}
		h.victims, _ = kmsg.OpenVictims() // without it, nobody is said to be one
	}
	return sync.OnceFunc(h.release), h.problem
}

func (h *Host) release() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.users--; h.users > 0 {
		return
	}
	if h.events != nil {
		_ = order(h.events, ignore) // older kernels go on to count this listener otherwise
		_ = h.events.Close()
		h.events = nil
	}
	if h.victims != nil {
		_ = h.victims.Close()
		h.victims = nil
	}
}

// read takes in events until f is closed.
func (h *Host) read(f *os.File, done chan struct{}) {
	defer close(done)
	for buf := make([]byte, 256); ; {
		n, err := f.Read(buf)
		switch {
		case errors.Is(err, unix.ENOBUFS): // there were too many; what they said is found by looking
			h.lost()
		case err != nil:
			return
		default:
			if e, ok := parse(buf[:n]); ok {
				h.take(e)
			}
		}
	}
}

func (h *Host) take(e event) {
	h.mu.Lock()
	defer h.mu.Unlock()
	switch e.happened {
	case happenedExit:
		if x := h.exits[e.pid]; x != nil {
			x.status = unix.WaitStatus(e.status)
			close(x.known)
			delete(h.exits, e.pid) // the number may come again
		}
	case happenedExec:
		if len(h.awaited) == 0 {
			return
		}
		for _, name := range names(strconv.Itoa(e.pid)) {
			for w := range h.awaited[name] {
				w.started()
			}
		}
	}
}

// lost has all look who wait for a program.
func (h *Host) lost() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, all := range h.awaited {
		for w := range all {
			w.started()
		}
	}
}

// Await calls started whenever a program of this name may have started, until forget is
// called. started must not wait.
func (h *Host) Await(name string, started func()) (forget func()) {
	w := &waiter{started}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.awaited == nil {
		h.awaited = map[string]map[*waiter]bool{}
	}
	if h.awaited[name] == nil {
		h.awaited[name] = map[*waiter]bool{}
	}
	h.awaited[name][w] = true
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		if delete(h.awaited[name], w); len(h.awaited[name]) == 0 {
			delete(h.awaited, name)
		}
	}
}

// census is who was there at a time.
type census struct {
	mu     sync.Mutex // held while it is taken, so that all who want one share it
	at     time.Time  // it was begun
	byName map[string]int
}

// Find returns the process with the lowest number of those with a name: the process's own,
// or that of its program's file; 0 for none. What it knows is from after the given time.
func (h *Host) Find(name string, after time.Time) (pid int) {
	c := &h.census
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.at.After(after) {
		c.at, c.byName = time.Now(), map[string]int{}
		seen := map[string]bool{}
		for range 2 { // one that hands over to another and ends meanwhile may have hidden both
			entries, _ := os.ReadDir("/proc") // what it has read is there in spite of an error
			for _, e := range entries {
				pid, err := strconv.Atoi(e.Name())
				if err != nil || seen[e.Name()] {
					continue
				}
				seen[e.Name()] = true
				for _, n := range names(e.Name()) {
					if old := c.byName[n]; old == 0 || pid < old {
						c.byName[n] = pid
					}
				}
			}
		}
	}
	return c.byName[name]
}

// program is the name of a program by the path of its file, which may have been replaced
// since it was started.
func program(path string) string {
	return strings.TrimSuffix(filepath.Base(path), " (deleted)")
}

// Process is a process that is followed.
type Process struct {
	PID  int
	Name string // its own
	host *Host
	fd   *os.File
	exit *exit
	done chan struct{}

	once sync.Once
	end  End // valid after once
}

// Follow follows a process, until [Process.Close], and calls ended once at its end.
// [os.ErrProcessDone] tells that it does not run. It needs Linux 5.10.
func (h *Host) Follow(pid int, ended func()) (*Process, error) {
	p := &Process{PID: pid, host: h, done: make(chan struct{})}
	p.exit = h.expect(pid) // before it is known to run, for else its end could come in between
	fd, err := unix.PidfdOpen(pid, unix.PIDFD_NONBLOCK)
	if err == nil && over(fd) {
		err = errors.Join(os.ErrProcessDone, unix.Close(fd))
	}
	if err != nil {
		h.forget(p)
		if errors.Is(err, unix.ESRCH) {
			err = os.ErrProcessDone
		}
		return nil, err
	}
	if all := names(strconv.Itoa(pid)); len(all) > 0 {
		p.Name = all[0]
	}
	p.fd = os.NewFile(uintptr(fd), "process "+strconv.Itoa(pid))
	go p.wait(ended) // until its end or Close
	return p, nil
}

// over reports whether the process of a descriptor has ended.
func over(fd int) bool {
	n, err := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 0)
	return err == nil && n > 0
}

func (p *Process) wait(ended func()) {
	c, err := p.fd.SyscallConn()
	if err == nil {
		err = c.Read(func(fd uintptr) bool { return over(int(fd)) })
	}
	if err == nil { // and not closed
		close(p.done)
		ended()
	}
}

// Ended reports whether the process has ended.
func (p *Process) Ended() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// Close ends the following. It may be called more than once.
func (p *Process) Close() {
	if err := p.fd.Close(); err == nil {
		p.host.forget(p)
	}
}

func (h *Host) expect(pid int) *exit {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.exits == nil {
		h.exits = map[int]*exit{}
	}
	x := h.exits[pid]
	if x == nil {
		x = &exit{known: make(chan struct{})}
		h.exits[pid] = x
	}
	x.followers++
	return x
}

func (h *Host) forget(p *Process) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if p.exit.followers--; p.exit.followers == 0 && h.exits[p.PID] == p.exit {
		delete(h.exits, p.PID)
	}
}

// End is how a process has ended.
type End struct {
	Known  bool
	Status unix.WaitStatus
	// OutOfMemory: the kernel has killed it for want of memory.
	OutOfMemory bool
}

// statusTime is long: the status follows the end at once, unless it was lost.
const statusTime = 20 * time.Millisecond

// End returns how the process has ended, after it has.
func (p *Process) End() End {
	p.once.Do(func() {
		p.host.mu.Lock()
		hears := p.host.events != nil
		p.host.mu.Unlock()
		if !hears {
			return
		}
		timer := time.NewTimer(statusTime)
		defer timer.Stop()
		select {
		case <-timer.C:
			return
		case <-p.exit.known:
		}
		p.end = End{Known: true, Status: p.exit.status}
		if p.end.Status.Signaled() && p.end.Status.Signal() == unix.SIGKILL {
			p.host.mu.Lock()
			defer p.host.mu.Unlock()
			p.end.OutOfMemory = p.host.victims != nil && p.host.victims.Has(p.PID)
		}
	})
	return p.end
}

// String says it after "has ended".
func (e End) String() string {
	switch {
	case !e.Known:
		return "cause unknown"
	case e.OutOfMemory:
		return "the kernel killed it: out of memory"
	case e.Status.Signaled():
		return "killed by " + unix.SignalName(e.Status.Signal())
	}
	return "exit status " + strconv.Itoa(e.Status.ExitStatus())
}
