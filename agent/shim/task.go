package shim

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/agent/task"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/run/found"
)

// errStopped ends a task.
var errStopped = errors.New(toldToEnd)

// stopPatience is how long a task may take to end when it is told to. A file system that
// does not answer would hold it for ever.
const stopPatience = 5 * time.Second

// do does the run's task in this process, and returns its result.
func (h *holder) do(asked <-chan struct{}, managers func() (task.Managers, error)) futago.RunResult {
	t, err := task.Parse(h.run.Run.Task)
	if err != nil {
		return futago.RunResult{End: futago.RunNotStarted, Detail: err.Error()}
	}
	memlimit.Set(memlimit.Agent) // it connects to others, as the agent does
	began := time.Now()
	_ = h.run.SetCommand(process.Self()) // evidence, for when this process is killed
	ctx, stop := context.WithCancelCause(context.Background())
	defer stop(nil)
	done := make(chan futago.RunResult, 1)
	go func() {
		r := futago.RunResult{End: futago.RunExited}
		value, err := t.Run(ctx, task.Env{
			Run: h.run.Start.Run, Stdout: h.stdout, Stderr: h.stderr, Managers: managers, As: asUser,
			LiteralPath: h.run.Run.Env[found.LiteralPath] != "",
		})
		r.ExitCode = value
		if err != nil {
			r.Detail = err.Error()
		}
		if errors.Is(err, task.ErrOutcomeUnknown) {
			r = futago.RunResult{End: futago.RunIndeterminate, Detail: r.Detail}
		}
		done <- r
	}()
	stopped := futago.RunResult{End: futago.RunSignalled, Signal: "SIGTERM", Detail: toldToEnd}
	var res futago.RunResult
	select {
	case res = <-done:
	case <-asked:
		stop(errStopped)
		select {
		case res = <-done:
			if res.ExitCode == task.Failed { // else it was faster, or its outcome is unknown
				res = stopped
			}
		case <-time.After(stopPatience):
			res = stopped
		}
	}
	res.StartedAt, res.EndedAt, res.Elapsed = began.UTC(), time.Now().UTC(), futago.Duration(time.Since(began))
	res.Stdout, res.Stderr = h.endOutput()
	return res
}

// asUser calls f with the rights of a user of this host.
func asUser(name string, f func() error) error {
	u, err := findUser(name)
	if err != nil {
		return err
	}
	return u.do(f)
}
