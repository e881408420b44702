// Package agent is the process on a monitored host. It asks the managers for orders, over
// connections that it opens itself, carries them out and reports what came of it.
package agent

import (
	"context"
	"crypto/rand"
	"log/slog"
	"os/exec"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/agent/identity"
	"github.com/futago/futago/agent/internal/monitors"
	"github.com/futago/futago/agent/internal/policy"
	"github.com/futago/futago/agent/internal/realserver"
	"github.com/futago/futago/agent/journal"
	"github.com/futago/futago/agent/polls"
	"github.com/futago/futago/agent/runs"
	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/agent/watch"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/loglimit"
	"github.com/futago/futago/internal/run/capability"
	"github.com/futago/futago/internal/run/evidence"
	"github.com/futago/futago/internal/version"
)

// Options are what Run needs.
type Options struct {
	Config config.Agent
	// Shim returns the command that holds a run, see [runs.Options].
	Shim   func(dir string) *exec.Cmd
	Logger *slog.Logger
}

// agent is one agent's process.
type agent struct {
	cfg   config.Agent
	log   *slog.Logger
	quiet *loglimit.Log
	id    *identity.Identity
	up    *uplink.Uplink
	tell  reporter
	runs  *runs.Runs
	files *watch.Watches
	awake *awake
	// history outlives the runs and files in it, for managers that lose theirs.
	history *evidence.Journal

	monitors *monitors.Monitors
	server   *realserver.Host

	status Status
}

// Run serves the managers until ctx ends. Runs go on after that, and the next agent of the
// same data directory reports them. It never gives up on managers that do not answer.
func Run(ctx context.Context, o Options) error {
	j, err := journal.Open(o.Config.DataDir)
	if err != nil {
		return err
	}
	defer j.Close()
	for {
		if err := serve(ctx, o, j); err != nil || ctx.Err() != nil {
			return err
		}
	}
}

// serve runs the agent under one identity, until ctx ends or the host is enrolled again.
func serve(ctx context.Context, o Options, j *journal.Journal) (err error) {
	a := &agent{cfg: o.Config, log: o.Logger.With("component", "agent"), quiet: loglimit.New(time.Now)}
	if a.id, a.up, err = connect(o.Config); err != nil {
		return err
	}
	defer a.up.Close()
	a.status = newStatus(rand.Text(), a.id.Name())
	a.status.ID, a.status.DenyUpgrade = a.id.ID(), o.Config.Runs.DenyUpgrade
	if a.awake, err = listenAwake(o.Config); err != nil {
		// Orders only come later without it.
		a.log.Warn("cannot listen for wake-up datagrams; orders wait for the next poll", "err", err)
	}
	defer a.awake.close()
	process := ctx
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	limits := policy.Policy(o.Config.Runs)
	a.tell = reporter{up: a.up, unseen: make(chan struct{})}
	a.history = evidence.Open(o.Config.DataDir, a.log)
	a.runs, err = runs.New(ctx, runs.Options{
		History: a.history,
		Journal: j, Dir: o.Config.DataDir, Managers: a.tell, Shim: limits.Guard(o.Shim), Instance: a.status.Instance,
		Most: o.Config.Runs.Most, KeepTail: int64(o.Config.Runs.KeepTail), KeepFiles: int64(o.Config.Runs.KeepFiles), Logger: o.Logger,
		Precondition: func(node futago.FacilityID, order *futago.RunOrder) error {
			return a.files.CheckFile(node, order)
		},
	})
	if err != nil {
		return err
	}
	if a.files, err = watch.New(ctx, watch.Options{Dir: o.Config.DataDir, Managers: a.history.Watching(a.up), Logger: a.log}); err != nil {
		return err
	}
	a.status.save(o.Config.DataDir, a.runs, a.files, a.awake) // the previous one is of another process or identity
	a.log.Info("agent started", "version", version.String(), "name", a.id.Name(), "managers", a.up.Manager(), "runs", len(a.runs.Names()))
	a.monitors = monitors.New(o.Config.DataDir, a.up, a.warn)
	a.monitors.Policy = limits
	var monitoring sync.WaitGroup
	monitoring.Go(func() { a.monitors.Run(ctx) })
	monitoring.Go(func() { a.serveGuests(ctx) })
	monitoring.Go(func() { a.history.Answer(ctx, a.up) })
	a.server = realserver.New(o.Config.DataDir, a.up, a.warn)
	monitoring.Go(func() { a.server.Run(ctx) })
	monitoring.Go(func() {
		a.awaitReenrolment(ctx)
		cancel()
	})
	polls.Run(ctx, polls.Options{Agent: a, Managers: a.up, Hold: a.cfg.Hold.D(), Interval: a.cfg.Interval.D(), Awake: a.awake.C()})
	if process.Err() != nil {
		a.announceStop(ctx)
	}
	monitoring.Wait()
	a.files.Wait()
	a.runs.Wait()
	return nil
}

// connect reads who this host is, and finds the way to the managers.
func connect(c config.Agent) (*identity.Identity, *uplink.Uplink, error) {
	id, err := identity.Load(c.DataDir)
	if err != nil {
		return nil, nil, err
	}
	managers := c.Managers
	if len(managers) == 0 {
		managers = id.Managers()
	}
	if len(managers) == 0 {
		return nil, nil, futago.Errorf(futago.CodeInvalid, "no manager is known").WithAction("name them in the configuration (managers)")
	}
	proxy, err := c.ProxyURL()
	return id, uplink.New(uplink.Options{Managers: managers, TLS: id.TLS(), Proxy: proxy, Idle: c.Idle()}), err
}

// Uplink connects to the managers as the agent does, for a process that does a task for it.
func Uplink(c config.Agent) (*uplink.Uplink, error) {
	_, up, err := connect(c)
	return up, err
}

// introduce is what an agent says of itself and its host.
func introduce(c config.Agent, s *Status, h host) futago.AgentPoll {
	return futago.AgentPoll{
		Instance: s.Instance, StartedAt: s.StartedAt, Version: version.String(), Platform: futago.Platform(runtime.GOOS),
		Now: time.Now().UTC(), HostNames: h.names, Addresses: h.addresses, Facilities: c.Facilities, Interval: c.Interval,
		Capabilities: slices.DeleteFunc(capability.Own(), func(name string) bool { return name == capability.Relay && c.Runs.DenyRelay }),
	}
}

// Say implements [polls.Agent].
func (a *agent) Say(ctx context.Context, changed func()) futago.AgentPoll {
	h := lookAtHost(a.cfg.HostName)
	go h.watch(ctx, func() {
		a.log.Info("the host's names, addresses or time have changed")
		changed()
	})
	p := introduce(a.cfg, &a.status, h)
	p.AwakePort, p.Runs, p.Watching = a.awake.port(), a.runs.Names(), a.files.Revision()
	p.Monitoring, p.RealServer = a.monitors.Revision(), a.server.Revision()
	p.Newest, p.Lost = a.history.Newest(), a.history.Taken()
	return p
}

// Take implements [polls.Agent].
func (a *agent) Take(ctx context.Context, manager string, said *futago.AgentPoll, in *polls.Answer) polls.Taken {
	o := &in.AgentOrders
	a.answered(manager, o)
	a.history.Take(o)
	if len(a.cfg.Managers) == 0 && len(o.Managers) > 0 {
		a.up.SetManagers(o.Managers)
		if err := a.id.SetManagers(o.Managers); err != nil {
			a.warn("cannot save the managers' new addresses", err)
		}
	}
	taken := a.take(host{only: a.cfg.HostName, names: said.HostNames, addresses: said.Addresses}, in) //nolint:contextcheck // it looks for files as long as the agent lives
	a.status.save(a.cfg.DataDir, a.runs, a.files, a.awake)
	if renewed, err := a.id.Renew(ctx, a.up, o.Now); err != nil {
		a.warn("the certificate cannot be renewed yet", err)
	} else if renewed {
		a.up.Anew()
		a.log.Info("the certificate was renewed", "until", a.id.Until())
	}
	return taken
}

// Settle implements [polls.Agent].
func (a *agent) Settle(ctx context.Context) { a.tell.untilPollWanted(ctx, a.runs.Settle) }

// Fail implements [polls.Agent].
func (a *agent) Fail(err error, alone bool) {
	a.warn("poll failed", err)
	if alone {
		a.status.Error = err.Error()
		a.status.save(a.cfg.DataDir, a.runs, a.files, a.awake)
	}
}

// answered takes note of an answer with orders.
func (a *agent) answered(manager string, o *futago.AgentOrders) {
	if a.status.Error != "" || a.status.Manager != manager {
		a.status.Manager, a.status.Since = manager, time.Now().UTC()
		a.log.Info("connected to a manager", "manager", manager, "serves", o.Facilities, "problem", o.Problem)
	}
	a.up.SetSpread(o.Spread.D())
	now := time.Now()
	a.status.Error, a.status.PolledAt, a.status.ClockOffset = "", now.UTC(), futago.Duration(now.Sub(o.Now))
	a.status.Facilities, a.status.Problem = o.Facilities, o.Problem
}

// warn logs what goes wrong once a minute.
func (a *agent) warn(what string, err error) {
	if left, ok := a.quiet.Due(what + err.Error()); ok {
		a.log.Warn(what, "err", err, "repeated", left)
	}
}
