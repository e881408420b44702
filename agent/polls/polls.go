// Package polls keeps an agent's polls at the managers. Each manager has one, and holds it: the leader until there is an
// order, the others until they lead. So a switch of managers takes the agent no connection.
package polls

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/agent/uplink"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// Path is where managers take polls.
const Path = "/agent/v1/poll"

// proxyHold is how long polls are held where a proxy is on the way, unless the configuration says otherwise. Many close
// a connection that is quiet for a minute.
const proxyHold = 50 * time.Second

// Answer is what a manager says to a poll, before it is certain that this agent understands
// it all.
type Answer struct {
	futago.AgentOrders
	Topics []json.RawMessage `json:"topics"`
}

// Agent is who polls. Calls of Take and Fail do not overlap.
type Agent interface {
	// Say returns what the agent says of itself. It calls changed when that is not so any more, until ctx ends.
	Say(ctx context.Context, changed func()) futago.AgentPoll
	// Take takes orders that a manager gave to what the agent said. They may have come before, from another manager, too.
	Take(ctx context.Context, manager string, said *futago.AgentPoll, in *Answer) Taken
	// Settle waits for orders that end soon. The connection that brought them is free for that.
	Settle(ctx context.Context)
	// Fail is told why a poll has no answer, and whether no manager gives orders now.
	Fail(err error, alone bool)
}

// Taken is what became of orders.
type Taken int

// What becomes of orders.
const (
	Known Taken = iota // there was nothing new
	New
	Left // the agent is not any more what it said, and must hear again
)

// Options are what Run needs.
type Options struct {
	Agent    Agent
	Managers *uplink.Uplink
	// Hold and Interval are those of [config.Agent].
	Hold, Interval time.Duration
	// Awake ends the pause between two polls; may be nil.
	Awake <-chan struct{}
}

type keeper struct {
	Options
	turn  sync.Mutex // held while the agent takes an answer
	loops sync.WaitGroup

	mu    sync.Mutex // guards what follows, and the state of each loop
	all   map[string]*loop
	leads *loop  // who gave the last orders, or is said to lead
	gives *loop  // who gave the last orders, until it fails, ends or stops leading
	named string // as the leader, by another manager, when none of those that the agent knows gave orders
}

// Run polls until ctx ends. It never gives up on managers that do not answer.
func Run(ctx context.Context, o Options) {
	k := &keeper{Options: o, all: map[string]*loop{}}
	if k.Hold == config.DefaultAgent().Hold.D() && k.Managers.Proxied() {
		k.Hold = proxyHold
	}
	k.station(ctx)
	k.loops.Wait()
}

// stations are the managers that a poll is kept at: each of several. An agent that does not hold its polls, or
// knows one address only, polls whoever leads.
func (k *keeper) stations() []string {
	all := k.Managers.Managers()
	if k.Hold == 0 || len(all) < 2 {
		return []string{""}
	}
	if k.named != "" && !slices.Contains(all, k.named) {
		all = append(slices.Clip(all), k.named)
	}
	return all
}

// hint notes who leads by the word of this loop's manager. It does not matter while another one gives orders.
func (l *loop) hint(ctx context.Context, leader string) {
	l.mu.Lock()
	if leader != "" && (l.leads == nil || l.leads == l || !l.leads.stands) {
		if o := l.all[leader]; o != nil {
			l.leads = o
		} else {
			l.named = leader
		}
	}
	l.mu.Unlock()
	l.station(ctx)
}

// station starts a loop for each manager that has none. Those of others end by themselves.
func (k *keeper) station(ctx context.Context) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, manager := range k.stations() {
		if k.all[manager] == nil {
			l := &loop{keeper: k, manager: manager, kick: make(chan struct{}, 1)}
			k.all[manager] = l
			k.loops.Go(func() { l.run(ctx) })
		}
	}
}

// loop keeps the poll at one manager.
type loop struct {
	*keeper
	manager string        // "" for whichever leads
	kick    chan struct{} // ends a pause
	pause   time.Duration // after the last answer
	left    bool          // orders were, and are to come again at once
	came    bool          // it was answered once
	cut     time.Duration // how long the last poll took that broke off
	most    time.Duration // for which a poll may be held here, 0 while that is not known

	// mu guards what follows.
	term     uint64 // of its last orders
	stands   bool   // its last poll was answered
	led      bool   // it gave the last orders when it failed
	spare    bool   // the manager has another one's poll, under another address
	refused  bool   // its last poll failed for a lasting reason, and no orders have come since
	failures int    // polls in a row
	hints    int    // how many of the last of these said who leads
}

func (l *loop) run(ctx context.Context) {
	for ctx.Err() == nil && l.wanted() {
		if pause := l.poll(ctx); l.isSpare() {
			l.rest(ctx, pause)
		} else {
			l.wait(ctx, pause)
		}
		if l.overtaken() {
			l.wait(ctx, l.unhurried())
		}
	}
}

func (l *loop) wanted() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.spare = false
	if slices.Contains(l.stations(), l.manager) {
		return true
	}
	delete(l.all, l.manager)
	l.stands = false
	l.withdraw()
	return false
}

// wait reports whether the whole pause has passed.
func (l *loop) wait(ctx context.Context, pause time.Duration) bool {
	if pause <= 0 {
		return true
	}
	t := time.NewTimer(pause)
	defer t.Stop()
	select {
	case <-ctx.Done():
	case <-t.C:
		return true
	case <-l.kick:
	case <-l.Awake:
	}
	return false
}

// errChanged ends a poll that is held: what it said of the agent is not so any more.
var errChanged = errors.New("the agent has changed")

// poll asks for orders once, and returns how long to wait before the next time.
func (l *loop) poll(ctx context.Context) time.Duration {
	held, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	said := l.Agent.Say(held, func() { cancel(errChanged) })
	l.patience(&said)
	var in Answer
	var err error
	manager, asked := l.manager, time.Now()
	if manager != "" {
		var leader string
		leader, err = l.Managers.TryAt(held, manager, Path, said, &in, max(said.Hold, said.Park).D())
		l.hint(ctx, leader)
	} else {
		err = l.Managers.Try(held, Path, said, &in, said.Hold.D())
		manager = l.Managers.Manager()
	}
	took := time.Since(asked)
	switch {
	case ctx.Err() != nil, err != nil && errors.Is(context.Cause(held), errChanged):
		return 0
	case err != nil:
		l.cutOff(took)
		return l.failed(err)
	case in.Instead == futago.PollReplaced:
		l.answered(false)
		return spareRest
	case in.Instead != "":
		l.answered(true)
		if len(in.Managers) > 0 {
			l.hint(ctx, in.Managers[0])
		}
		return l.next(Known, took)
	case l.deposed(in.Term):
		l.answered(true)
		return l.next(Known, took)
	}
	l.ordered()
	l.turn.Lock()
	taken := l.Agent.Take(ctx, manager, &said, &in)
	l.turn.Unlock()
	l.station(ctx) // the managers may have moved
	if taken == New && l.Hold > 0 {
		l.settle(ctx)
	}
	return l.next(taken, took)
}

// settleAlone bounds the wait for new orders to end while no other manager has a poll: one that
// leads after a switch lets them start only when it knows the agent.
const settleAlone = 3 * time.Second

// settle has orders that end soon go before the next poll.
func (l *loop) settle(ctx context.Context) {
	l.mu.Lock()
	others := l.others()
	l.mu.Unlock()
	if !others {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, settleAlone)
		defer cancel()
	}
	l.Agent.Settle(ctx)
}

// patience says how long a poll may take. A manager that does not lead may keep it when another one is there, which
// tells who leads.
func (l *loop) patience(said *futago.AgentPoll) {
	l.mu.Lock()
	defer l.mu.Unlock()
	others := l.others()
	hold := l.Hold
	if l.most > 0 {
		hold = min(hold, l.most)
	}
	if l.stands && !l.left && (others || l.leads == l) { // else there is work that waits for an answer
		said.Hold = futago.Duration(hold)
	}
	if l.manager != "" && (others || said.Hold == 0) {
		said.Park = futago.Duration(hold)
	}
}

// others reports whether another manager keeps a poll. The caller holds mu.
func (l *loop) others() bool {
	for _, o := range l.all {
		if o != l && o.stands {
			return true
		}
	}
	return false
}

// answered notes that a manager is there, and whether it keeps this loop's polls.
func (l *loop) answered(keeps bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stands, l.spare, l.failures, l.hints, l.came = keeps, !keeps, 0, 0, true
	if l.refused = false; keeps {
		l.withdraw()
	}
}

// deposed records the term of a manager's orders, and reports whether the leader of a later term is in
// contact. A term counts no longer than that, because a restored or reverted cluster has an earlier one.
func (l *loop) deposed(term uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.term = term
	return l.gives != nil && term != 0 && term < l.gives.term
}

// ordered notes that a manager leads.
func (l *loop) ordered() {
	l.answered(true)
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, o := range l.all {
		o.refused = false
	}
	if l.leads, l.gives = l, l; l.manager != l.named {
		l.named = ""
	}
	if l.manager != "" {
		l.Managers.Lead(l.manager)
	}
}

// Bounds of the pause after an answer that came early and brought nothing new. A manager
// that repeats itself must not be asked without end.
const (
	firstRest = 50 * time.Millisecond
	lastRest  = 5 * time.Second
	noHaste   = 30 * time.Second // an answer that took longer needs none
)

// next is how long to wait after an answer that took some time.
func (l *loop) next(taken Taken, took time.Duration) time.Duration {
	l.left = taken == Left
	switch {
	case l.left:
		return 0
	case l.Hold == 0:
		return l.Interval
	case taken == New || took > min(l.Hold/2, noHaste):
		l.pause = 0
	case l.pause == 0:
		l.pause = firstRest
	default:
		l.pause = min(2*l.pause, lastRest)
	}
	return l.pause
}
