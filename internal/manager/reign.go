package manager

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/raftfsm"
)

// reigns is what this manager knows about the changes of leadership that concern it:
// why it stood for election, and why it gave the lead away. Together they explain a
// switch to people.
type reigns struct {
	mu       sync.Mutex // guards what follows
	campaign controllerlink.Campaign
	gave     *gift
	taken    futago.Switch        // the last one that this manager recorded
	acting   time.Time            // when it began to act in it
	address  controllerlink.Taken // the first time in a term that this host had the floating addresses
}

// record returns the last switch with all that is known of it. The caller holds mu.
func (g *reigns) record() futago.Switch {
	if g.address.Term == g.taken.Term && g.address.Term != 0 {
		g.taken.Address = futago.Duration(time.Since(g.acting) - controllerlink.Now().Sub(g.address.At))
	}
	return g.taken
}

// stand notes why this manager stands for election. When it does not, what was noted
// before is kept: it may stand already, for a process that dies again and again.
func (g *reigns) stand(c controllerlink.Campaign, campaign func() error) error {
	g.mu.Lock()
	before := g.campaign
	g.campaign = c
	g.mu.Unlock()
	err := campaign()
	if err != nil {
		g.mu.Lock()
		defer g.mu.Unlock()
		if g.campaign == c { // not explained meanwhile
			g.campaign = before
		}
	}
	return err
}

// gift is a lead that this manager has given to the other one.
type gift struct {
	Term   uint64       `json:"term"`
	Cause  futago.Cause `json:"cause"`
	Detail string       `json:"detail,omitempty"`
	Drill  bool         `json:"drill,omitzero"`
	// Ago is how long before the telling it was asked for.
	Ago   futago.Duration `json:"ago"`
	begun time.Time
}

// pulse is what the controller must know now.
func (m *Manager) pulse() *controllerlink.Pulse {
	s, err := m.session()
	if err != nil || s.replicating() == nil {
		return &controllerlink.Pulse{}
	}
	// Reading the two clocks takes time, and a process may stand still between. A right
	// that begins at a moment must not seem younger by that, and a wait not older.
	early := controllerlink.Now()
	p, busy := s.raft.Proof(), s.raft.Busy()
	now := time.Now()
	late := controllerlink.Now()
	proof := func(t time.Time) controllerlink.Instant { return instant(early, now, t) }
	wait := func(t time.Time) controllerlink.Instant { return instant(late, now, t) }
	return &controllerlink.Pulse{
		Term: p.Term, Leader: p.Leader, Acting: p.Acting, Fit: p.Fit,
		Elected: wait(p.Elected), Heard: wait(p.Heard), ByPeer: proof(p.ByPeer), ByThird: proof(p.ByThird),
		Writing: wait(busy.Writing), Applying: wait(busy.Applying),
	}
}

// instant is the moment t on the clock that showed at when the other one showed now.
func instant(at controllerlink.Instant, now, t time.Time) controllerlink.Instant {
	if t.IsZero() {
		return 0
	}
	return at.Before(now.Sub(t))
}

// campaign makes this manager stand for election, for its controller knows that the
// leader is dead.
func (m *Manager) campaign(c controllerlink.Campaign) {
	s, err := m.session()
	if err != nil || s.replicating() == nil {
		return // it could not lead
	}
	if s.raft.Acting() {
		s.raft.PeerDied()
		return
	}
	if err := m.reigns.stand(c, func() error { return s.raft.Campaign(c.Term, c.Leader) }); err != nil {
		m.log.Info("ignored the controller's request for an election", "dead", string(c.Leader), "term", c.Term, "err", err)
	}
}

// handOver gives leadership to the other manager and notes why.
func (m *Manager) handOver(ctx context.Context, cause futago.Cause, detail string) error {
	return m.transferLeadership(ctx, gift{Cause: cause, Detail: detail})
}

func (m *Manager) transferLeadership(ctx context.Context, why gift) error {
	s, err := m.session()
	if err != nil {
		return err
	}
	m.reigns.mu.Lock()
	why.Term, why.begun = s.raft.Proof().Term, time.Now()
	m.reigns.gave = &why
	m.reigns.mu.Unlock()
	return s.raft.Switch(ctx)
}

// stepsDown notes why this manager is about to give the lead away, if it has it: the end
// of its session hands over.
func (m *Manager) stepsDown(s *session, why error) {
	if !s.raft.Acting() {
		return
	}
	detail := why.Error()
	if e, ok := errors.AsType[*futago.Error](why); ok {
		detail = e.Message
	}
	m.reigns.mu.Lock()
	defer m.reigns.mu.Unlock()
	m.reigns.gave = &gift{Term: s.raft.Proof().Term, Cause: futago.CauseStepped, Detail: detail, begun: time.Now()}
}

// abandoned keeps this manager from leading while its controller hangs, for then nobody
// receives traps on this host or answers for the floating addresses. It returns when
// lives is closed. A handover holds up writes, so the pauses between them grow: where the
// other controller hangs, too, the lead comes back at once.
func (m *Manager) abandoned(ctx context.Context, lives <-chan struct{}) {
	m.log.Error("controller heartbeat timed out")
	first := m.cfg.Timing.Timers().Heartbeat
	for pause := first; ; {
		if m.acting() {
			err := m.handOver(ctx, futago.CauseHung, "the controller of its host sent no heartbeat")
			pause = min(2*pause, 16*first)
			if err != nil {
				m.log.Error("this manager still leads without its controller", "err", err, "again_in", pause)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-lives:
			m.log.Info("controller heartbeat resumed")
			return
		case <-time.After(pause):
		}
	}
}

// acting reports whether this manager acts as leader.
func (m *Manager) acting() bool {
	s, err := m.session()
	return err == nil && s.raft.Acting()
}

// given is the last lead that this manager gave away, for the other one to ask.
func (m *Manager) given() *gift {
	m.reigns.mu.Lock()
	defer m.reigns.mu.Unlock()
	if m.reigns.gave == nil {
		return nil
	}
	g := *m.reigns.gave
	g.Ago = futago.Duration(time.Since(g.begun))
	return &g
}

// acts records that this manager leads now, and why.
func (m *Manager) acts(r raftfsm.Reign) {
	m.tether.now()
	m.establishLeadership(r)
	m.tasks.Go(func() {
		detect, elect, barrier := r.Phases()
		s := futago.Switch{
			Term: r.Term, From: r.From, To: m.node.Member, At: m.now().Add(-time.Since(r.Acting)).UTC(), Cause: futago.CauseSilent,
			Detect: futago.Duration(detect), Elect: futago.Duration(elect), Barrier: futago.Duration(barrier),
		}
		if !m.fence.explain(&s, r) && !m.knowsWhy(&s, r) {
			order, planned := m.announced(r.Term)
			if planned && r.Transferred {
				s.Cause, s.Detail, s.Drill = futago.CausePlanned, order.Detail, order.Drill
			}
			if r.Transferred || !planned { // otherwise only the answer tells a slow transfer from a failure
				m.recordSwitch(s) // at once, for the answer may be late and this reign short
			}
			m.askWhy(&s, r)
		}
		m.reigns.mu.Lock()
		m.reigns.taken, m.reigns.acting = s, r.Acting
		s = m.reigns.record()
		m.reigns.mu.Unlock()
		m.recordSwitch(s)
	})
}

// knowsWhy finds the cause of a switch in what this host knows: from the controllers, or
// of itself. Otherwise it reports false, and a cause that can be seen from here.
func (m *Manager) knowsWhy(s *futago.Switch, r raftfsm.Reign) bool {
	if r.From == "" {
		m.startedAnew(s, r)
		return true
	}
	if r.From == m.node.Member { // lost, and won again
		if g := m.given(); g != nil {
			s.Cause, s.Detail, s.Drill = g.Cause, g.Detail, g.Drill
		}
		return true
	}
	m.reigns.mu.Lock()
	c := m.reigns.campaign
	m.reigns.campaign = controllerlink.Campaign{} // it explains one switch
	m.reigns.mu.Unlock()
	if c.Leader == r.From && r.Transferred {
		died := controllerlink.Now().Sub(c.Died)
		s.Drill = c.Drill
		s.Cause, s.Detail, s.Detect = c.Cause, c.Detail, futago.Duration(died-time.Since(r.Campaign))
		return true
	}
	if r.Transferred {
		s.Cause = futago.CauseStepped // of its own will, and it may not live to say why
	}
	return false
}

// startedAnew explains the lead of a member that has heard of no leader since its
// session began: the cluster has started, or this member alone, while its host stood.
func (m *Manager) startedAnew(s *futago.Switch, r raftfsm.Reign) {
	s.Cause = futago.CauseStarted
	ses, err := m.session()
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), askTimeout)
	defer cancel()
	before, err := ses.store.Switches(ctx, s.Term, 1)
	host := m.tether.host().Host
	if err != nil || len(before) == 0 {
		return
	}
	forced := takeover.Between(m.dir.Path(), before[0].Term, s.Term)
	if forced {
		defer func() { s.Detail = "an operator forced this with futago recover --lost or futago seize" }()
	}
	if last := before[0].To; host.StartedAt.IsZero() || host.StartedAt.After(before[0].At) {
		peer := m.node.Member.Peer()
		alone := m.dir.Node().Members[peer].API != "" && m.ask(ctx, ses, peer).err != nil
		switch {
		case alone && last == peer:
			s.From, s.Cause, s.Detail = last, futago.CauseSilent, "it has not answered since this manager started"
		case alone && last == m.node.Member && !forced:
			explainRestart(m, ses, s, r)
		case m.wasLost && !forced:
			explainLossOfAll(m, ses, s, r, last)
		case last == m.node.Member && !forced: // there is no other manager, or it has started too
			s.From = last
		}
		return
	}
	s.From, s.Cause = before[0].To, futago.CauseSilent
	if s.From != m.node.Member {
		return
	}
	// The outage began before this replica existed, so r covers only the election.
	if g := m.given(); g != nil && g.Term >= before[0].Term {
		s.Cause, s.Detail, s.Drill = g.Cause, g.Detail, g.Drill // the same process, in a new session
		s.Detect = futago.Duration(r.Campaign.Sub(g.begun))
	} else if host.Process.Restarts > 0 {
		s.Cause, s.Detail, s.Drill = host.Process.LastCause, host.Process.LastExit, host.Process.LastDrill
		if led := host.Process.LastLedAt; led.After(before[0].At) {
			s.Detect = futago.Duration(max(0, r.Campaign.Sub(led)))
		}
	}
}

// askWhy asks the manager that led before.
func (m *Manager) askWhy(s *futago.Switch, r raftfsm.Reign) {
	if g := m.askGiven(r.From); g != nil && g.Term < r.Term && g.Term+2 > r.Term {
		s.Cause, s.Detail, s.Drill = g.Cause, g.Detail, g.Drill
		if r.Transferred {
			s.Detect = g.Ago - futago.Duration(time.Since(r.Campaign))
		}
	}
}

// askGiven asks a manager why it leads no more; nil when it does not say.
func (m *Manager) askGiven(id futago.MemberID) *gift {
	ctx, cancel := context.WithTimeout(context.Background(), askTimeout)
	defer cancel()
	s, err := m.session()
	if err != nil {
		return nil
	}
	return m.ask(ctx, s, id).local.Gave
}

// lost notes why this manager leads no more, unless it has given the lead away.
func (m *Manager) lost(l raftfsm.Loss) {
	m.tether.now()
	m.revokeLeadership()
	m.reigns.mu.Lock()
	defer m.reigns.mu.Unlock()
	if g := m.reigns.gave; g == nil || g.Term != l.Term {
		m.reigns.gave = &gift{Term: l.Term, Cause: futago.CauseStepped, Detail: string(l.Why), begun: l.At}
	}
}

// addressTaken completes the record of the present leadership. What is told before the
// switch is explained waits for that; that the addresses were lost for a while and
// taken again is not a part of the switch.
func (m *Manager) addressTaken(t controllerlink.Taken) {
	m.reigns.mu.Lock()
	if t.Term <= m.reigns.address.Term {
		m.reigns.mu.Unlock()
		return
	}
	m.reigns.address = t
	s := m.reigns.record()
	m.reigns.mu.Unlock()
	if s.Term == t.Term {
		m.recordSwitch(s)
	}
}
