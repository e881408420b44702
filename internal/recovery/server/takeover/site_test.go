package takeover_test

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// The violations.
const (
	fileLost      = "an acknowledged file is lost without accept-loss"
	ranTwice      = "a job has run twice"
	repairedTwice = "a job channel has started two jobs for one fault"
	notLoaded     = "a file is neither loaded nor named"
	onTwoHosts    = "the group runs on two hosts"
)

// The rules that a control disables.
const (
	stamps     = "stamps"
	commonStep = "the common step"
	hostWait   = "the wait for a silent host"
	movedNodes = "the progress of a moving node"
)

// site is a cluster with a mirrored group, a trigger of each kind, monitors, a rule, job channels and a destination.
// It has its own ledger of what has happened outside the log.
type site struct {
	*tasktest.Sim
	without string
	ops     *tasktest.Receiver
	agent   *agent
	mover   *mover

	a, b      *host
	connected bool
	started   []futago.Run // by the agent, which ends them in the next round
	lastEvent time.Time
	spooled   []event // what a host that is cut off has received
	checks    atomic.Int64
	// broken makes the monitor ping fail, and faults counts how often that began.
	broken atomic.Bool
	faults int

	acknowledged                map[int]bool
	written, starts, fullCopies int
	webStops                    int
	ran                         map[string]int
	waived, violations          map[string]bool
}

type event struct {
	text string
	at   time.Time
}

func read[T any](s *tasktest.Sim, text string) T {
	v, err := yamljson.ReadOne[T]([]byte(text))
	s.Must(err)
	return v
}

func newSite(s *tasktest.Sim, without string) *site {
	w := &site{
		Sim: s, without: without, ops: s.RouteAll(), a: &host{id: tasktest.A, disks: newDisks()}, b: &host{id: tasktest.B, disks: newDisks()},
		acknowledged: map[int]bool{}, ran: map[string]int{}, waived: map[string]bool{}, violations: map[string]bool{},
	}
	w.a.peer, w.b.peer = w.b, w.a
	w.boot(w.a)
	w.boot(w.b)
	s.AddNodes("n1")
	w.agent = newAgent(s)
	w.mover = newMover(w)
	s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
		w.checks.Add(1)
		if w.broken.Load() {
			return monitoring.Result{{Outcome: monitoring.Failed}}
		}
		return monitoring.Result{{}}
	})
	s.Set(monitoring.Monitors, `{"name":"ping","on":"n1","every":"5s","ping":{}}`)
	for _, p := range []command.Proposal{
		&command.PutGroup{Group: read[futago.Group](s, "{name: files, hosts: [b, a], resources: [{name: mirror, drbd: {resource: data}}]}")},
		&command.PutJobUnit{Unit: read[futago.JobUnit](s, "{id: load, jobs: [{id: x, on: n1, run: {command: x}}, {id: y, when: {job: x}, on: n1, run: {command: y}}]}")},
		&command.PutJobUnit{Unit: read[futago.JobUnit](s, "{id: react, jobs: [{id: z, on: n1, run: {command: 'z {{trigger.message}}'}}]}")},
		&command.PutJobUnit{Unit: read[futago.JobUnit](s, "{id: import, jobs: [{id: f, on: n1, run: {command: 'f {{trigger.path}}'}}]}")},
		&command.PutJobUnit{Unit: read[futago.JobUnit](s, "{id: repair, jobs: [{id: r, on: n1, run: {command: r}}]}")},
		&command.PutTrigger{Trigger: read[futago.Trigger](s, "{name: inbox, start: {unit: import}, file: {on: n1, path: '"+w.agent.inbox+"/*.csv', settled: 1s}}")},
		&command.PutTrigger{Trigger: read[futago.Trigger](s, "{name: shared, start: {unit: import}, file: {on: x, path: '"+w.mover.dir+"/*.dat', settled: 1s}}")},
		&command.PutTrigger{Trigger: read[futago.Trigger](s, "{name: minutely, start: {unit: load}, schedule: {cron: '* * * * *', time_zone: UTC}}")},
		&command.PutTrigger{Trigger: read[futago.Trigger](s, "{name: orders, start: {unit: react}, event: {pattern: order}, late: 1h, limit: {sessions: 100, within: 1m}}")},
	} {
		s.Must(s.Propose(p))
	}
	s.Set(eventrule.Rules, `{"name":"order","event":{"pattern":"order"},"key":"${message}"}`)
	s.Set(notify.Channels, `{"name":"repair","job":{"unit":"repair"}}`)
	s.Set(alert.Routes, `{"name":"repair","alerts":["ping","order"],"channels":["repair"],"group_wait":"0s"}`)
	w.until("a healthy mirror", w.healthy)
	if w.b.grant == 0 { // host a has reported a current copy first
		w.operate(futago.GroupVerbMove, w.b.id)
		w.until("the group on host b", func() bool { return w.b.grant != 0 })
	}
	w.pass(5*time.Second, 10*time.Second)
	return w
}

func (w *site) require(holds bool, violation string) {
	if !holds {
		w.violations[violation] = true
	}
}

// round lets everything outside the managers take one step.
func (w *site) round() {
	time.Sleep(200 * time.Millisecond)
	for _, h := range []*host{w.a, w.b} {
		if !h.off && !h.cut {
			w.report(h)
		}
		if !h.off {
			w.work(h)
			w.keep(h)
			w.write(h)
		}
		w.require(h.grant == 0 || h.peer.grant == 0, onTwoHosts)
	}
	w.connect()
	w.agent.step()
	w.mover.step()
	w.runCommands()
	if time.Since(w.lastEvent) > 20*time.Second {
		w.lastEvent = time.Now()
		e := event{fmt.Sprint("order ", w.lastEvent.Unix()), w.lastEvent}
		w.deliver(e)
		if w.a.cut {
			w.spooled = append(w.spooled, e)
		}
	}
}

func (w *site) deliver(e event) {
	from := netip.MustParseAddrPort("192.0.2.1:1")
	body := command.AppendTrap(nil, &futago.Trap{Kind: futago.KindSyslog, Transport: futago.TransportUDP, Message: e.text, Source: from})
	now := time.Now().UnixNano()
	data, err := command.Encode(&command.TrapBatch{
		Member: tasktest.A, Spool: task.NewID(), First: 1, Watermark: now, ProposedAt: now,
		Bodies: []command.Body{{Key: futago.NewKey(futago.KindSyslog, from.Addr(), body), Kind: futago.KindSyslog, Source: from.Addr(), Trap: body}},
		Copies: []command.Copy{{At: e.at.UnixNano()}},
	})
	w.Must(cmp.Or(err, w.Commit(data)))
}

// runCommands is an agent that remembers no earlier run, so that only the managers prevent a second one.
func (w *site) runCommands() {
	for _, r := range w.started {
		_ = w.Propose(&command.EndRun{Result: futago.RunResult{Run: r.Name, Facility: r.Facility, Request: "r", End: futago.RunExited}}) // the log may have lost it
	}
	page, err := w.Replica().Store.Runs(w.Context(), futago.RunQuery{State: futago.RunStateOrdered, Limit: futago.MaxPage})
	w.Must(err)
	w.started = nil
	for _, r := range page.Runs {
		s, err := w.Replica().Store.Session(w.Context(), r.Batch.Order.Session)
		w.Must(err)
		if w.Propose(&command.StartRun{Start: futago.RunStart{Run: r.Name, Facility: r.Facility, Request: "r"}}) != nil {
			continue
		}
		w.started = append(w.started, r)
		job := fmt.Sprint(r.Batch.Order.Command, s.Start.Trigger.Due.Unix(), s.Start.Trigger.Values["message"])
		if s.Start.Unit.ID == "import" {
			job = s.Start.Trigger.Values["file"]
			w.mover.remember(&r, s.Start.Work.ID)
		}
		if s.Start.Trigger.Values["name"] == "ping" {
			job = w.repair()
		}
		w.ran[job]++
		w.require(w.ran[job] == 1, ranTwice)
		w.require(w.ran[w.repair()] <= 1, repairedTwice)
	}
}

// breakNode begins a fault that its repair does not end.
func (w *site) breakNode() {
	w.faults++
	w.broken.Store(true)
}

// repair names the job for the latest fault.
func (w *site) repair() string { return fmt.Sprint("repair ", w.faults) }

func (w *site) pass(least, most time.Duration) {
	for end := time.Now().Add(least + w.Within(most-least)); time.Now().Before(end); {
		w.round()
	}
}

// until continues until something holds, or a control has found its violation.
func (w *site) until(what string, holds func() bool) {
	w.Helper()
	for end := time.Now().Add(3 * time.Minute); !holds() && len(w.violations) == 0; w.round() {
		if time.Now().After(end) {
			w.Fatalf("waited for %s\n%+v\n%+v\n%+v\n%+v", what, w.state(), w.read(w.a), w.read(w.b), w.Alerts(alert.Query{}))
		}
	}
}

func (w *site) state() futago.GroupState {
	s, err := w.Replica().Store.GroupState(w.Context(), "files")
	w.Must(err)
	return s
}

func (w *site) serves() bool { return w.a.grant != 0 || w.b.grant != 0 }

func (w *site) healthy() bool {
	r := w.state().Mirror
	return w.serves() && w.connected && r.Resource != "" && r.Outdated == ""
}

func (w *site) operate(verb futago.GroupVerb, h futago.MemberID) {
	g, err := w.Replica().Store.Group(w.Context(), "files")
	w.Must(err)
	w.Await("the operation", func() error {
		next, err := placement.Operate(g, w.state(), futago.GroupWord{Verb: verb, Host: h}, "test", time.Now())
		w.Must(err)
		return w.Propose(&command.StepGroup{State: next})
	})
}

// confirmOff is futago groups release --confirm-off.
func (w *site) confirmOff(h *host) {
	list, err := w.Replica().Store.GroupHosts(w.Context())
	w.Must(err)
	for _, s := range list {
		if s.Host == h.id {
			s.Step++
			s.Unconfirmed = false
			w.Must(w.Propose(&command.StepGroupHost{State: s}))
		}
	}
}

func (w *site) acceptLoss(keep *host) {
	w.acknowledged = maps.Clone(keep.files)
	w.operate(mirror.AcceptLoss, keep.id)
	w.until("the accepted copy to serve", w.serves)
	w.pass(5*time.Second, 10*time.Second)
}

func (w *site) decisions() []*futago.Fact {
	list, err := takeover.Decisions(w.Context(), w.Replica())
	w.Must(err)
	return list
}

// decide follows the advice of the status about jobs: it stops what is held, and waives what is unknown.
func (w *site) decide() {
	page, err := w.Replica().Store.Sessions(w.Context(), futago.SessionQuery{Open: true})
	w.Must(err)
	for _, s := range page.Sessions {
		if s.Whole.Held {
			_, err := w.Services().Jobs.OperateSession(w.Context(), tasktest.Actor(), futago.JobOperation{Session: s.ID, Job: s.Unit, Verb: futago.JobVerbStop})
			w.Must(err)
		}
	}
	w.round()
	list, err := ledger.Ledger{Replica: w.Replica()}.List(w.Context(), "")
	w.Must(err)
	for _, x := range list {
		if x.State == "unknown" {
			w.waived[filepath.Base(x.Inputs["trigger.path"])] = true
			_, err := w.Services().Jobs.OperateWork(w.Context(), tasktest.Actor(), x.ID, work.WorkOperation{Verb: work.VerbWaive, Comment: "checked"})
			w.Must(err)
		}
	}
}
