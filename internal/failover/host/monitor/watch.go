// Package monitor makes the looks of a group's monitors on its host. The end of a process and
// the state of a link come as events, and have their monitor look at once.
package monitor

import (
	"context"
	"log/slog"
	"slices"
	"sync"

	"github.com/futago/futago/internal/failover/host/monitor/procs"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/health"
	"github.com/futago/futago/probes/link"
)

// Options say what to watch.
type Options struct {
	Group futago.Group
	// Always takes only the monitors that also look while the group does not run on this
	// host. Without it, all of them look.
	Always bool
	// PID returns the process of an exec resource, or the main one of a unit; false when it has
	// none now. It is asked again and again, from several goroutines, and must not wait.
	PID func(resource string) (pid int, ok bool)
	// Problem says what is wrong with a resource by its own account, "" for nothing. It is asked as PID is.
	Problem func(resource string) string
	// ExitReason returns the reason that a resource's process gave for its exit, or "". It is asked as PID is.
	ExitReason func(resource string) string
	// Changed, when set, is told of each change of a monitor's state, in order and one at a
	// time, from the goroutine of Run. A monitor fails when more looks in a row have failed than it
	// has retries, and is well after one that went well.
	Changed func(futago.CheckStatus)
	Logger  *slog.Logger
}

// here are the processes of this host, for the monitors of all groups.
var here procs.Host

// Monitors are those of one group. Its methods are safe for concurrent use, but for Run, which
// is called once.
type Monitors struct {
	log       *slog.Logger
	checker   *health.Checker
	processes []*process
	links     []string // monitors that events of links concern

	starts []func(context.Context) // called before the first check
}

// New returns monitors that do nothing before Run. An error is that of a definition that
// makes no sense here, with [futago.CodeInvalid].
func New(o Options) (*Monitors, error) {
	m := &Monitors{log: o.Logger}
	if m.log == nil {
		m.log = slog.New(slog.DiscardHandler)
	}
	m.log = m.log.With("group", o.Group.Name)
	if o.PID == nil {
		o.PID = func(string) (int, bool) { return 0, false }
	}
	if o.Problem == nil {
		o.Problem = func(string) string { return "" }
	}
	if o.ExitReason == nil {
		o.ExitReason = func(string) string { return "" }
	}
	var checks []health.Check
	for _, d := range o.Group.Monitors {
		if o.Always && !d.Always {
			continue
		}
		look, err := m.look(&o, &d)
		if err != nil {
			return nil, futago.Errorf(futago.CodeInvalid, "monitor %s of group %s", d.Name, o.Group.Name).Wrap(err)
		}
		interval := d.Interval
		if interval == 0 {
			interval = futago.DefaultMonitorInterval
		}
		checks = append(checks, health.Check{
			Name: d.Name, Interval: interval.D(), Timeout: d.Timeout.D(), Failures: d.Retries + 1, Successes: 1, Look: look,
		})
	}
	m.checker = health.New(health.Options{Checks: checks, Changed: o.Changed, Logger: m.log})
	return m, nil
}

// Run looks until ctx ends. When it returns, no look is under way but those that hang.
func (m *Monitors) Run(ctx context.Context) {
	var events sync.WaitGroup
	defer events.Wait()
	if len(m.processes) > 0 {
		release, err := here.Use()
		defer release()
		if err != nil {
			m.log.Warn("exit statuses are unavailable, and restarted programs are detected only by polling", "err", err)
		}
		for _, p := range m.processes {
			p.life = ctx
			defer p.close()
		}
	}
	if len(m.links) > 0 {
		events.Go(func() {
			if err := link.Changes(ctx, func() {
				for _, name := range m.links {
					m.checker.LookNow(name)
				}
			}); err != nil {
				m.log.Warn("link notifications are unavailable; polling instead", "err", err)
			}
		})
	}
	for _, start := range m.starts {
		start(ctx)
	}
	m.checker.Run(ctx)
}

// Statuses returns the monitors in the order of the definition.
func (m *Monitors) Statuses() []futago.CheckStatus { return m.checker.Statuses() }

// Recheck runs a monitor's next check now.
func (m *Monitors) Recheck(monitor string) { m.checker.LookNow(monitor) }

// watchProcess makes the look of a process monitor.
func (m *Monitors) watchProcess(o *Options, d *futago.GroupMonitor) *process {
	p := &process{host: &here, spec: *d.Process, pid: o.PID, problem: o.Problem, reason: o.ExitReason, changed: func() { m.checker.LookNow(d.Name) }}
	m.processes = append(m.processes, p)
	return p
}

// watchLink makes the look of an interface monitor.
func (m *Monitors) watchLink(d *futago.GroupMonitor) link.Probe {
	if !slices.Contains(m.links, d.Name) {
		m.links = append(m.links, d.Name)
	}
	return link.Probe{Interfaces: []string{d.Interface.Name}}
}
