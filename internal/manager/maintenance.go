package manager

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/beat"
	"github.com/futago/futago/internal/recovery/forecast"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

const (
	// maintenanceInterval is how often a leader looks whether it is in maintenance.
	maintenanceInterval = 500 * time.Millisecond
	// maintenanceMost is the longest one: who forgets to end it gets his alarms back.
	maintenanceMost = 30 * 24 * time.Hour
	// handoverPatience bounds the wait of whoever begins one for the handover.
	handoverPatience = 5 * time.Second
)

// maintenance returns what has not ended yet; none while there is no database.
func (m *Manager) maintenance(ctx context.Context) (active []futago.Maintenance) {
	s, err := m.session()
	if err != nil {
		return nil
	}
	all, err := s.store.Maintenance(ctx)
	if err != nil {
		m.log.Warn("cannot read the maintenance state", "err", err)
	}
	for _, w := range all {
		if w.Active(m.now()) {
			active = append(active, w)
		}
	}
	return active
}

// inMaintenance returns a manager's maintenance and whether there is one now.
func (m *Manager) inMaintenance(ctx context.Context, id futago.MemberID) (futago.Maintenance, bool) {
	return (&futago.ClusterStatus{Maintenance: m.maintenance(ctx)}).InMaintenance(id)
}

// heedMaintenance keeps this manager from leading while it is in maintenance and
// the other one can lead, until ctx ends. A handover that fails holds up writes, so
// the pauses between tries grow.
func (m *Manager) heedMaintenance(ctx context.Context) {
	pause := maintenanceInterval
	for sleep(ctx, pause); ctx.Err() == nil; sleep(ctx, beat.Shorten(pause, maintenanceInterval)) {
		if err := m.standAside(ctx); err != nil {
			pause = min(2*pause, restartMax)
			m.log.Warn("in maintenance, and still leading", "err", err, "again_in", pause)
			continue
		}
		pause = maintenanceInterval
	}
}

// standAside hands leadership over if this manager leads in maintenance and the
// other one can take it.
func (m *Manager) standAside(ctx context.Context) error {
	s, err := m.session()
	if err != nil || !s.raft.Acting() {
		return nil //nolint:nilerr // who does not lead has nothing to hand over
	}
	work, planned := m.inMaintenance(ctx, m.node.Member)
	if !planned {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	if !fit(m.ask(ctx, s, m.node.Member.Peer()), m.node.Member, s.machine.Applied().Index, m.registerStatus(s)) {
		return nil
	}
	return m.standDown(context.WithoutCancel(ctx), m.orderSwitchover(work.String()))
}

// fit reports whether a manager that was asked by the leader can take over: it
// follows in step, and could go on alone the next moment, when the leader's host is
// switched off. For that, a register must know both as holders.
func fit(other answer, leader futago.MemberID, applied uint64, register *futago.ThirdVoteStatus) bool {
	return other.err == nil && other.local.State == stateRunning && other.Leader == leader && other.Applied+caughtUp >= applied &&
		(register == nil || register.Holders == "a,b")
}

// PutMaintenance begins or changes a manager's maintenance, and waits for the
// other one to lead.
func (s clusterService) PutMaintenance(ctx context.Context, a service.Actor, w futago.Maintenance, force bool) (futago.Maintenance, error) {
	now := s.m.now()
	if a.Repeated {
		w.By, w.Until = a.Name, w.Until.UTC()
		return w, nil
	}
	if !w.Active(now) || w.Until.Sub(now) > maintenanceMost {
		return w, futago.Errorf(futago.CodeInvalid, "maintenance until %s: that is not within the next 30 days", w.Until.Format(time.RFC3339)).
			WithAction("give a time by which the work will be done; maintenance can be ended early")
	}
	w.By, w.Until = a.Name, w.Until.UTC()
	if w.Member.Peer() == "" {
		return w, s.m.services.Groups.MaintainNode(ctx, a, w.Member, &w)
	}
	if !force {
		if err := s.dispensable(ctx, w.Member); err != nil {
			return w, err
		}
	}
	if err := s.m.propose(ctx, &command.PutMaintenance{Maintenance: w}, a); err != nil || a.Floating {
		return w, err
	}
	ctx, cancel := context.WithTimeout(ctx, handoverPatience)
	defer cancel()
	for ctx.Err() == nil {
		// Who is elected acts a moment later.
		if leader := s.m.status(ctx).Leader; leader != "" && leader != w.Member {
			break
		}
		sleep(ctx, 20*time.Millisecond)
	}
	return w, nil
}

// dispensable refuses the maintenance of a manager whose host cannot be taken
// away now.
func (s clusterService) dispensable(ctx context.Context, id futago.MemberID) error {
	st := s.m.status(ctx)
	o, works := forecast.Of(&st, forecast.Options{}).Outcome(futago.Fault{Part: futago.PartHost, Member: id})
	if !works || o.Service == futago.ServiceGoesOn {
		return nil
	}
	e := futago.Errorf(futago.CodeConflict, "without manager %s the service would stop now", id).
		WithAction("see futago status for what is missing, or override this (--force)")
	if len(st.Findings) > 0 {
		e.Message += ": " + st.Findings[0]
	}
	return e
}

// EndMaintenance ends a manager's maintenance before its time.
func (s clusterService) EndMaintenance(ctx context.Context, a service.Actor, id futago.MemberID) error {
	if id.Peer() == "" {
		return s.m.services.Groups.MaintainNode(ctx, a, id, nil)
	}
	return s.m.propose(ctx, &command.EndMaintenance{Member: id}, a)
}
