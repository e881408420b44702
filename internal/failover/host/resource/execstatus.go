package resource

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"syscall"
	"time"

	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/sleep"
	"github.com/futago/futago/internal/text/unixscript"
)

const (
	statusTimeout = 20 * time.Second
	statusPoll    = 200 * time.Millisecond
)

// The shell's exit statuses for a command that it could not run.
const (
	exitNotExecutable = 126
	exitNotFound      = 127
)

// unaccounted reports whether the service has run, and only its status script could tell that it has ended.
// Scripts on the group's own disk are missing on the standby, and after that disk has failed.
func (x *execution) unaccounted() bool {
	diskLost := x.env.Failed != nil && x.env.Failed()
	return x.ran.Load() && !diskLost
}

// Adjust implements [observe.Adjustable].
func (x *execution) Adjust(def futago.GroupResource) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.stop, x.status = def.Exec.Stop, def.Exec.Status
}

func (x *execution) scripts() (stop, status string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.stop, x.status
}

// Observe implements [observe.Observer]. Without a status script, a synchronous resource counts as running.
func (x *execution) Observe(ctx context.Context) observe.Result {
	state := x.State()
	if state.Problem != "" {
		return observe.Result{Condition: observe.Stopped, Detail: state.Problem}
	}
	r := x.askStatus(ctx, observe.Running)
	r.PID = state.PID
	return r
}

// askStatus runs the status script. Without one, it returns the assumed condition.
func (x *execution) askStatus(ctx context.Context, assumed observe.Condition) observe.Result {
	_, status := x.scripts()
	if status == "" {
		return observe.Result{Condition: assumed}
	}
	user, env, err := supervise.Credential(x.def.User)
	if err != nil { // nothing can have been started as that user
		return observe.Result{Condition: assumed, Detail: err.Error()}
	}
	cmd := &exec.Cmd{
		Path: "/bin/sh", Args: []string{"sh", "-c", status}, Dir: "/", Env: slices.Concat(x.env.environment(), env),
		SysProcAttr: &syscall.SysProcAttr{Setsid: true, Credential: user},
	}
	unixscript.Conceal(cmd)
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	code, output, err := runAction(ctx, cmd, (*exec.Cmd).Start)
	missing := code == exitNotExecutable || code == exitNotFound
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return observe.Result{Condition: observe.Failed, Detail: "its status script timed out"}
	case err != nil:
		return unknown(err)
	case code < 0:
		return observe.Result{Detail: "its status script was killed"}
	case missing && x.unaccounted():
		return observe.Result{Condition: observe.Failed, Detail: withLastLine("its status script cannot be executed", output)}
	case code > 0:
		return observe.Result{Condition: observe.Stopped, Missing: missing, Detail: withLastLine(fmt.Sprintf("its status script exited with status %d", code), output)}
	}
	return observe.Result{Condition: observe.Running}
}

// awaitRunning waits until the status script confirms a start.
func (x *execution) awaitRunning(ctx context.Context) error {
	_, status := x.scripts()
	for status != "" {
		r := x.Observe(ctx)
		if r.Condition == observe.Running {
			break
		}
		if x.State().Problem != "" || !sleep.For(ctx, statusPoll) {
			return futago.Errorf(futago.CodeUnavailable, "%s", r.Detail).WithAction("%s", x.see())
		}
	}
	x.ran.Store(true)
	return nil
}

// awaitStopped gives the service a moment to exit after its stop script.
func (x *execution) awaitStopped(ctx context.Context) error {
	for began := time.Now(); ; {
		err := x.confirmStopped(ctx)
		if err == nil || time.Since(began) > busyTime || !sleep.For(ctx, statusPoll) {
			return err
		}
	}
}

func (x *execution) confirmStopped(ctx context.Context) error {
	if x.askStatus(ctx, observe.Stopped).Condition != observe.Stopped {
		return observe.ErrStillRuns
	}
	return nil
}
