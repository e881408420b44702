package runs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"strings"
	"time"

	"github.com/futago/futago/agent/output"
	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/runoutput"
)

// How often the agent looks after a run: one whose shim it cannot hear, or is to hear of a
// stop, and one whose shim will tell its end.
const (
	lookPause = time.Second
	calmPause = 10 * time.Second
)

// carryOut does what is left to do, from wherever the last agent was interrupted.
func (x *run) carryOut(ctx context.Context) (futago.RunResult, error) {
	_, claimed, err := x.rec.Holder()
	switch {
	case gone(err):
		return x.lost("its record was deleted"), nil
	case err != nil:
		return futago.RunResult{}, err
	case claimed:
		return x.await(ctx, nil)
	}
	check, checked := consumed.CheckOf(&x.rec.Run)
	if checked && check.Node != x.rec.Start.Facility {
		x.settle() // the grant waits for an agent's poll, which may be this one's
	}
	if no := x.ask(ctx); no != "" {
		return x.never(ctx, no)
	}
	if ctx.Err() != nil {
		return futago.RunResult{}, context.Cause(ctx)
	}
	if x.runs.finished.has(x.name) {
		return x.earlierResult(), nil
	}
	if err := x.precondition(); err != nil {
		if ctx.Err() != nil {
			return futago.RunResult{}, context.Cause(ctx)
		}
		return x.never(ctx, err.Error())
	}
	said, err := x.launch()
	if err != nil {
		return x.refuse(ctx, err.Error(), futago.CodeOf(err) == futago.CodeForbidden)
	}
	long := time.AfterFunc(brief, x.settle)
	defer long.Stop()
	return x.await(ctx, said)
}

// earlierResult answers an order that the agent has carried out before. It remembers no output and
// no staged files, so a run that others need those of stays indeterminate.
func (x *run) earlierResult() futago.RunResult {
	const detail = "the agent has already finished this run and does not repeat it; the managers lost its result, probably in a revert"
	order := x.rec.Run
	order.Env = maps.Clone(order.Env)
	_, sought := runoutput.Take(&order)
	earlier, remembered := x.runs.o.History.Result(x.name)
	if !remembered || len(sought.Patterns) > 0 || order.Task != nil {
		return x.result(futago.RunIndeterminate, detail)
	}
	result := x.result(earlier.End, detail)
	result.ExitCode, result.Signal = earlier.ExitCode, earlier.Signal
	return result
}

// ask asks the managers whether the run may start now, and returns why not. The same
// request gets the same answer, so it does not matter whether it was made before.
func (x *run) ask(ctx context.Context) (no string) {
	var g futago.RunGrant
	send := func() error {
		start := x.rec.Start
		start.Newest = x.runs.o.History.Newest()
		return x.runs.o.Managers.Send(x.stopped, "/agent/v1/runs/start", start, &g) //nolint:contextcheck // it ends with ctx, too
	}
	err := send()
	// That is about the agent, and says nothing of the run.
	for ; futago.CodeOf(err) == futago.CodeUnauthorized; err = send() {
		select {
		case <-x.stopped.Done():
		case <-time.After(5 * lookPause):
		}
	}
	switch {
	case ctx.Err() != nil:
		return ""
	case x.stopped.Err() != nil:
		return "it was stopped before it started"
	case err != nil:
		return err.Error()
	case !g.Granted:
		return "the managers did not grant its start: " + g.Reason
	}
	x.runs.o.History.Granted(x.rec.Start.Facility, g.Receipt)
	return ""
}

// precondition calls [Options.Precondition]. A stop ends the wait, because a share may hang.
func (x *run) precondition() error {
	if x.runs.o.Precondition == nil {
		return nil
	}
	long := time.AfterFunc(brief, x.settle)
	defer long.Stop()
	result := make(chan error, 1)
	go func() { result <- x.runs.o.Precondition(x.rec.Start.Facility, &x.rec.Run) }()
	select {
	case err := <-result:
		return err
	case <-x.stopped.Done():
		return errors.New("it was stopped before it started")
	}
}

// launch starts the shim. The channel gets what it says, when it has no more to say: the
// run is over, or the shim is.
func (x *run) launch() (<-chan []byte, error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	cmd := x.runs.o.Shim(x.rec.Dir())
	cmd.Stdout, cmd.Stderr = w, os.Stderr
	cmd.SysProcAttr = process.Detached()
	err = cmd.Start()
	_ = w.Close()
	if err != nil {
		_ = r.Close()
		return nil, err
	}
	said := make(chan []byte, 1)
	go func() { // ends with the shim, which may outlive the agent
		b, _ := io.ReadAll(io.LimitReader(r, 1<<20))
		_ = r.Close()
		said <- b
		_ = cmd.Wait() // its status says nothing that the journal does not
	}()
	return said, nil
}

// nobody holds a run that never starts.
var nobody = process.ID{Started: "never"}

// never makes sure that the run does not start any more, and returns the result that says
// so. If a shim of an earlier agent was faster, it runs.
func (x *run) never(ctx context.Context, why string) (futago.RunResult, error) {
	return x.refuse(ctx, why, false)
}

// refuse is never, and says whether the host's own limits forbid the run.
func (x *run) refuse(ctx context.Context, why string, forbidden bool) (futago.RunResult, error) {
	first, err := x.rec.Claim(nobody)
	switch {
	case err != nil:
		return x.result(futago.RunIndeterminate, fmt.Sprintf("%s; but it is not certain that it will not start: %v", why, err)), nil
	case !first:
		return x.await(ctx, nil)
	}
	res := x.result(futago.RunNotStarted, why)
	res.Forbidden = forbidden
	if err := x.rec.SetEnd(res); err != nil {
		x.log.Warn("cannot record the result of a run", "err", err) // it is reported all the same
	}
	return res, nil
}

func (x *run) result(end futago.RunEnd, detail string) futago.RunResult {
	s := x.rec.Start
	return futago.RunResult{Run: s.Run, Facility: s.Facility, Request: s.Request, End: end, Detail: detail}
}

// await returns the result when the run is over. said is nil for the shim of an earlier
// agent.
func (x *run) await(ctx context.Context, said <-chan []byte) (futago.RunResult, error) {
	tick := time.NewTicker(lookPause)
	defer tick.Stop()
	if said != nil {
		tick.Reset(calmPause)
	}
	stop, stopping := x.stopped.Done(), false
	last := "its supervisor process exited before starting it"
	troubled := false
	for launched := said != nil; ; {
		holder, claimed, over, err := x.look()
		var res futago.RunResult
		ended := false
		if err == nil {
			// It is looked for after that: the end is noted before the shim ends.
			res, ended, err = x.rec.End()
		}
		switch {
		case ended:
			return res, nil
		case gone(err):
			return x.lost("its record was deleted"), nil
		case futago.CodeOf(err) == futago.CodeCorrupt:
			return x.lost("the record of its end is damaged: " + err.Error()), nil
		case err != nil: // too many open files, a sick disk: nothing is certain, and it may pass
			if !troubled {
				x.log.Warn("cannot supervise a run; retrying", "err", err)
			}
			troubled = true
		case claimed && holder == nobody:
			return x.result(futago.RunNotStarted, "it was abandoned before it started"), nil
		case over:
			return x.lost(x.evidence(holder)), nil
		case !claimed && launched && said == nil:
			return x.never(ctx, last)
		}
		if stopping && claimed {
			stopping = !x.end(holder)
		}
		select {
		case <-ctx.Done():
			return futago.RunResult{}, context.Cause(ctx)
		case <-stop: // ctx may be the reason
			stop, stopping = nil, ctx.Err() == nil
			tick.Reset(lookPause)
		case b := <-said:
			said = nil
			tick.Reset(lookPause)
			var res futago.RunResult
			if json.Unmarshal(b, &res) == nil && res.Run == x.name {
				return res, nil // the disk has no room for it
			}
			if s := strings.TrimSpace(string(b)); s != "" {
				last = s
			}
		case <-tick.C:
		}
	}
}

// look returns who holds the run, if somebody does, and whether it is over: the shim has
// ended, and the command too if the shim was killed.
func (x *run) look() (holder process.ID, claimed, over bool, err error) {
	if holder, claimed, err = x.rec.Holder(); err != nil || !claimed || !holder.Ended() {
		return holder, claimed, false, err
	}
	command, noted, err := x.rec.Command()
	return holder, true, err == nil && (!noted || command.Ended()), err
}

// end has the run end, and reports whether its shim sees to that. Otherwise it is to be
// called again.
func (x *run) end(holder process.ID) bool {
	if process.Ask(holder) == nil {
		return true
	}
	if command, noted, _ := x.rec.Command(); noted {
		process.KillGroup(command)
	}
	return false
}

// evidence says what is known of a run whose shim ended without a word.
func (x *run) evidence(holder process.ID) string {
	command, noted, _ := x.rec.Command()
	switch {
	case !holder.SameBoot() && noted:
		return fmt.Sprintf("the host was restarted while it ran (%s)", command)
	case !holder.SameBoot():
		return "the host was restarted while starting the command, which may have run"
	case noted && command == holder: // a task
		return fmt.Sprintf("%s, which ran it, was killed before the end", holder)
	case noted:
		return fmt.Sprintf("%s, which held it, was killed; its command, %s, has since exited with an unknown status", holder, command)
	default:
		return fmt.Sprintf("%s was killed while starting the command, which may have run", holder)
	}
}

// lost is the result of a run whose fate nobody can know.
func (x *run) lost(why string) futago.RunResult {
	res := x.result(futago.RunIndeterminate, why)
	res.Stdout = output.Left(x.rec.Dir(), futago.Stdout, x.rec.Run.KeepOutput)
	res.Stderr = output.Left(x.rec.Dir(), futago.Stderr, x.rec.Run.KeepOutput)
	return res
}
