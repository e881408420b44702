package monitor

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/failover/host/monitor/procs"
	"github.com/futago/futago/internal/futago"
)

// process looks whether a process runs. It follows that to its end, and has its monitor look
// then.
type process struct {
	host    *procs.Host
	spec    futago.MonitorProcess
	pid     func(resource string) (int, bool)
	problem func(resource string) string
	reason  func(resource string) string
	changed func()
	life    context.Context           // that of Run
	told    atomic.Pointer[time.Time] // when an event came last, nil for never

	mu     sync.Mutex // guards what is below; a look that hangs does not hold it
	now    *procs.Process
	stamp  string // of the pid file when now was found in it
	forget func() // ends the waiting for a program
}

// found is where a look has found a process.
type found struct {
	pid   int
	stamp string
}

// event takes in that a process has ended, or that a program may have started.
func (p *process) event() {
	now := time.Now()
	p.told.Store(&now)
	p.changed()
}

func (p *process) look(context.Context) error {
	if p.spec.Name != "" {
		return p.byName()
	}
	f, err := p.find()
	p.mu.Lock()
	defer p.mu.Unlock()
	old := p.now
	switch running := old != nil && !old.Ended(); {
	case running && (err != nil || f.pid == old.PID): // a file that is about to be written anew says nothing
		return nil
	case err == nil && (old == nil || f.pid != old.PID || f.stamp != p.stamp || p.spec.Resource != ""):
		// A number can come again. What a file still says of a process that has ended is no news.
		next, ferr := p.host.Follow(f.pid, p.event)
		if ferr == nil {
			p.follow(next)
			p.stamp = f.stamp
			return nil
		}
		if running {
			return nil
		}
		if err = ferr; errors.Is(err, os.ErrProcessDone) {
			err = futago.Errorf(futago.CodeUnavailable, "process %d of %s is not running", f.pid, p.what()).
				WithAction("see the log of its program")
		}
	}
	if old != nil && (f.pid == 0 || f.pid == old.PID) {
		return p.ended()
	}
	return err
}

// what names the thing that should run.
func (p *process) what() string {
	switch {
	case p.spec.Resource != "":
		return "resource " + p.spec.Resource
	case p.spec.PIDFile != "":
		return p.spec.PIDFile
	}
	return "program " + p.spec.Name
}

// ended says how the process that was followed has ended. The caller holds mu.
func (p *process) ended() error {
	end := p.now.End()
	e := futago.Errorf(futago.CodeUnavailable, "process %d (%s) of %s has exited: %s", p.now.PID, p.now.Name, p.what(), end)
	reason := p.reason(p.spec.Resource)
	if reason != "" {
		e.Message = reason + "; " + e.Message
	}
	if end.OutOfMemory {
		return e.WithAction("check what uses the memory of the host or its control group (dmesg), and add memory")
	}
	return e.WithAction("see the log of its program")
}

// follow takes a process in place of the one before. The caller holds mu.
func (p *process) follow(next *procs.Process) {
	if p.now != nil {
		p.now.Close()
	}
	p.now = next
	if p.life.Err() != nil { // close has been here
		next.Close()
	}
}

func (p *process) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.now != nil {
		p.now.Close()
	}
	if p.forget != nil {
		p.forget()
		p.forget = nil
	}
}

// find returns the process of a resource or of a pid file.
func (p *process) find() (f found, err error) {
	if r := p.spec.Resource; r != "" {
		pid, ok := p.pid(r)
		if !ok {
			text := "resource " + r + " has no process"
			if why := p.problem(r); why != "" { // it ended before it could be followed
				text += ": " + why
			}
			return f, futago.Errorf(futago.CodeUnavailable, "%s", text).WithAction("see why it does not run: futago groups")
		}
		return found{pid: pid}, nil
	}
	refuse := func(err error) error {
		return futago.Errorf(futago.CodeUnavailable, "%s names no process", p.spec.PIDFile).Wrap(err).
			WithAction("check whether the program is running, and where it writes its PID")
	}
	file, err := os.Open(p.spec.PIDFile)
	if err != nil {
		if e, ok := errors.AsType[*os.PathError](err); ok {
			err = e.Err // the rest names the file a second time
		}
		return f, refuse(err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return f, refuse(err)
	}
	b, err := io.ReadAll(io.LimitReader(file, 64))
	if err != nil {
		return f, refuse(err)
	}
	line, _, _ := strings.Cut(strings.TrimSpace(string(b)), "\n")
	pid, err := strconv.Atoi(strings.TrimSpace(line))
	if err != nil || pid <= 0 {
		return f, refuse(fmt.Errorf("it has %.20q", line))
	}
	return found{pid: pid, stamp: info.ModTime().String()}, nil
}

// byName follows one of the processes of a program, and another one when that has ended.
func (p *process) byName() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.now != nil && !p.now.Ended() {
		return nil
	}
	if p.forget == nil && p.life.Err() == nil { // first, so that none starts unseen
		p.forget = p.host.Await(p.spec.Name, p.event)
	}
	// Those who look at about the same time share what they see, unless an event says that
	// there is something new.
	after := time.Now().Add(-sameTime)
	if told := p.told.Load(); told != nil && told.After(after) {
		after = *told
	}
	for range nameTries {
		pid := p.host.Find(p.spec.Name, after)
		if pid == 0 {
			break
		}
		next, err := p.host.Follow(pid, p.event)
		if err == nil {
			p.follow(next)
			if p.forget != nil {
				p.forget()
				p.forget = nil
			}
			return nil
		}
		if !errors.Is(err, os.ErrProcessDone) {
			return err
		}
		after = time.Now()
	}
	if p.now != nil {
		return p.ended()
	}
	return futago.Errorf(futago.CodeUnavailable, "program %s is not running", p.spec.Name).WithAction("start it, or see its log")
}

const (
	sameTime  = 50 * time.Millisecond
	nameTries = 5
)
