// Package agents knows the agents that come to the leading manager: which nodes each of
// them serves, and what it has to hear of. It holds their polls until there is something
// to do, wakes those that do not wait, and misses those that stop coming.
//
// Nothing of it is kept. A manager that does not lead parks polls, and answers them when it does: so the
// agents are there at once after a switch, and tell everything again.
package agents

import (
	"context"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// Index knows the nodes, and which of them an agent serves. It is safe for concurrent use, and answers from
// memory.
type Index interface {
	// Agent returns the nodes, and a problem that says why there are none, or not all that
	// the agent named.
	Agent(p futago.AgentPoll) (served []futago.FacilityID, problem string)
	// Node returns a node and whether there is one.
	Node(id futago.FacilityID) (futago.Node, bool)
	// Floats reports whether an address moves between hosts, with the leader or with a failover group.
	Floats(netip.Addr) bool
}

// Runs keeps the orders for agents. It is safe for concurrent use. Whoever changes what
// Topics returns tells [List.News] afterwards.
type Runs interface {
	// Topics returns the orders for the nodes that no agent has acted on yet.
	Topics(ctx context.Context, nodes []futago.FacilityID) ([]futago.Topic, error)
	StartRun(ctx context.Context, a futago.Agent, s futago.RunStart) (futago.RunGrant, error)
	// Granted reports whether an agent was allowed to start a run.
	Granted(ctx context.Context, a futago.Agent, run string) (bool, error)
	// EndRun keeps of texts and output what it has room for: no result is lost by its size.
	EndRun(ctx context.Context, a futago.Agent, r futago.RunResult) error
	// Restarted is told of the first poll of an agent's process, with the nodes that it
	// serves. It ends what earlier ones were granted there and p.Runs does not have: they
	// can say nothing of it any more.
	Restarted(ctx context.Context, a futago.Agent, p futago.AgentPoll, nodes []futago.FacilityID) error
	// Watches returns what the agent of the nodes is to look for, and whether that is known
	// yet. It answers from memory.
	Watches(nodes []futago.FacilityID) (o futago.WatchOrder, known bool)
}

// Options are what New needs.
type Options struct {
	Index Index
	Runs  Runs
	// Enrolled returns all agents that have a certificate and were not removed.
	Enrolled func(ctx context.Context) ([]futago.Agent, error)
	// Count is how many those are, from memory.
	Count func() int
	// Managers returns where agents find the managers.
	Managers func() []string
	// Report records an event, and does not wait.
	Report func(topic string, severity futago.Severity, message string)
	Logger *slog.Logger
	// Now is the time that agents' clocks are compared with; [time.Now] when nil.
	Now func() time.Time
}

const (
	// repeatAfter is when an agent hears again of an order that it has not acted on: the
	// answer may have got lost.
	repeatAfter = 10 * time.Second
	// returnCost is how far apart agents return. A TLS handshake and two polls take a
	// manager about a millisecond of one core, and others need it at that moment, too.
	returnCost = 800 * time.Microsecond
	// farewellCost is how far apart agents are sent away: whoever leads now needs this manager's disk.
	farewellCost = 100 * time.Microsecond
	// longHold is from when on it matters that polls do not end at the same time as those of other agents.
	longHold = time.Minute
	// together is how many agents are answered without a pause.
	together = 20
)

// pace keeps answers to many agents apart, and is called after answer number i.
func pace(i int, apart time.Duration) {
	if i%together == together-1 {
		time.Sleep(together * apart)
	}
}

// List is the agents that come. It is safe for concurrent use.
type List struct {
	o   Options
	log *slog.Logger

	mu      sync.Mutex // guards what follows, and all that is reachable from it
	leads   bool
	closed  bool                             // see Close
	parked  map[string]*parked               // by agent
	began   time.Time                        // when this manager began to lead
	counted bool                             // those that did not come back were looked for
	all     map[string]*session              // by agent
	serving map[futago.FacilityID][]*session // none that is missed
	doubled map[futago.FacilityID]bool       // told to be served by two
	back    []string                         // came again and not told yet
	follows map[string]*follow               // by run
	told    map[string]time.Time             // when somebody was last reported, by topic and name
	clones  map[string]time.Time             // by agent, see suspectClone; it outlasts a failover
	flow    flow
	ways    []string // to the managers, as agents are told; never changed in place

	departed   map[string]departure          // by agent; it outlasts a failover
	lost       map[futago.FacilityID]bool    // the nodes of departed agents that are no longer expected
	absences   map[futago.FacilityID]absence // of the nodes whose agent is missed
	mismatches *mismatches                   // nil until needed
}

// New returns a List that takes no agents yet, see [List.Begin].
func New(o Options) *List {
	l := &List{o: o, log: o.Logger.With("component", "agents"), parked: map[string]*parked{}, clones: map[string]time.Time{}, departed: map[string]departure{}}
	l.clear()
	return l
}

func (l *List) clear() {
	l.all, l.serving, l.doubled = map[string]*session{}, map[futago.FacilityID][]*session{}, map[futago.FacilityID]bool{}
	l.follows, l.back, l.told = map[string]*follow{}, nil, map[string]time.Time{}
	l.lost, l.mismatches = map[futago.FacilityID]bool{}, nil
	l.absences = map[futago.FacilityID]absence{}
	l.flow = flow{aloft: map[string]struct{}{}}
}

// Begin takes agents from now on: this manager leads. Those whose polls are parked are there already, and are
// answered one after the other when it has returned.
func (l *List) Begin() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.leads, l.began, l.counted, l.ways = true, time.Now(), false, l.o.Managers()
	go l.unpark(slices.Collect(maps.Keys(l.parked)))
}

// End forgets all agents: this manager leads no more. Polls that may be parked are. The other agents are sent
// away one after the other, when it has returned.
func (l *List) End() {
	l.mu.Lock()
	defer l.mu.Unlock()
	var held []*visit
	for _, s := range l.all {
		if s.here == nil || !s.here.waiting {
			s.dismiss(ErrNotLeading)
			continue
		}
		s.here.waiting = false // the timer finds nothing to do
		s.here.timer.Stop()
		if s.here.parkEnd.IsZero() || l.closed {
			held = append(held, s.here)
		} else {
			l.keep(&parked{s.here, s.agent, s.poll, s.from})
		}
	}
	why, apart := ErrNotLeading, farewellCost
	if l.closed {
		why, apart = errClosing, 0
	}
	go func() { // ends with the last one
		for i, v := range held {
			v.refuse(why)
			pace(i, apart)
		}
	}()
	for _, f := range l.follows {
		f.end(ErrNotLeading)
	}
	l.leads = false
	l.clear()
}

// ErrNotLeading is the answer to agents that came to the wrong manager.
var ErrNotLeading = futago.Errorf(futago.CodeUnavailable, "this manager is not the leader").WithAction("ask the other manager")

// session is an agent since it came to this manager.
type session struct {
	agent    futago.Agent
	poll     futago.AgentPoll // the last one, without its runs
	from     netip.Addr
	since    time.Time // it has come without a gap, and as the same process
	last     time.Time // it came last
	replied  time.Time // its last poll was answered, or broke off
	due      time.Time // it is missed, unless it is here
	missed   bool
	left     string        // how its last poll ended when it was not answered
	polls    uint64        // how many there were
	mixed    bool          // one was held for a random time, see arrive
	offset   time.Duration // its clock minus ours
	timed    bool          // offset was measured
	clock    clockReading  // the offset that its status shows
	serves   []futago.FacilityID
	served   []futago.FacilityID // before, and no more
	problem  string
	told     bool                 // it knows what it serves
	settled  bool                 // what its former processes left behind was looked for
	given    map[string]time.Time // orders of the last answer, and when that was
	here     *visit               // nil while none of its polls is held
	queued   bool                 // it waits for its turn, see flow
	woken    time.Time            // by a datagram, since its last poll
	former   string               // the instance before this one
	stopped  string               // the instance that has announced its stop
	shutdown shutdown             // what it said of its host then
	reported time.Time            // when its last monitoring request arrived
	twin     netip.Addr           // where that one still comes from, although there is a newer one
}

// dismiss ends a poll that is held. The caller holds mu.
func (s *session) dismiss(why error) {
	if s.here != nil {
		s.here.over = why
		s.here.wake()
		s.here = nil
	}
}

// Poll answers an agent by one call of answer, on any goroutine: at once when there is
// something that it does not know, else after p.Hold, which the caller bounds, or a little
// less. from is where it connects from.
//
// Errors: CodeInvalid, CodeConflict when another process uses the same certificate,
// CodeUnauthorized when the agent is removed meanwhile, [ErrNotLeading], and those of [Runs].
//
// left is for the caller to say, once, that the agent has left and will not have the answer: silent if its host does not
// answer any more. The answer may not come then.
func (l *List) Poll(a futago.Agent, p futago.AgentPoll, from netip.Addr, answer func(futago.AgentOrders, error)) (left func(silent bool)) {
	v := &visit{list: l, answer: answer, agent: a.ID}
	if err := checkPoll(&p); err != nil {
		answer(futago.AgentOrders{}, err)
		return v.leave
	}
	l.tellWays() // an agent that has just enrolled may know a manager that joined since the last sweep
	if p.Trial {
		answer(l.try(a, p))
		return v.leave
	}
	now := time.Now()
	v.end = now.Add(spread(p.Hold))
	if p.Park > 0 {
		v.parkEnd = now.Add(spread(p.Park))
	}
	if l.park(v, a, p, from) {
		return v.leave
	}
	err := l.arrive(v, a, p, from, false)
	if err == nil {
		if err = v.settle(p); err == nil {
			v.look()
			return v.leave
		}
		v.depart()
	}
	v.refuse(err)
	return v.leave
}

// try returns what an agent would serve.
func (l *List) try(a futago.Agent, p futago.AgentPoll) (o futago.AgentOrders, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.leads {
		return o, ErrNotLeading
	}
	if p.Stopping && l.all[a.ID] != nil {
		l.all[a.ID].stopped = p.Instance
		l.all[a.ID].shutdown = shutdown{monitoring.Shutdown(p.Shutdown), time.Now()}
	}
	o.Now, o.Managers = time.Now().UTC(), l.ways
	o.Facilities, o.Problem = l.mayServe(a, p)
	o.Problem = join(o.Problem, l.rivals(a, p, o.Facilities))
	if o.Prompted = true; l.all[a.ID] != nil {
		l.all[a.ID].askAgain()
	}
	return o, nil
}

// arrive makes a poll the agent's present one. One that was parked is old: it does not count when the agent has come
// since, and says nothing of its clock.
func (l *List) arrive(v *visit, a futago.Agent, p futago.AgentPoll, from netip.Addr, old bool) error {
	now := time.Now()
	p.Runs = nil
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.leads {
		return ErrNotLeading
	}
	s := l.all[a.ID]
	if v.over != nil { // it has left while it was parked
		return v.over
	}
	if old && s != nil {
		return replaced(&p, &s.poll)
	}
	if s == nil {
		s = &session{since: now}
		l.all[a.ID] = s
		l.endClone(a, from)
		defer l.succeed(s)
		if l.counted && a.EnrolledAt.Before(l.began) { // it was reported as not connected
			l.back = append(l.back, a.Name)
		}
	} else if err := l.again(s, p, from, now); err != nil {
		return err
	}
	s.dismiss(replaced(&s.poll, &p))
	if p.Hold.D() > longHold && s.told && !s.mixed {
		// Thousands may have come at the same time. From now on they come evenly.
		s.mixed, v.end = true, now.Add(rand.N(p.Hold.D()))
	}
	serves, problem := l.mayServe(a, p)
	if p.Instance == s.poll.Instance { // an agent that was stopped claimed nothing meanwhile
		l.findDoubles(s, serves)
	}
	s.agent, s.poll, s.from, s.last, s.woken = a, p, from, now, time.Time{}
	if !old {
		s.offset, s.timed = p.Now.Sub(l.now()), true
		s.clock.add(s.offset, now)
	}
	l.assign(s, serves, problem)
	s.polls++
	s.left, s.here, v.session, v.number = "", v, s, s.polls
	return nil
}

// again looks what has become of an agent since its last poll.
func (l *List) again(s *session, p futago.AgentPoll, from netip.Addr, now time.Time) error {
	var twin netip.Addr
	switch {
	case s.missed:
		s.missed, s.since = false, now
		l.back = append(l.back, s.agent.Name)
	case p.Instance != s.poll.Instance && p.Instance != s.former:
		if s.here != nil { // a live process polls again at once
			l.suspectClone(s.agent.ID, patience)
		} else if from != s.from {
			l.suspectClone(s.agent.ID, s.due.Sub(now))
		}
	case p.Instance == s.former:
		l.suspectClone(s.agent.ID, 2*p.Interval.D()+patience)
		// A restarted process does not come back, so there are two.
		if !s.twin.IsValid() {
			l.report("agent-twice", s.agent.ID, "agent "+s.agent.Name+" runs twice with one certificate, at "+s.from.String()+" and "+from.String()+
				": re-enrol the cloned host (futago agent enrol --force)")
		}
		if !l.isOriginal(s, p) {
			s.twin = from
			return futago.Errorf(futago.CodeConflict, "another process uses this agent's certificate, at %s", s.from).
				WithAction("if this host is a copy of that one, re-enrol it (futago agent enrol --force)")
		}
		twin = s.from
	}
	if p.Instance != s.poll.Instance {
		s.former, s.twin, s.since, s.given = s.poll.Instance, twin, now, nil
		s.told, s.settled = false, false
	}
	return nil
}
