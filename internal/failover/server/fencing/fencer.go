// Package fencing runs on both managers. It checks the devices that can power off the peer's
// host, and uses them when the third vote or a failover group needs that host to be off.
package fencing

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
)

// Situation is what decides how long a manager waits before it fences.
type Situation struct {
	// Led: this manager was the last known leader.
	Led bool
	// Unhealthy: a health check of this host fails.
	Unhealthy bool
	// ControllerAnswers: the peer's controller does.
	ControllerAnswers bool
	// Maintenance: either manager is in maintenance. Both then wait longer, which keeps their order.
	Maintenance bool
}

// Cluster is the manager around a [Fencer].
type Cluster interface {
	// Devices returns those of the peer's host, in order, with sealed secrets.
	Devices(ctx context.Context) []fence.Device
	Call(ctx context.Context, d fence.Device, a fence.Action) (fence.Result, error)
	Situation() Situation
	// Healthy takes a fresh look at this host. That can take a second or two.
	Healthy() bool
	// PeerAnswers asks the peer's manager.
	PeerAnswers(ctx context.Context) bool
	VoteNeed() rule.Need
	// VerifyLeader returns nil if this manager leads now.
	VerifyLeader(ctx context.Context) error
	// Begin is called before an operation, and its result if that proves the host off.
	Begin() (proven func(context.Context))
	Report(s futago.Severity, message string)
}

// Fencer fences one manager's peer, or a node; see [Fencer.ForNode]. Its methods are safe for concurrent use.
type Fencer struct {
	cluster    Cluster
	self, peer futago.MemberID
	heartbeat  time.Duration
	path       string
	wake       chan struct{}
	drills     chan drillOrder
	// owed is the device that must power the host on again; see [attempt.restore].
	owed   *fence.Device
	owedAt time.Time

	mu        sync.Mutex // guards the fields below
	devices   []*device
	verdicts  verdicts
	groups    time.Time // since when a group waits for fencing
	contacts  uint64
	contactAt time.Time
	off       bool // confirmed, without contact since
	failure   string
	last      proof
	lastAt    time.Time
	drill     *fence.DrillResult
}

// New creates the fencer of manager self, with its [VerdictFile] at path.
func New(c Cluster, self futago.MemberID, heartbeat time.Duration, path string) *Fencer {
	return &Fencer{cluster: c, self: self, peer: self.Peer(), heartbeat: heartbeat, path: path, wake: make(chan struct{}, 1), drills: make(chan drillOrder)}
}

// Run works until ctx is done.
func (f *Fencer) Run(ctx context.Context) {
	f.loadVerdicts()
	var checks sync.WaitGroup
	defer checks.Wait()
	checks.Go(func() { f.watchDevices(ctx) })
	for {
		select {
		case <-ctx.Done():
			return
		case order := <-f.drills:
			f.runDrill(ctx, order)
		case <-f.wake:
			f.serve(ctx)
		}
	}
}

// Wake makes the fencer look at what is needed.
func (f *Fencer) Wake() {
	select {
	case f.wake <- struct{}{}:
	default:
	}
}

// Contact notes that the peer's host may run again.
func (f *Fencer) Contact() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.contacts++
	f.contactAt = time.Now()
	f.off, f.groups = false, time.Time{}
}

// Off reports whether the peer's host was confirmed off after the last contact.
func (f *Fencer) Off() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.off
}

// Lost is [Fencer.Off], unless a drill powered the host off.
func (f *Fencer) Lost() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.off && !f.last.drill
}

// GroupsWait says whether a failover group waits for the peer's host to be off.
func (f *Fencer) GroupsWait(wait bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case !wait || f.off:
		f.groups = time.Time{}
	case f.groups.IsZero():
		f.groups = time.Now()
		f.Wake()
	}
}

// demand is one period in which the peer's host must be fenced. The zero value is none.
type demand struct {
	since time.Time
	vote  bool // otherwise for groups
}

func (f *Fencer) demand() demand {
	if n := f.cluster.VoteNeed(); !n.Since.IsZero() && n.Refusal == nil {
		return demand{n.Since, true}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return demand{since: f.groups}
}

// proof is how the peer's host is known to be off.
type proof struct {
	by    futago.Fenced
	drill bool
	text  string
}

// begin returns what records that the host was off at some time after this call.
func (f *Fencer) begin() func(ctx context.Context, how proof) {
	f.mu.Lock()
	contacts := f.contacts
	f.mu.Unlock()
	proven := f.cluster.Begin()
	return func(ctx context.Context, how proof) {
		f.mu.Lock()
		f.off, f.groups, f.last, f.lastAt = f.contacts == contacts, time.Time{}, how, time.Now()
		f.mu.Unlock()
		proven(ctx)
		f.cluster.Report(futago.SeverityWarning, how.text)
	}
}

// Confirm takes an operator's word that the peer's host is off.
func (f *Fencer) Confirm(ctx context.Context, by string) error {
	confirmed := f.begin()
	if f.cluster.PeerAnswers(ctx) || f.cluster.Situation().ControllerAnswers {
		return futago.Errorf(futago.CodeConflict, "host %s answers, so it is not off", f.peer).WithAction("see futago status")
	}
	if err := f.cluster.VoteNeed().Refusal; err != nil {
		return err
	}
	if f.demand().since.IsZero() {
		return futago.Errorf(futago.CodeConflict, "nothing waits for host %s to be fenced", f.peer).WithAction("see futago status")
	}
	confirmed(ctx, proof{by: futago.FencedByOperator, text: fmt.Sprintf("%s confirmed that host %s is off", by, f.peer)})
	return nil
}

// Status describes the devices and what is being done with them.
func (f *Fencer) Status() fence.HostFencing {
	refusal, need := f.cluster.VoteNeed().Refusal, f.demand()
	waits := !need.since.IsZero()
	f.mu.Lock()
	defer f.mu.Unlock()
	s := fence.HostFencing{Host: f.peer, Pending: waits && refusal == nil, Last: f.last.text, LastAt: f.lastAt}
	s.LastBy, s.LastDrill = f.last.by, f.last.drill
	for _, d := range f.devices {
		s.Devices = append(s.Devices, f.judged(*d).health)
	}
	if f.drill != nil {
		s.Drill = new(*f.drill)
		s.Drill.Steps = slices.Clone(f.drill.Steps)
	}
	var keep futago.MemberID
	if need.vote {
		keep = f.self
	}
	confirm := clusterfact.ConfirmFence.New(f.peer, f.self, keep)
	switch {
	case refusal != nil:
		s.WaitingFact = fact.Of(refusal)
	case waits && f.failure != "":
		s.WaitingFact = clusterfact.FencingFails.New(f.peer, fact.Sentence(f.failure), confirm)
	case waits:
		s.WaitingFact = clusterfact.Fencing.New(f.peer, confirm)
	}
	s.Waiting = fact.Text(s.WaitingFact)
	return s
}
