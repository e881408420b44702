package raftfsm

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

// Reign is how this member came to lead a term, as a line of moments. One that is
// not known is zero.
type Reign struct {
	Term uint64
	// From is who led before, and Heard when its last request came in. If that was
	// this member, Heard is when it had lost the lead.
	From  futago.MemberID
	Heard time.Time
	// Campaign is when it began to stand for election, Elected when it had won, and
	// Acting when all that was acknowledged before was applied.
	Campaign time.Time
	Elected  time.Time
	Acting   time.Time
	// Transferred: it stood because the leader handed over, or by [Node.Campaign],
	// and not because it had heard of no leader for too long.
	Transferred bool

	unanswered time.Duration // how long writes had already paused at Heard
}

// Phases returns how long it took from the last word of the leader before to the
// election, to its end, and until everything was applied.
func (r Reign) Phases() (detect, elect, barrier time.Duration) {
	if !r.Heard.IsZero() {
		detect = r.Campaign.Sub(r.Heard) + r.unanswered
	}
	return detect, r.Elected.Sub(r.Campaign), r.Acting.Sub(r.Elected)
}

// Loss is the end of a [Reign].
type Loss struct {
	Term uint64
	At   time.Time
	Why  LossReason
}

// LossReason is why a member leads no more, as far as the library tells.
type LossReason string

// The reasons.
const (
	LostHandedOver LossReason = "handed over"
	LostSurpassed  LossReason = "another member is in a higher term"
	LostMajority   LossReason = "no majority answers"
	LostLog        LossReason = "the log cannot be written"
	LostStopped    LossReason = "this member stops"
)

// turns lets many wait for the next turn of the leadership.
type turns struct {
	mu sync.Mutex
	ch chan struct{} // closed at the next one
}

// next returns a channel that is closed at the next turn. It must be taken before
// anybody looks at who leads.
func (t *turns) next() <-chan struct{} {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.ch == nil {
		t.ch = make(chan struct{})
	}
	return t.ch
}

func (t *turns) taken() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.ch != nil {
		close(t.ch)
		t.ch = nil
	}
}

// leadership follows Raft's leader channel until ctx ends.
func (n *Node) leadership(ctx context.Context) {
	defer n.abdicate(LostStopped)
	var again <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-n.raft.LeaderCh():
		case <-again:
		}
		// The channel holds the last news alone, and that may be old.
		term, leads := n.leads()
		if r := n.reign.Load(); r != nil && (!leads || r.Term != term) {
			n.abdicate(n.whyLost(r.Term))
		}
		n.turns.taken()
		if !leads {
			again = nil
			continue
		}
		if n.reign.Load() == nil {
			n.establish(ctx, term)
		}
		if n.member == futago.MemberW {
			// The third member has no listeners. It serves only until a manager can.
			if err := n.giveAway(ctx); err != nil && again == nil {
				n.log.Warn("the third member is the leader and has found no manager to transfer leadership to yet", "err", err)
			}
			again = time.After(n.timing.Heartbeat)
		}
	}
}

// leads returns this member's term, and whether it is its leader. No member wins a
// term twice, so that both are of one moment.
func (n *Node) leads() (term uint64, leads bool) {
	for {
		term = n.raft.CurrentTerm()
		leads = n.raft.State() == raft.Leader
		if n.raft.CurrentTerm() == term {
			return term, leads
		}
	}
}

func (n *Node) leadsIn(term uint64) bool {
	now, leads := n.leads()
	return leads && now == term
}

// establish makes this member act as the leader of term, once all that was
// acknowledged in earlier ones is applied.
func (n *Node) establish(ctx context.Context, term uint64) {
	r := n.contacts.won(term, time.Now())
	n.reign.Store(&r)
	if !n.awaitOwnTerm(ctx, term) || !n.raiseToFloor(ctx, term) {
		return // there are news in the leader channel
	}
	acts := r
	acts.Acting = time.Now()
	n.reign.Store(&acts)
	n.since.Store(n.cfg.Now().UnixNano())
	n.acting.Store(true)
	n.turns.taken()
	detect, elect, barrier := acts.Phases()
	n.log.Info("acting as leader", "term", term, "from", string(r.From), "transferred", r.Transferred,
		"detect", detect, "elect", elect, "barrier", barrier)
	if n.cfg.OnActing != nil {
		n.cfg.OnActing(acts)
	}
	if n.cfg.OnLeader != nil {
		n.cfg.OnLeader()
	}
}

// awaitActing reports whether this member acts as leader. One that has just been
// elected is about to, and so waited for, but no longer than a heartbeat time-out.
func (n *Node) awaitActing(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, n.timing.Heartbeat)
	defer cancel()
	for {
		turn := n.turns.next()
		if n.acting.Load() {
			return true
		}
		if n.raft.State() != raft.Leader {
			return false
		}
		select {
		case <-turn:
		case <-ctx.Done():
			return false
		case <-n.closed:
			return false
		}
	}
}

// awaitOwnTerm waits until an entry of term, which this member leads, is committed,
// and with it all before, and until the state machine has applied them. It reports
// whether that came to pass.
//
// The library's barrier would do the same with one more entry to write and to
// replicate; and one that is left in the library's queue at its shutdown is never
// answered.
func (n *Node) awaitOwnTerm(ctx context.Context, term uint64) bool {
	const longest = time.Millisecond
	for pause := longest / 16; n.leadsIn(term); pause = min(2*pause, longest) {
		if first, ok := n.logs.firstOf(term); ok && n.raft.CommitIndex() >= first {
			return n.awaitApplied(ctx, first) == nil && n.leadsIn(term)
		}
		select {
		case <-ctx.Done():
			return false
		case <-time.After(pause): // the library tells nobody of a commit
		}
	}
	return false
}

// abdicate ends this member's reign, if there is one.
func (n *Node) abdicate(why LossReason) {
	n.acting.Store(false)
	r := n.reign.Swap(nil)
	if r == nil {
		return
	}
	now := time.Now()
	n.contacts.lost(now)
	n.log.Info("this member no longer leads", "term", r.Term, "why", string(why))
	if n.cfg.OnLost != nil && !r.Acting.IsZero() {
		n.cfg.OnLost(Loss{Term: r.Term, At: now, Why: why})
	}
}

// whyLost judges the end of this member's leadership of term by what is left of it.
func (n *Node) whyLost(term uint64) LossReason {
	switch {
	case n.handedOver.Load() == term:
		return LostHandedOver
	case n.logs.failed.Load():
		return LostLog
	case n.raft.CurrentTerm() > term || n.contacts.surpassed(term):
		return LostSurpassed
	default:
		return LostMajority
	}
}

// observeLeader tells of leaders that this member hears of.
func (n *Node) observeLeader(ctx context.Context) {
	// Full when several come at once: one call serves them all.
	ch := make(chan raft.Observation, 1)
	o := raft.NewObserver(ch, false, func(o *raft.Observation) bool {
		l, ok := o.Data.(raft.LeaderObservation)
		return ok && l.LeaderID != "" && l.LeaderID != raft.ServerID(n.member)
	})
	n.raft.RegisterObserver(o)
	n.tasks.Go(func() {
		defer n.raft.DeregisterObserver(o)
		for {
			select {
			case <-ctx.Done():
				return
			case <-ch:
				n.turns.taken()
				if n.cfg.OnLeader != nil {
					n.cfg.OnLeader()
				}
			}
		}
	})
}
