package supervise

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// Process is a process that [Start] has started. Its methods are safe for
// concurrent use.
type Process struct {
	pid    int
	cgroup Cgroup
	memory memoryKills
	output *output // nil when it is inherited

	gone chan struct{}
	done chan struct{}

	mu sync.Mutex // guards what is below
	// reaped: the process ids may belong to others by now.
	reaped  bool
	killed  bool
	watched bool
	exit    Exit
}

// Start starts a process that cannot outlive this one, and watches it. It returns
// when the program is being executed.
func Start(o Options) (*Process, error) {
	cmd, err := o.command()
	if err != nil {
		return nil, err
	}
	p := &Process{gone: make(chan struct{}), done: make(chan struct{})}
	started := make(chan error)
	go p.run(o, cmd, started)
	if err := <-started; err != nil {
		return nil, err
	}
	return p, nil
}

// run starts the process, waits for its end and cleans up after it.
//
// All of that is on one thread, which is never unlocked: to the kernel the thread
// that forks is the parent, and the process dies when this thread does. The
// runtime ends the thread with this goroutine, so that no_new_privs ends there too;
// only the main thread stays, unused.
func (p *Process) run(o Options, cmd *exec.Cmd, started chan<- error) {
	runtime.LockOSThread()
	r, err := p.start(o, cmd)
	if err != nil {
		started <- err
		return
	}
	started <- nil
	defer r.Close()
	go p.listen(r)
	defer close(p.done)
	p.wait(cmd)
	if p.output != nil {
		last := p.output.end()
		p.mu.Lock()
		p.exit.LastLine = last
		p.mu.Unlock()
	}
}

// start returns the pipe that [Attach] holds the other end of.
func (p *Process) start(o Options, cmd *exec.Cmd) (r *os.File, err error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("pipe: %w", err)
	}
	defer w.Close()
	defer func() {
		if err != nil {
			r.Close()
			p.closeOutput()
		}
	}()
	cmd.Env = append(cmd.Env, fmt.Sprintf("%s=%d:%d", supervisorVariable, os.Getpid(), 3+len(o.Files)))
	cmd.ExtraFiles = append(slices.Clone(o.Files), w)
	if o.Output != nil {
		w, err := p.openOutput(o.Output)
		if err != nil {
			return nil, err
		}
		defer w.Close()
		cmd.Stdout, cmd.Stderr = w, w
	}
	if o.Cgroup != "" {
		if p.cgroup, err = openCgroup(o.Cgroup); err != nil {
			return nil, err
		}
		defer p.cgroup.Dir.Close()
		cmd.SysProcAttr.UseCgroupFD = true
		cmd.SysProcAttr.CgroupFD = int(p.cgroup.Dir.Fd())
	}
	if o.NoNewPrivileges {
		if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
			return nil, fmt.Errorf("no_new_privs: %w", err)
		}
	}
	// A child that changes its user while it still shares our memory takes core
	// dumps away from us. Neither call can fail.
	dumpable, _ := unix.PrctlRetInt(unix.PR_GET_DUMPABLE, 0, 0, 0, 0)
	err = cmd.Start()
	late := false
	if errors.Is(err, unix.ENOSYS) && cmd.SysProcAttr.UseCgroupFD {
		// systemd hides the call that starts a process in a control group where it restricts
		// namespaces, for it cannot look into its arguments.
		late = true
		cmd.SysProcAttr.UseCgroupFD = false
		*cmd = exec.Cmd{
			Path: cmd.Path, Args: cmd.Args, Env: cmd.Env, Stdout: cmd.Stdout, Stderr: cmd.Stderr, ExtraFiles: cmd.ExtraFiles, SysProcAttr: cmd.SysProcAttr,
		}
		err = cmd.Start()
	}
	_ = unix.Prctl(unix.PR_SET_DUMPABLE, uintptr(dumpable&1), 0, 0, 0)
	if err != nil {
		return nil, o.startError(err)
	}
	p.pid = cmd.Process.Pid
	if late {
		if err := p.cgroup.take(p.pid); err != nil {
			_ = p.Kill()
			p.wait(cmd)
			return nil, err
		}
	}
	p.memory = watchMemory(p.pid)
	if o.OOMScoreAdjust == 0 {
		return r, nil
	}
	if err := os.WriteFile(fmt.Sprintf("/proc/%d/oom_score_adj", p.pid), fmt.Append(nil, o.OOMScoreAdjust), 0); err != nil {
		_ = p.Kill()
		p.wait(cmd)
		return nil, futago.Errorf(futago.CodeForbidden, "OOM score of %s", o.Path).Wrap(err).
			WithAction("give the controller CAP_SYS_RESOURCE, or leave the score as it is")
	}
	return r, nil
}

// wait waits for the end of the process, kills what it leaves behind, and reaps it.
func (p *Process) wait(cmd *exec.Cmd) {
	for {
		// Not reaped yet, its ids stay its own.
		err := unix.Waitid(unix.P_PID, p.pid, nil, unix.WEXITED|unix.WNOWAIT, nil)
		if !errors.Is(err, unix.EINTR) {
			break
		}
	}
	at := controllerlink.Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	_ = p.killAll() // an ended process is no error
	p.reaped = true
	if err := cmd.Wait(); cmd.ProcessState == nil {
		p.end(at, Exit{Status: -1, LastLine: err.Error()})
		return
	}
	status, _ := cmd.ProcessState.Sys().(syscall.WaitStatus)
	p.end(at, p.exitOf(status))
}

// end records how the process ended, and that it has. With mu held.
func (p *Process) end(at controllerlink.Instant, e Exit) {
	if p.exit.At != 0 { // gone already, now more is known
		e.At = p.exit.At
		p.exit = e
		return
	}
	e.At = at
	p.exit = e
	close(p.gone)
}

// exitOf explains a status. With mu held.
func (p *Process) exitOf(s syscall.WaitStatus) Exit {
	e := Exit{Status: s.ExitStatus(), Core: s.CoreDump()}
	if s.Signaled() {
		e.Signal = s.Signal()
	}
	e.OutOfMemory = e.Signal == unix.SIGKILL && !p.killed && p.memory.more()
	return e
}

// PID is the process id, and that of the process group.
func (p *Process) PID() int { return p.pid }

// Done is closed when the process has ended, what was left in its group has been
// killed, and its output is complete. Its successor may start.
func (p *Process) Done() <-chan struct{} { return p.done }

// Exit says how the process ended. It is complete after [Process.Done]; after
// [Process.Gone] it is what is known by then; before that it is empty.
func (p *Process) Exit() Exit {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.exit
}

// Kill kills the process and everything in its group, and does not wait. It is no
// error when they have ended.
func (p *Process) Kill() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.reaped {
		return nil
	}
	if err := p.killAll(); err != nil {
		return futago.Errorf(futago.CodeForbidden, "kill process %d", p.pid).Wrap(err).WithAction("give the controller CAP_KILL")
	}
	p.killed = true
	p.watch()
	return nil
}

// Freeze makes the process and its group stand still, as a host does that is short of
// memory. It can be killed, and not be asked to end.
func (p *Process) Freeze() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.reaped {
		return nil
	}
	_ = unix.Kill(-p.pid, unix.SIGSTOP) // fails when nobody is in the group
	if err := unix.Kill(p.pid, unix.SIGSTOP); err != nil && !errors.Is(err, unix.ESRCH) {
		return futago.Errorf(futago.CodeForbidden, "stop process %d", p.pid).Wrap(err).WithAction("give the controller CAP_KILL")
	}
	return nil
}

// killAll sends SIGKILL. The ids must be the process's own: mu is held, it is not reaped.
func (p *Process) killAll() error {
	err := unix.Kill(p.pid, unix.SIGKILL)
	_ = unix.Kill(-p.pid, unix.SIGKILL) // fails when nobody is in the group
	_ = p.cgroup.Kill()                 // as well as it goes: the process itself has its signal
	if errors.Is(err, unix.ESRCH) {
		return nil
	}
	return err
}

// Stop asks the process to end (SIGTERM), kills it when ctx ends first, and
// returns when it is gone.
func (p *Process) Stop(ctx context.Context) error {
	p.mu.Lock()
	if !p.reaped {
		_ = unix.Kill(p.pid, unix.SIGTERM) // if it may not, Kill says so
	}
	p.mu.Unlock()
	select {
	case <-p.gone:
		return nil
	case <-ctx.Done():
	}
	if err := p.Kill(); err != nil {
		return err
	}
	<-p.gone
	return nil
}

// watch starts watchThreads once. With mu held, after killAll.
func (p *Process) watch() {
	if !p.watched {
		p.watched = true
		go p.watchThreads()
	}
}

// watchThreads looks for the moment from which a killed process cannot run. There
// is no event for it, so it looks again and again, in growing pauses, in the short
// time between the signal and the death.
func (p *Process) watchThreads() {
	for pause := 100 * time.Microsecond; ; pause = min(2*pause, 50*time.Millisecond) {
		if status, ok := cannotRun(p.pid); ok {
			p.goneWith(status)
			return
		}
		select {
		case <-p.gone:
			return
		case <-time.After(pause):
		}
	}
}

// goneWith records the end of a process that cannot run any more, but is not
// reaped yet. The status is 0 when it is not known.
func (p *Process) goneWith(status syscall.WaitStatus) {
	at := controllerlink.Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.reaped:
	case status != 0:
		p.end(at, p.exitOf(status))
	case p.killed:
		p.end(at, Exit{Status: -1, Signal: unix.SIGKILL})
	default:
		p.end(at, Exit{Status: -1})
	}
}
