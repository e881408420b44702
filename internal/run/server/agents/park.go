package agents

import (
	"errors"
	"math/rand/v2"
	"net/netip"
	"time"

	"github.com/futago/futago/internal/futago"
)

// welcomeCost is how far apart parked polls are answered. The answer and the next poll take a manager about that much
// of one core, and others need it at that moment, too.
const welcomeCost = 300 * time.Microsecond

// parked is a poll that waits for this manager to lead. It is kept as it came, and may be old by then.
type parked struct {
	visit *visit
	agent futago.Agent
	poll  futago.AgentPoll // without its runs
	from  netip.Addr
}

// Errors of polls that are ended by the next one.
var (
	errReplaced = futago.Errorf(futago.CodeConflict, "superseded by a newer poll from this agent")
	errAnother  = futago.Errorf(futago.CodeConflict, "superseded by another process of this agent")
	errClosing  = futago.Errorf(futago.CodeUnavailable, "this manager is shutting down").WithAction("ask the other manager")
)

// replaced is why a poll is ended by a newer one.
func replaced(old, next *futago.AgentPoll) error {
	if old.Instance == next.Instance {
		return errReplaced
	}
	return errAnother
}

// refuse answers without orders.
func (v *visit) refuse(err error) {
	parks := !v.parkEnd.IsZero()
	switch {
	case parks && errors.Is(err, ErrNotLeading):
		v.answer(futago.AgentOrders{Instead: futago.PollParked}, nil)
	case parks && errors.Is(err, errReplaced):
		v.answer(futago.AgentOrders{Instead: futago.PollReplaced}, nil)
	default:
		v.answer(futago.AgentOrders{}, err)
	}
}

// park keeps a poll if this manager does not lead, and reports whether it has seen to its answer. One that
// is not to be held is answered at once: its agent knows then that the next one will be kept.
func (l *List) park(v *visit, a futago.Agent, p futago.AgentPoll, from netip.Addr) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.leads || v.parkEnd.IsZero():
		return false
	case l.closed:
		go v.refuse(errClosing)
	case p.Hold == 0:
		go v.refuse(ErrNotLeading)
	default:
		p.Runs = nil
		l.keep(&parked{v, a, p, from})
	}
	return true
}

// keep parks a poll in place of the agent's last one. The caller holds mu.
func (l *List) keep(k *parked) {
	id := k.agent.ID
	if last := l.parked[id]; last != nil && last.visit.timer.Stop() {
		if last.poll.Instance != k.poll.Instance {
			l.suspectClone(id, patience)
		}
		go last.visit.refuse(replaced(&last.poll, &k.poll))
	}
	l.parked[id] = k
	delete(l.departed, id)
	k.visit.timer = time.AfterFunc(time.Until(k.visit.parkEnd), func() {
		l.mu.Lock()
		if l.parked[id] == k {
			delete(l.parked, id)
		}
		l.mu.Unlock()
		k.visit.refuse(ErrNotLeading)
	})
}

// take returns the parked poll of an agent, nil when there is none or it is being answered.
func (l *List) take(id string) *parked {
	l.mu.Lock()
	defer l.mu.Unlock()
	k := l.parked[id]
	if k == nil || !k.visit.timer.Stop() {
		return nil
	}
	delete(l.parked, id)
	k.visit.timer = nil
	return k
}

// unpark answers parked polls as if they had just come, as long as this manager leads. What former processes
// of the agents have left behind is looked for with their next polls, which know better.
func (l *List) unpark(ids []string) {
	for i, id := range ids {
		if !l.Leads() {
			return
		}
		k := l.take(id)
		if k == nil {
			continue
		}
		if err := l.arrive(k.visit, k.agent, k.poll, k.from, true); err != nil {
			k.visit.refuse(err)
		} else {
			k.visit.look()
		}
		pace(i, welcomeCost)
	}
}

// Close answers all agents, and parks none any more: this manager is shut down.
func (l *List) Close() {
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	l.End()
	l.mu.Lock()
	defer l.mu.Unlock()
	for id, k := range l.parked {
		if k.visit.timer.Stop() {
			delete(l.parked, id)
			go k.visit.refuse(errClosing)
		}
	}
}

// spread is a little less than d: what made many agents poll at the same time must not keep them in step.
func spread(d futago.Duration) time.Duration {
	return d.D() - time.Duration(rand.Int64N(int64(d)/4+1))
}
