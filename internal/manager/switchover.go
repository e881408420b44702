package manager

import (
	"cmp"
	"context"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/operationfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/operation"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
)

// switchover is the order to end a leadership term. It enters the log before the transfer begins,
// so the successor knows why it leads, and both managers can report the outcome.
type switchover struct {
	Term uint64          `json:"term"`
	To   futago.MemberID `json:"to"`
	At   time.Time       `json:"at"`
	// Planned is false for a drill that injects a fault.
	Planned bool   `json:"planned,omitzero"`
	Drill   bool   `json:"drill,omitzero"`
	Detail  string `json:"detail,omitempty"`
	// Failure is why the transfer has not begun.
	Failure *futago.Fact `json:"failure,omitzero"`
}

// switchovers has only the latest order. Its sequence has the same name.
const switchovers record.Class[switchover] = "switchover"

const (
	latestSwitchover = "latest"
	// switchoverLimit is when an order has failed unless a manager has taken over.
	switchoverLimit = 30 * time.Second
	// announcePatience is how long a transfer that no client has ordered waits for the log.
	announcePatience = time.Second
	// successorPatience is how long an unconfirmed transfer waits to see the successor lead.
	successorPatience = 3 * time.Second
)

// orderSwitchover returns the order to end this manager's term now.
func (m *Manager) orderSwitchover(detail string) switchover {
	return switchover{Term: m.pulse().Term, To: m.node.Member.Peer(), At: m.now().UTC(), Planned: true, Detail: detail}
}

// recordOrder commits an order.
func (m *Manager) recordOrder(ctx context.Context, a service.Actor, order switchover) error {
	a.Proposal = task.NewID()
	return m.services.WriteRecords(ctx, a, string(switchovers), func(b *record.Batch) error {
		return switchovers.Put(b, latestSwitchover, order)
	})
}

// standDown carries out an order that must not depend on the log.
func (m *Manager) standDown(ctx context.Context, order switchover) error {
	m.switching.Lock()
	defer m.switching.Unlock()
	a := service.Actor{Name: string(m.node.Member)}
	brief, cancel := context.WithTimeout(ctx, announcePatience)
	defer cancel()
	if err := m.recordOrder(brief, a, order); err != nil {
		m.log.Warn("the successor will have to ask why it leads", "err", err)
	}
	return m.carryOut(ctx, a, order)
}

// carryOut transfers the leadership as announced, and records a failure. The caller holds m.switching.
func (m *Manager) carryOut(ctx context.Context, a service.Actor, order switchover) error {
	if m.pulse().Term != order.Term {
		return m.awaitSuccessor(ctx, order)
	}
	m.commitSamples(ctx)
	defer m.releaseClients(ctx)()
	err := m.transferLeadership(ctx, gift{Cause: futago.CausePlanned, Detail: order.Detail, Drill: order.Drill})
	if err == nil {
		return nil
	}
	if futago.CodeOf(err) != futago.CodeUnavailable {
		return m.awaitSuccessor(ctx, order)
	}
	order.Failure = fact.Of(err)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), announcePatience)
	defer cancel()
	if unrecorded := m.recordOrder(ctx, a.Releasing(), order); unrecorded != nil {
		m.log.Warn("the failure of a switchover was not recorded", "err", unrecorded)
	}
	return err
}

// releaseClients lets the clients at a floating address have their replies before it moves. Call done after the transfer.
func (m *Manager) releaseClients(ctx context.Context) (done func()) {
	if m.api == nil {
		return func() {}
	}
	return m.api.api.Floating().Depart(ctx)
}

// awaitSuccessor decides a transfer whose result Raft has not confirmed.
func (m *Manager) awaitSuccessor(ctx context.Context, order switchover) error {
	ctx, cancel := context.WithTimeout(ctx, successorPatience)
	defer cancel()
	for ; ctx.Err() == nil; sleep(ctx, 20*time.Millisecond) {
		leader, _ := m.clusterService().Leader()
		if leader == order.To {
			return nil
		}
	}
	return operationfact.TransferUncertain.Error(futago.CodeUnknown, order.To)
}

// SwitchLeader implements [service.Cluster].
func (s clusterService) SwitchLeader(ctx context.Context, a service.Actor, to futago.MemberID) (futago.Progress, error) {
	m := s.m
	first, repeated := service.FirstReply[switchover](a)
	if repeated && first.Term != m.pulse().Term {
		return s.repeatedSwitchover(ctx, first)
	}
	leader, _ := s.Leader()
	if to != "" && to == leader {
		return operation.Succeeded(), nil
	}
	order := m.orderSwitchover("asked by " + a.Name)
	op := operation.Switchover(order.Term, order.To)
	if err := s.maySwitch(ctx); err != nil {
		return futago.Progress{}, err
	}
	if !m.switching.TryLock() { // another order ends the same term
		return op, m.joinSwitchover(ctx, a, order)
	}
	if err := m.recordOrder(ctx, service.Replying(a, order), order); err != nil {
		m.switching.Unlock()
		return futago.Progress{}, err
	}
	if !a.Floating {
		defer m.switching.Unlock()
		return operation.Judged(op, operation.Succeeded()), m.carryOut(ctx, a, order)
	}
	ctx = context.WithoutCancel(ctx)
	m.tasks.Go(func() {
		defer m.switching.Unlock()
		if err := m.carryOut(ctx, a, order); err != nil {
			m.log.Warn("the switchover has failed", "err", err)
		}
	})
	return op, nil
}

// joinSwitchover ties a request to the transfer in progress, so that its repetition does not switch back.
func (m *Manager) joinSwitchover(ctx context.Context, a service.Actor, order switchover) error {
	if a.Claim != nil && !a.Repeated {
		if err := m.clusterService().RecordClaim(ctx, service.Replying(a, order)); err != nil {
			return err
		}
	}
	if a.Floating {
		return nil
	}
	return m.awaitSuccessor(ctx, order)
}

// repeatedSwitchover answers a request whose term has ended.
func (s clusterService) repeatedSwitchover(ctx context.Context, first switchover) (futago.Progress, error) {
	p, err := s.Switchover(ctx, first.Term, first.To)
	if err == nil && p.Outcome == futago.OutcomeFailed {
		err = operationfact.NoTakeover.Error(futago.CodeConflict, first.To)
	}
	return p, err
}

// maySwitch refuses a switchover that cannot succeed, or would be undone.
func (s clusterService) maySwitch(ctx context.Context) error {
	ses, err := s.m.session()
	if err != nil {
		return err
	}
	if !ses.raft.Acting() {
		e := futago.Errorf(futago.CodeNotLeader, "member %s is not the leader", s.m.node.Member)
		id, api := s.Leader()
		if id == "" {
			return e.WithAction("see futago status")
		}
		e.Leader = id
		return e.WithAction("ask the leader: futago switch on the host of manager %s, or with --api %s", id, api)
	}
	work, planned := s.m.inMaintenance(ctx, s.m.node.Member.Peer())
	if planned {
		return futago.Errorf(futago.CodeConflict, "%s", work).
			WithAction("end that first: futago maintenance off --member %s", work.Member)
	}
	return s.m.refuseUnhealthyStandby(ctx)
}

// Switchover implements [service.Cluster].
func (s clusterService) Switchover(ctx context.Context, term uint64, to futago.MemberID) (futago.Progress, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.Progress{}, err
	}
	order, _, errOrder := switchovers.Get(ctx, ses.replica.Records(), latestSwitchover)
	next, errNext := s.successorOf(ctx, term)
	if err := cmp.Or(errOrder, errNext); err != nil {
		return futago.Progress{}, err
	}
	isLatest := order.Term == term
	overdue := s.m.now().Sub(order.At) > switchoverLimit && s.m.pulse().Term == term
	outcome := fact.Outcome(futago.OutcomeRunning, nil)
	switch {
	case isLatest && order.Failure != nil:
		outcome = fact.Outcome(futago.OutcomeFailed, order.Failure)
	case next == to:
		outcome = operation.Succeeded()
	case next != "", isLatest && overdue:
		outcome = fact.Outcome(futago.OutcomeFailed, operationfact.NoTakeover.New(to))
	case !isLatest && s.m.pulse().Term <= term:
		return futago.Progress{}, operationfact.NoSwitchover.Error(futago.CodeNotFound, term)
	}
	return operation.Judged(operation.Switchover(term, to), outcome), nil
}

// successorOf returns the first leader after a term, or "" if none is recorded.
func (s clusterService) successorOf(ctx context.Context, term uint64) (next futago.MemberID, _ error) {
	const page = 20
	for before := uint64(0); ; {
		list, err := s.Switches(ctx, before, page)
		for _, w := range list {
			if w.Term <= term {
				return next, err
			}
			next, before = w.To, w.Term
		}
		if err != nil || len(list) < page {
			return next, err
		}
	}
}

// announced returns the order by which this manager has become the leader of a term, if there is one.
func (m *Manager) announced(term uint64) (order switchover, found bool) {
	ses, err := m.session()
	if err != nil {
		return order, false
	}
	ctx, cancel := context.WithTimeout(context.Background(), proposeTimeout)
	defer cancel()
	order, found, err = switchovers.Get(ctx, ses.replica.Records(), latestSwitchover)
	if err != nil {
		m.log.Warn("cannot read the order of the last switchover", "err", err)
	}
	isValid := order.Planned && order.Failure == nil && m.now().Sub(order.At) < switchoverLimit
	return order, found && isValid && order.To == m.node.Member && order.Term+1 == term
}
