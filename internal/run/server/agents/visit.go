package agents

import (
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// visit is a poll that is being answered. While it waits, there is a timer and no
// goroutine, whose stack would be as large as all that is known of the agent.
type visit struct {
	list    *List
	agent   string // its id
	session *session
	number  uint64 // of the session's polls
	answer  func(futago.AgentOrders, error)
	end     time.Time // of its hold
	parkEnd time.Time // when it is answered where this manager leads no more; zero if it must not be parked

	// List.mu guards what follows.
	timer   *time.Timer
	waiting bool  // for the timer; else somebody looks at its orders
	news    bool  // there may be something new since that began
	over    error // why it must end
}

// settleTimeout bounds how long the first poll of an agent's process waits for the log.
const settleTimeout = 10 * time.Second

// settle has what a former process of the agent left behind ended.
func (v *visit) settle(p futago.AgentPoll) error {
	l, s := v.list, v.session
	l.mu.Lock()
	settled, a, nodes := s.settled, s.agent, s.serves
	if until := l.clones[a.ID]; !settled && time.Now().Before(until) {
		if settled = true; until.Before(v.end) { // left to the next poll
			v.end = until
		}
	}
	l.mu.Unlock()
	if settled {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), settleTimeout)
	defer cancel()
	if err := l.o.Runs.Restarted(ctx, a, p, nodes); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	s.settled = s.settled || s.poll.Instance == p.Instance
	return nil
}

// wake has the orders looked at. The caller holds mu.
//
//nolint:contextcheck // a poll outlives the request that brings it news
func (v *visit) wake() {
	v.news = true
	if v.waiting {
		v.waiting = false
		v.timer.Stop() // set to now, it would have the runtime go through the timers of all agents
		go v.look()
	}
}

// rouse is what the timer does. It may have been woken, or set anew, while it was running out.
func (v *visit) rouse() {
	v.list.mu.Lock()
	mine := v.waiting
	v.waiting = false
	v.list.mu.Unlock()
	if mine {
		v.look()
	}
}

// look answers the poll, or has it wait.
func (v *visit) look() {
	for {
		o, left, err := v.orders()
		if err != nil || left <= 0 {
			v.depart()
			if err != nil {
				v.refuse(err)
			} else {
				v.answer(o, nil)
			}
			return
		}
		if v.wait(left) {
			return
		}
	}
}

// wait reports whether the poll waits now: not when there has been news.
func (v *visit) wait(d time.Duration) bool {
	v.list.mu.Lock()
	defer v.list.mu.Unlock()
	if !v.news {
		v.list.land(v.session.agent.ID) // there is nothing for it
	}
	if v.news { // it may have been its turn
		return false
	}
	if v.waiting = true; v.timer == nil {
		v.timer = time.AfterFunc(d, v.rouse)
	} else {
		v.timer.Reset(d)
	}
	return true
}

// depart notes that a poll is answered. The next one comes within the agent's interval, or
// at once where polls are held.
func (v *visit) depart() {
	v.list.mu.Lock()
	defer v.list.mu.Unlock()
	s := v.session
	s.replied = time.Now()
	s.due = s.replied.Add(s.poll.Interval.D() + patience)
	if s.poll.Hold == 0 { // the next one may get lost
		s.due = s.due.Add(s.poll.Interval.D())
	}
	if s.here == v {
		s.here = nil
	}
}

// errLeft ends a poll that nobody waits for.
var errLeft = futago.Errorf(futago.CodeUnavailable, "the agent disconnected")

// How a poll ends whose agent leaves.
const (
	leftClosed = "its connection was closed"
	leftSilent = "its host does not answer"

	leftSucceeded = "its host was enrolled again"
)

// leave ends a poll whose agent has left before it had the answer.
func (v *visit) leave(silent bool) {
	l := v.list
	l.mu.Lock()
	defer l.mu.Unlock()
	v.over, v.news = errLeft, true // for whoever looks at its orders now, or takes it from the parked ones
	if k := l.parked[v.agent]; k != nil && k.visit == v && v.timer.Stop() {
		delete(l.parked, v.agent)
		l.departed[v.agent] = departure{k.agent, k.poll, time.Now()}
		return
	}
	s := v.session
	if s == nil || s.polls != v.number {
		return // it has come again
	}
	if !v.waiting { // it was being told of orders that it does not have now
		s.told, s.given = false, nil
	}
	v.waiting = false
	if v.timer != nil {
		v.timer.Stop()
	}
	if s.here == v {
		s.here = nil
	}
	s.replied = time.Now()
	s.left, s.due = leftClosed, time.Now().Add(s.poll.Interval.D()+patience)
	if silent { // if it were there, it would have come again: it notices silence earlier than we do
		s.left, s.due = leftSilent, time.Now().Add(patience)
	}
}

// orders returns what an agent is told if it is answered now, and how long that can wait:
// until the end of its hold, but not at all when there is something that it does not know.
func (v *visit) orders() (o futago.AgentOrders, left time.Duration, err error) {
	l, s := v.list, v.session
	many := l.o.Count() // all of them may be told to come again at once
	l.mu.Lock()
	v.news = false
	o.Facilities, o.Problem = s.serves, s.problem
	over := v.over
	l.mu.Unlock()
	if over != nil {
		return futago.AgentOrders{}, 0, over
	}
	if len(o.Facilities) > 0 {
		if o.Topics, err = l.topics(o.Facilities); err != nil {
			return o, 0, err
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if v.over != nil {
		return futago.AgentOrders{}, 0, v.over
	}
	now := time.Now()
	o.Topics = append(o.Topics, l.followed(o.Facilities)...)
	o.Topics = append(o.Topics, l.planTopics(s)...)
	o.Topics = append(o.Topics, l.realServerTopics(s)...)
	if len(o.Facilities) > 0 {
		// One that serves nothing now keeps what it knows of its files.
		if w, known := l.o.Runs.Watches(o.Facilities); known && w.Revision != s.poll.Watching {
			o.Topics = append(o.Topics, futago.Topic{Number: "watch " + w.Revision, Facility: o.Facilities[0], Watch: &w})
		}
	}
	o.Now, o.Managers, o.Spread = l.now().UTC(), l.ways, futago.Duration(time.Duration(many)*returnCost)
	next := s.next(o.Topics, now)
	if next.IsZero() || next.After(v.end) {
		next = v.end
	}
	if left = next.Sub(now); left <= 0 {
		s.tell(&o, now)
		if !slices.ContainsFunc(o.Topics, func(t futago.Topic) bool { return t.Run != nil }) {
			l.land(s.agent.ID) // it has no start to ask for
		}
	}
	return o, left, nil
}

// topicsTimeout bounds one look at the orders.
const topicsTimeout = 10 * time.Second

// topics must not take the manager down: no server stands around it that would catch a panic.
func (l *List) topics(nodes []futago.FacilityID) (topics []futago.Topic, err error) {
	defer func() {
		if p := recover(); p != nil {
			l.log.Error("panic while listing orders", "panic", p, "stack", string(debug.Stack()))
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	ctx, cancel := context.WithTimeout(context.Background(), topicsTimeout)
	defer cancel()
	return l.o.Runs.Topics(ctx, nodes)
}

// next is when the agent has to be told of one of the orders: now if it was not yet, zero
// when there are none.
func (s *session) next(topics []futago.Topic, now time.Time) (at time.Time) {
	if !s.told {
		return now
	}
	for i := range topics {
		given, ok := s.given[number(&topics[i])]
		if !ok {
			return now
		}
		if topics[i].Follow != nil {
			continue // it is prolonged, which makes it a new one
		}
		if again := given.Add(repeatAfter); at.IsZero() || again.Before(at) {
			at = again
		}
	}
	return at
}

// tell notes what the agent is told now. What it serves may have changed since that was
// read: then it is told once more.
func (s *session) tell(o *futago.AgentOrders, now time.Time) {
	s.told = slices.Equal(s.serves, o.Facilities) && s.problem == o.Problem
	s.given = nil
	if len(o.Topics) > 0 {
		s.given = make(map[string]time.Time, len(o.Topics))
	}
	for i := range o.Topics {
		s.given[number(&o.Topics[i])] = now
	}
}

// number tells orders apart. One to follow a run is another when it is prolonged.
func number(t *futago.Topic) string {
	if t.Follow != nil {
		return t.Number + t.Follow.Until.String()
	}
	return t.Number
}
