package resource

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/failover/exitreason"
	"github.com/futago/futago/internal/failover/verdict"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/text/unixscript"
)

// execution is an exec resource: scripts, and what they leave running.
type execution struct {
	env    Env
	def    futago.GroupExec
	family family
	ran    atomic.Bool // from a confirmed start until an orderly stop

	mu           sync.Mutex // guards what follows
	stop, status string     // the scripts that can change while it runs
	record       *execRecord
	ended        string // how the process of an asynchronous Start ended
}

// execRecord is what a later process of this program knows of a resource that runs.
type execRecord struct {
	Leader process.ID `json:"leader"` // the process of Start
}

func newExec(e Env, def *futago.GroupResource) Resource {
	if def.Exec == nil {
		return nil
	}
	return &execution{env: e, def: *def.Exec, family: newFamily(&e), stop: def.Exec.Stop, status: def.Exec.Status}
}

func (x *execution) file() string { return filepath.Join(x.env.Dir, x.env.key()+".exec") }

// Find implements [Resource].
func (x *execution) Find(context.Context) bool {
	b, err := atomicfile.ReadSummed(x.file())
	var rec execRecord
	if err != nil || json.Unmarshal(b, &rec) != nil || !rec.Leader.SameBoot() {
		return false
	}
	if x.def.Async && !rec.Leader.Alive() {
		return false
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.record, x.ended = &rec, ""
	x.ran.Store(true)
	return true
}

// settling is how long an asynchronous Start is watched for an early end, which a wrong
// path has.
const settling = 100 * time.Millisecond

// Start implements [Resource].
func (x *execution) Start(ctx context.Context) error {
	// Nothing may be left of what ran before, lest it disturbs what comes.
	if err := x.kill(ctx); err != nil {
		return err
	}
	if err := errors.Join(x.createScriptFile(x.reasonFile()), x.createScriptFile(x.verdictFile())); err != nil {
		return err
	}
	cmd, end, err := x.run(ctx, x.def.Start, exitreason.Variable+"="+x.reasonFile(), verdict.Variable+"="+x.verdictFile())
	if err != nil {
		return err
	}
	id, err := process.Find(cmd.Process.Pid)
	if err != nil { // it has ended already
		id = process.Self()
		id.PID = cmd.Process.Pid
	}
	early := (<-chan time.Time)(nil)
	if x.def.Async {
		early = time.After(settling)
	}
	select {
	case err = <-end:
		if err == nil && x.def.Async {
			err = futago.Errorf(futago.CodeUnavailable, "its process exited immediately with status 0").
				WithAction("set async to false for a script that leaves its service running")
		}
	case <-early:
		go x.watch(id, end)
	case <-ctx.Done():
		err = futago.Errorf(futago.CodeUnavailable, "it did not start in time, and was killed").WithAction("%s", x.see())
		if ctx.Err() == context.Canceled { //nolint:errorlint // that of a context is never wrapped
			err = futago.Errorf(futago.CodeUnavailable, "its start was cancelled")
		}
		stop, cancel := context.WithTimeout(context.WithoutCancel(ctx), killTime)
		defer cancel()
		return errors.Join(err, x.family.end(stop, unix.SIGKILL))
	}
	if err != nil {
		return x.withReason(err)
	}
	rec := &execRecord{Leader: id}
	x.mu.Lock()
	x.record = rec
	x.mu.Unlock()
	b, err := json.Marshal(rec)
	if err != nil {
		return err
	}
	if err := atomicfile.WriteSummed(x.file(), b, 0o600); err != nil {
		return err
	}
	return x.awaitRunning(ctx)
}

// killTime is how long killed processes are waited for where the caller has no time left.
const killTime = 2 * time.Second

// watch notes the end of the process of an asynchronous Start.
func (x *execution) watch(id process.ID, end <-chan error) {
	err := <-end
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.record == nil || x.record.Leader != id {
		return // it was stopped
	}
	x.ended = "its process exited with status 0"
	if err != nil {
		x.ended = err.Error()
	}
	x.env.Logger.Warn("the process of a resource exited", "how", x.ended)
}

// run starts a command line as a member of the family, unless ctx has ended. The channel gets
// its end.
func (x *execution) run(ctx context.Context, line string, variables ...string) (cmd *exec.Cmd, end <-chan error, err error) {
	cred, env, err := supervise.Credential(x.def.User)
	if err != nil {
		return nil, nil, err
	}
	out, err := x.output()
	if err != nil {
		return nil, nil, err
	}
	defer out.Close()
	if err := ctx.Err(); err != nil { // the log may have kept it so long that the resource counts as stopped
		return nil, nil, err
	}
	cmd = &exec.Cmd{
		Path: "/bin/sh", Args: []string{"sh", "-c", line}, Dir: "/", Env: slices.Concat(x.env.environment(), env, variables), Stdout: out, Stderr: out,
		SysProcAttr: &syscall.SysProcAttr{Setsid: true, Credential: cred},
	}
	unixscript.Conceal(cmd)
	if err := x.family.start(cmd); err != nil {
		return nil, nil, futago.Errorf(futago.CodeInternal, "its script cannot be started").Wrap(err).WithAction("check that host's process limit, memory and permissions")
	}
	done := make(chan error, 1)
	go func() { done <- x.failure(cmd.Wait()) }()
	return cmd, done, nil
}

// failure explains how a script ended.
func (x *execution) failure(err error) error {
	ee, ok := errors.AsType[*exec.ExitError](err)
	if !ok {
		return err
	}
	how := fmt.Sprintf("its script exited with status %d", ee.ExitCode())
	if s, ok := ee.Sys().(syscall.WaitStatus); ok && s.Signaled() {
		how = "its script was killed by " + unix.SignalName(s.Signal())
	}
	return futago.Errorf(futago.CodeUnavailable, "%s", how).WithAction("%s", x.see())
}

// see tells where the script's output is.
func (x *execution) see() string {
	if x.def.Log != "" {
		return "see " + x.def.Log + " on that host"
	}
	return "see journalctl -t " + x.identifier() + " on that host"
}

func (x *execution) identifier() string { return "futago/" + x.env.Group + "/" + x.env.Resource }

// output opens the log. The scripts have it for themselves, so that it outlives this process.
func (x *execution) output() (*os.File, error) {
	if x.def.Log != "" {
		f, err := os.OpenFile(x.def.Log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o640)
		if err != nil {
			return nil, futago.Errorf(futago.CodeInvalid, "the log of the resource").Wrap(err).WithAction("create its directory on this host, or name another file")
		}
		return f, nil
	}
	if f, err := journal(x.identifier()); err == nil {
		return f, nil
	}
	// No journal here: to where this process writes.
	fd, err := unix.FcntlInt(os.Stderr.Fd(), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), "stderr"), nil
}

// Stop implements [Resource].
func (x *execution) Stop(ctx context.Context) error {
	stop, _ := x.scripts()
	if stop != "" {
		_, end, err := x.run(ctx, stop)
		if err != nil {
			return err
		}
		select {
		case err = <-end:
		case <-ctx.Done():
			err = futago.Errorf(futago.CodeUnavailable, "its stop script timed out").WithAction("%s", x.see())
		}
		if err != nil {
			return err
		}
	}
	if err := x.family.end(ctx, unix.SIGTERM); err != nil {
		return err
	}
	x.ran.Store(false)
	if err := x.awaitStopped(ctx); err != nil {
		return err
	}
	return x.forget()
}

// Force implements [Resource].
func (x *execution) Force(ctx context.Context) error {
	if err := x.kill(ctx); err != nil {
		return err
	}
	return x.confirmStopped(ctx)
}

func (x *execution) kill(ctx context.Context) error {
	if err := x.family.end(ctx, unix.SIGKILL); err != nil {
		return err
	}
	return x.forget()
}

func (x *execution) forget() error {
	x.mu.Lock()
	x.record, x.ended = nil, ""
	x.mu.Unlock()
	for _, path := range []string{x.file(), x.reasonFile(), x.verdictFile()} {
		if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return nil
}

// State implements [Resource].
func (x *execution) State() (s State) {
	x.mu.Lock()
	defer x.mu.Unlock()
	s.Verdict = verdict.Read(x.verdictFile())
	if x.record == nil || !x.def.Async {
		return s
	}
	alive := x.record.Leader.Alive()
	s.ExitReason = exitreason.Read(x.reasonFile())
	if !alive {
		s.Problem = x.ended
		if s.Problem == "" {
			s.Problem = "its process exited"
		}
		if s.ExitReason != "" {
			s.Problem = s.ExitReason + "; " + s.Problem
		}
		return s
	}
	s.PID = x.record.Leader.PID
	return s
}

// journal opens a stream to the journal of systemd (systemd-cat(1) does the same).
func journal(identifier string) (*os.File, error) {
	fd, err := unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	f := os.NewFile(uintptr(fd), "journal")
	// Name, unit, priority, whether lines begin with one, and three ways to forward them.
	head := strings.Join([]string{identifier, "", "6", "1", "0", "0", "0", ""}, "\n")
	if err = unix.Connect(fd, &unix.SockaddrUnix{Name: "/run/systemd/journal/stdout"}); err == nil {
		_, err = f.WriteString(head)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}
