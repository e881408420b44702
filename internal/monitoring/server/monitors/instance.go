package monitors

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/cpuqueue"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/checks"
	"github.com/futago/futago/internal/monitoring/server/calls"
	"github.com/futago/futago/internal/text/charset"
)

// maxInFlight bounds sockets and memory. Targets that timed out last time get only half,
// so that they cannot crowd out the others.
func maxInFlight() int64 { return min(10_000, memlimit.Capacity()/4/checkBytes) }

// instance is one monitor on one node.
type instance struct {
	target
	definition *definition
	policy     *monitoring.Policy
	host       *futago.Node
	assignment *monitoring.Assignment // nil if the leader checks
	schedule   *monitoring.Schedule   // Engine.mu guards the field

	via     futago.FacilityID // the relay, if any
	devices *deviceData       // what a relayed SNMP check was made with
	err     error             // why it has no credential, or the relay cannot be given the check

	credential *monitoring.Credential // that the check uses, if any; host has its SNMP settings
	// lacksAccount says that err is about a database's credential.
	lacksAccount bool

	inherited bool // it was in this leader's first configuration

	// variableSecrets masks the node's secret variables that the check uses. It is nil without any.
	variableSecrets *monitoring.Mask

	// These belong to the schedule.
	check   monitoring.Checker
	hanging bool
	resumed time.Time // the start or pause after which a query has awaited its round of scrapes

	// Engine.mu guards these.
	state     monitoring.State
	at        time.Time // of the latest result
	settled   time.Time // of the latest result that showed every problem
	awaited   time.Time // since when the next result is awaited
	inquiry   inquiry   // into why the agent has not sent it
	refreshed time.Time // when the messages of its alerts were last replaced
	stored    memory
	doubted   time.Time      // the end of the relay's outage during which the check failed
	demand    *demand        // for a fresh result, if any
	sources   []seriesSource // that have reported its labelled series
	sampling  sampling
	newCause  bool // the problem has another cause now, which an open alert must notify
	stopped   bool
	// explainers are those of the latest result's items, by key.
	explainers map[string][]alert.Explainer
	// outlived are the problems of its page's host and server during which the page last answered. They do not explain its failure.
	outlived   []alert.Subject
	eventPolls eventPolls
	// testsBattery says that its latest result has shown a UPS that does so.
	testsBattery bool
	// unit is the one in which its agent has last found the service.
	unit string
	// isUpgraded says that an upgrade had added or changed its monitor when it started.
	isUpgraded bool
	firstRun   *firstRun
	// isHurried says that another alert's message waits for this instance; see [config.hurry].
	isHurried bool
	// failedWithSession says that the latest check has failed although it could sign in.
	failedWithSession bool
}

func newInstance(d *definition, p *monitoring.Policy, n *futago.Node) *instance {
	in := &instance{target: target{d.Name, n.ID}, definition: d, policy: p, host: n, awaited: time.Now(), sampling: sampling{began: time.Now()}}
	if in.onOwnAgent() && !p.ChecksLocalhost() && d.err == nil {
		if check, err := d.For(n); err == nil { // otherwise the leader reports the error
			in.assignment = &monitoring.Assignment{
				Monitor: d.Name, Node: n.ID, Every: futago.Duration(d.Interval()), Timeout: futago.Duration(d.TimeLimit()),
				Calendar: d.Calendar, Check: check, Revision: digest(check), Unit: d.Unit,
			}
			if check.Log == nil {
				in.assignment.Selection = p.Selection()
			}
			if d.Kind.NamesBusiest {
				in.assignment.Limits = p.ThresholdsOf("")
			}
			if d.Kind.DecodesText {
				in.assignment.Charset = charset.OfNode(n.Variables)
			}
		}
	}
	return in
}

// onOwnAgent reports whether the node's own agent checks, unless the monitor names a relay. That of
// a Windows node stands in for WinRM if the node has no credentials.
func (in *instance) onOwnAgent() bool {
	d := in.definition
	return d.Kind.OnAgent || d.ChecksLocalhost() || d.Kind.OnWindowsAgent && in.host.Platform == futago.PlatformWindows && !monitoring.HasWinRM(in.host)
}

// relay returns the via of an instance whose node inherits one.
func (in *instance) relay(inherited futago.FacilityID) futago.FacilityID {
	if in.onOwnAgent() && !in.definition.Kind.OnAgent {
		return ""
	}
	return in.policy.Relay(inherited)
}

// patience is how long a result may take before it is overdue.
func (in *instance) patience() time.Duration {
	patience := 2*in.policy.Interval() + in.policy.TimeLimit() + staleMargin
	if in.policy.Log != nil {
		patience += monitoring.LogHeartbeat
	}
	return patience
}

func (in *instance) stop() {
	in.stopped = true
	if in.schedule != nil {
		in.schedule.Stop()
	}
}

func (e *Engine) start(ctx context.Context, in *instance, within time.Duration) {
	if in.assignment != nil {
		return
	}
	add := e.scheduler.Add
	if in.policy.PromQL != nil {
		add = e.scheduler.AddQuery
	}
	schedule := add(in.String(), in.policy.Interval(), within, func(due time.Time) { e.guardedCheck(ctx, in, e.afterResuming(ctx, in, due)) })
	e.mu.Lock()
	defer e.mu.Unlock()
	in.schedule = schedule
}

// wall converts the time of a timer to the manager's clock, which a simulation may have stepped.
func (e *Engine) wall(t time.Time) time.Time {
	return t.Add(time.Until(e.env.Now()).Round(time.Second))
}

// outsideCalendar reports whether an instance rests at the time of a timer. Most have no calendar, and need no clock.
func (e *Engine) outsideCalendar(c *config, in *instance, t time.Time) bool {
	return in.policy.Calendar != "" && !c.operates(in.policy.Calendar, e.wall(t))
}

func (e *Engine) check(ctx context.Context, in *instance, due time.Time) {
	running, at := e.inFlight.Add(1), e.wall(due)
	defer e.inFlight.Add(-1)
	switch {
	case !e.config.Load().operates(in.policy.Calendar, at):
		return
	case in.hanging && running > maxInFlight()/2:
		e.o.Metrics.skipped.Inc()
		return
	case running > maxInFlight():
		e.o.Metrics.skipped.Inc()
		e.observe(in, at, monitoring.Unknown(fmt.Sprintf("the check was skipped because %d others are in flight", maxInFlight())))
		return
	}
	if ctx.Err() != nil {
		return
	}
	if in.check == nil {
		in.check = e.checker(in)
	}
	start := time.Now()
	e.o.Metrics.lateness.Observe(start.Sub(due).Seconds())
	result := in.check.Run(ctx, in.policy.TimeLimit())
	in.hanging = time.Since(start) >= in.policy.TimeLimit()
	paused := in.hanging && start.Before(e.o.Outages.Resumed()) // the timeout is this host's fault
	if ctx.Err() == nil && !paused {
		result = e.explainRefusal(ctx, in, result)
		result = e.selected(in, result) // not in the shared queue, because patterns can be slow
		cpuqueue.Run(func() { e.evaluate(in, at, result, true) })
	}
}

func (e *Engine) checker(in *instance) monitoring.Checker {
	return e.checkerOfAll(in).Selecting(in.policy.Selection()).Masked(e.maskOf(in)).Masked(in.variableSecrets)
}

func (e *Engine) checkerOfAll(in *instance) monitoring.Checker {
	if in.lacksAccount {
		return func(context.Context) monitoring.Result {
			return monitoring.Unknown(in.err.Error()).WithoutSession(monitoring.Denied)
		}
	}
	if err := cmp.Or(in.definition.err, in.err); err != nil {
		return monitoring.Constant(err)
	}
	check, err := in.filledCheck(e.o.Keys)
	if err != nil {
		return monitoring.Constant(err)
	}
	if check.Call != nil {
		return calls.Checker(e.env, e.o.Outages, check.Call, in.monitor, in.node)
	}
	if check.Agent != nil {
		return e.endingInstallation(in.node, e.agentChecker(in, in.policy.Name != monitoring.AgentConnection, e.hasFailed(in)))
	}
	if check.PromQL != nil {
		return e.queryChecker(check.PromQL, in)
	}
	if check.Scrape != nil && check.Scrape.Targets != nil {
		return e.targetsChecker(check.Scrape, in)
	}
	if check.EventLog != nil {
		return e.eventLogChecker(in)
	}
	if check.SNMP != nil && check.SNMP.Profiled() && e.o.Checker == nil {
		return e.deviceChecker(check.SNMP.Table, in)
	}
	if check.SNMP != nil && check.SNMP.Named() {
		return e.namedSNMPChecker(*check.SNMP, in.host)
	}
	return e.networkChecker(&check, in.host)
}

func (e *Engine) networkChecker(c *monitoring.Check, n *futago.Node) monitoring.Checker {
	if e.o.Checker != nil {
		return e.o.Checker(c, n)
	}
	return checks.New(c, n, e.o.Keys)
}

// quietAgent is the age of a long poll from which an agent monitor asks for a new one.
const quietAgent = 30 * time.Second

// agentChecker checks a node's agent. With probe, it finds a hung one even if no results are overdue.
// It does not wait for an agent that an earlier leader has lost.
func (e *Engine) agentChecker(in *instance, probe, lost bool) monitoring.Checker {
	node, seen := in.node, lost
	return func(ctx context.Context) monitoring.Result {
		p := e.o.Agents.Presence(node)
		e.noteShutdown(node, p)
		seen = seen || p.Connected
		if probe && p.Connected && time.Since(p.Polled) >= quietAgent {
			e.o.Agents.Prod(node)
		}
		switch fault := e.relayFault(node, p); {
		case p.Doubt != "":
			return monitoring.Result{{Outcome: monitoring.Pending, Message: "waiting for the agent: " + p.Doubt}}
		case fault != "":
			return monitoring.Unknown(fault)
		case p.Connected && !p.Capable && len(e.config.Load().plans[node].assignments) > 0:
			return monitoring.Unknown("the agent is too old to run monitors; upgrade it")
		case p.Connected:
			return monitoring.Result{monitoring.Item{Message: "the agent is connected"}.With("connected", 1)}
		case !seen && e.installing(ctx, node):
			return monitoring.Result{{Outcome: monitoring.Pending, Message: "waiting for the agent to be installed"}}
		case p.Expected && !seen:
			return monitoring.Result{{Outcome: monitoring.Pending, Message: "waiting for the agent to connect to this leader"}}
		}
		missing := monitoring.Item{Outcome: monitoring.Failed, Message: p.Mismatch}.With("connected", 0)
		if p.Mismatch == "" {
			missing = missing.Saying(e.lostAgent(in, p))
		}
		return monitoring.Result{missing}
	}
}
