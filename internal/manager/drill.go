package manager

import (
	"context"
	"fmt"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/governor"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

// drillDelay is how long after the order a drill strikes, so that the answer is out.
const drillDelay = 200 * time.Millisecond

// Drill strikes this leader. What kills or freezes its process is its controller, which
// heeds nobody else.
func (s clusterService) Drill(ctx context.Context, a service.Actor, kind futago.DrillKind, force bool) (d futago.Drill, err error) {
	m := s.m
	if first, repeated := service.FirstReply[futago.Drill](a); repeated {
		return first, nil
	}
	if !m.acting() {
		id, api := s.Leader()
		e := futago.Errorf(futago.CodeNotLeader, "manager %s is not the leader, and a drill targets the leader", m.node.Member).
			WithAction("ask manager %s at %s", id, api)
		e.Leader = id
		return d, e
	}
	if err := s.mayDrill(ctx, force); err != nil {
		return d, err
	}
	d = futago.Drill{Kind: kind, Leader: m.node.Member, Term: m.pulse().Term, Promise: m.promise(kind)}
	does := map[futago.DrillKind]string{
		futago.DrillPlanned: "hands over", futago.DrillProcess: "is killed", futago.DrillFreeze: "is frozen",
	}[kind]
	order := m.orderSwitchover("drill by " + a.Name)
	order.Planned, order.Drill = kind == futago.DrillPlanned, true
	if err := m.recordOrder(ctx, service.Actor{Name: a.Name}, order); err != nil {
		return d, err
	}
	if err := s.m.propose(ctx, &command.Report{
		Member: m.node.Member, Topic: "drill", Severity: futago.SeverityNotice,
		Message: fmt.Sprintf("drill: manager %s %s, ordered by %s", m.node.Member, does, a.Name),
	}, service.Replying(a, d)); err != nil {
		return d, err
	}
	ctx = context.WithoutCancel(ctx)
	m.tasks.Go(func() {
		time.Sleep(drillDelay)
		if err := m.strike(ctx, kind, a.Name, order); err != nil {
			m.log.Error("the drill cannot start", "err", err)
		}
	})
	return d, nil
}

func (m *Manager) strike(ctx context.Context, kind futago.DrillKind, by string, order switchover) error {
	if kind == futago.DrillPlanned {
		m.switching.Lock()
		defer m.switching.Unlock()
		return m.carryOut(ctx, service.Actor{Name: by}, order)
	}
	defer m.releaseClients(ctx)()
	return m.tether.conn.Send(controllerlink.Message{Drill: &controllerlink.Drill{Kind: kind, By: by}})
}

// mayDrill refuses a drill that could become a failure.
func (s clusterService) mayDrill(ctx context.Context, force bool) error {
	st := s.m.status(ctx)
	if len(st.Maintenance) > 0 {
		return futago.Errorf(futago.CodeConflict, "%s", st.Maintenance[0]).WithAction("end that first: futago maintenance off --member %s", st.Maintenance[0].Member)
	}
	if st.Redundancy != futago.RedundancyFull && !force {
		e := futago.Errorf(futago.CodeConflict, "the redundancy is %s, and a drill could stop the service", st.Redundancy).
			WithAction("see futago status for what is missing, or override this (--force)")
		if len(st.Findings) > 0 {
			e.Message += ": " + st.Findings[0]
		}
		return e
	}
	list, err := s.Switches(ctx, 0, 1)
	if err != nil || len(list) == 0 || list[0].From == "" {
		return err
	}
	// So long, no failing check of a host leads to the next switch.
	if ago := s.m.now().Sub(list[0].At); ago < governor.FirstHold {
		return futago.Errorf(futago.CodeConflict, "the drill was refused: the last switch was %s ago", ago.Round(time.Second)).
			WithAction("wait until %s have passed", governor.FirstHold)
	}
	return nil
}

// promise is the longest time without service that the timing profile promises.
func (m *Manager) promise(kind futago.DrillKind) futago.Duration {
	p, ok := m.cfg.Timing.Promise()
	switch {
	case !ok:
		return 0
	case kind == futago.DrillPlanned:
		return p.Planned
	case kind == futago.DrillFreeze: // until it is killed, and then as ever
		return futago.Duration(m.cfg.Timing.Timers().Hang) + p.Process
	default:
		return p.Process
	}
}
