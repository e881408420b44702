package resource

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/host/observe"
	"github.com/futago/futago/internal/failover/ocf"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/credential"
)

const (
	defaultAgentInterval = 10 * time.Second
	// agentStateDir is where agents keep their state files. They expect the cluster manager to create it.
	agentStateDir = "/run/resource-agents"
)

// agent is a resource that an OCF resource agent manages.
type agent struct {
	env    Env
	name   string
	params map[string]string
	family family

	interval, timeout atomic.Int64

	metadata atomic.Pointer[ocf.Metadata]
	// refused means that Start has not called the agent, and rejected that the agent could not use its configuration.
	refused, rejected atomic.Bool
	// failed means that the start or the latest observation has failed.
	failed atomic.Bool
	// daemons are the processes without a parent in the family, as of the last time that the resource was healthy.
	daemons atomic.Pointer[[]int]
}

func newAgent(e Env, def *futago.GroupResource) Resource {
	if def.OCF == nil {
		return nil
	}
	a := &agent{env: e, name: def.OCF.Agent, params: def.OCF.Params, family: newFamily(&e)}
	a.Adjust(*def)
	return a
}

// Adjust implements [observe.Adjustable].
func (a *agent) Adjust(def futago.GroupResource) {
	a.interval.Store(int64(cmp.Or(def.OCF.Interval.D(), defaultAgentInterval)))
	a.timeout.Store(int64(def.OCF.Timeout))
}

// check returns the agent's metadata, which is empty after an error.
func (a *agent) check(ctx context.Context) (*ocf.Metadata, error) {
	m := a.metadata.Load()
	if m != nil {
		return m, nil
	}
	m, err := ocf.Check(ctx, a.name, a.params)
	if err != nil {
		return &ocf.Metadata{}, err
	}
	a.metadata.Store(m)
	return m, nil
}

// Timeouts implements [observe.Timed].
func (a *agent) Timeouts(ctx context.Context) (start, stop time.Duration) {
	m, _ := a.check(ctx) // Start reports it
	return m.Timeout("start"), m.Timeout("stop")
}

// noExit is the code of an action that has not exited.
const noExit = -1

// act runs an action. The error explains any code but success. Agents take a monitor action with
// the interval 0 for a probe, which expects that the resource may be absent.
func (a *agent) act(ctx context.Context, action string, interval time.Duration) (int, error) {
	limit := futago.DefaultResourceTimeout.D()
	deadline, limited := ctx.Deadline()
	if limited {
		limit = time.Until(deadline).Round(time.Second)
	}
	meta := []string{
		fmt.Sprintf("OCF_RESKEY_CRM_meta_timeout=%d", limit.Milliseconds()),
		fmt.Sprintf("OCF_RESKEY_CRM_meta_interval=%d", interval.Milliseconds()),
	}
	level := a.params[ocf.CheckLevel]
	if level != "" && interval > 0 { // a probe only finds out whether it runs
		meta = append(meta, ocf.CheckLevel+"="+level)
	}
	cmd := &exec.Cmd{
		Path: ocf.Path(a.name), Args: []string{ocf.Path(a.name), action}, Dir: "/", SysProcAttr: &syscall.SysProcAttr{Setsid: true},
		Env: slices.Concat(a.env.environment(), ocf.Environment(a.name, a.env.Group+"_"+a.env.Resource, a.params), meta),
	}
	start := a.family.start
	if action == "monitor" {
		start = (*exec.Cmd).Start
	}
	code, output, err := runAction(ctx, cmd, start)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return noExit, futago.Errorf(futago.CodeUnavailable, "%s timed out", a.name+" "+action)
	case err != nil:
		return noExit, err
	case code == ocf.Success:
		return code, nil
	}
	how := fmt.Sprintf("%s %s exited with status %d (%s)", a.name, action, code, ocf.CodeName(code))
	return code, futago.Errorf(futago.CodeUnavailable, "%s", withLastLine(how, a.reason(output)))
}

// reason returns the agent's exit reason, or else its output, without the secret parameters.
func (a *agent) reason(output string) string {
	for key, value := range a.params {
		for _, secret := range credential.In("env", key, value) {
			output = strings.ReplaceAll(output, value[secret.Start:secret.End], futago.Masked)
		}
	}
	i := strings.LastIndex(output, ocf.ReasonPrefix)
	if i >= 0 {
		output, _, _ = strings.Cut(output[i+len(ocf.ReasonPrefix):], "\n")
	}
	return output
}

func (a *agent) monitor(ctx context.Context, interval time.Duration) observe.Result {
	m, _ := a.check(ctx) // the action reports a missing agent
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(time.Duration(a.timeout.Load()), m.Timeout("monitor")))
	defer cancel()
	code, err := a.act(ctx, "monitor", interval)
	switch {
	case code == ocf.Success, code == ocf.Degraded:
		return observe.Result{Condition: observe.Running, Next: interval}
	case code == ocf.NotRunning:
		return observe.Result{Condition: observe.Stopped, Detail: err.Error(), Next: interval}
	case code == noExit && ctx.Err() == nil: // as while its package is being replaced
		return unknown(err)
	}
	return observe.Result{Condition: observe.Failed, Detail: err.Error(), Next: interval}
}

// Observe implements [observe.Observer]. The exit of the daemon triggers the next monitor action.
func (a *agent) Observe(ctx context.Context) observe.Result {
	pids, err := a.family.members()
	daemons := daemonsOf(pids)
	r := a.monitor(ctx, time.Duration(a.interval.Load()))
	if len(daemons) > 0 { // it only speeds up the detection
		r.PID = daemons[0]
	}
	if r.Condition == observe.Running && err == nil {
		a.daemons.Store(&daemons)
	}
	if ctx.Err() == nil && r.Condition != observe.Unknown {
		a.failed.Store(r.Ended())
	}
	return r
}

// Refused implements [observe.Refuser].
func (a *agent) Refused() bool { return a.refused.Load() }

// unusable reports whether an exit code says that the agent cannot use this host or its configuration.
func unusable(code int) bool {
	return code == ocf.InvalidArgument || code == ocf.NotInstalled || code == ocf.NotConfigured
}

// Find implements [Resource]. The first observation finds out whether it still runs.
func (*agent) Find(context.Context) bool { return true }

// Start implements [Resource].
func (a *agent) Start(ctx context.Context) error {
	_, err := a.check(ctx)
	a.refused.Store(err != nil)
	if err != nil {
		return err
	}
	_ = os.MkdirAll(agentStateDir, 0o755) // an agent that needs it says so
	sessions := loginScopes(ctx)
	code, err := a.act(ctx, "start", 0)
	outlastSessions(ctx, &a.env, sessions)
	a.rejected.Store(unusable(code))
	a.failed.Store(err != nil)
	pids, _ := a.family.members() // the next observation lists them again
	a.daemons.Store(new(daemonsOf(pids)))
	return err
}

// Stop implements [Resource]. It ends the processes that the agent no longer finds: all that remain after a failure, and
// otherwise those that have lost their daemon, such as the workers of a master that has just died. It spares the
// daemons of a healthy resource, because they may be shared, as iscsid is.
func (a *agent) Stop(ctx context.Context) error {
	if a.refused.Load() {
		return nil
	}
	before, errBefore := a.family.members()
	if _, err := a.act(ctx, "stop", 0); err != nil {
		_, _ = a.family.members() // removes the empty control groups
		return err
	}
	remains, daemons := a.family, a.daemons.Load()
	switch {
	case a.failed.Load():
	case errBefore != nil:
		return errBefore
	case daemons == nil: // it was adopted, and not observed yet
		remains = a.family.orphans(before, daemonsOf(before))
	default:
		remains = a.family.orphans(before, *daemons)
	}
	orderly, cancel := context.WithTimeout(ctx, killTime)
	defer cancel()
	_ = remains.end(orderly, unix.SIGTERM) // what remains is killed
	return remains.end(ctx, unix.SIGKILL)
}

// Force implements [Resource].
func (a *agent) Force(ctx context.Context) error {
	if err := a.family.end(ctx, unix.SIGKILL); err != nil || a.refused.Load() {
		return err
	}
	found := a.monitor(ctx, 0).Condition
	neverRan := a.rejected.Load() && found != observe.Running
	if found != observe.Stopped && !neverRan {
		return observe.ErrStillRuns
	}
	return nil
}

// State implements [Resource].
func (*agent) State() State { return State{} }
