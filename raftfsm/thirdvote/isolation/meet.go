package isolation

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// errOut: the other manager's disk takes no copy.
var errOut = errors.New("the other manager cannot write its copy")

// settle returns this manager's copy once it is the record, or why it is not: by
// bringing both copies together, or by going on alone.
func (r *Register) settle(ctx context.Context) (rules.Copy, error) {
	if ctx.Err() != nil {
		return rules.Copy{}, unavailable(rules.ReasonNoEvidence, ctx.Err())
	}
	own, err := r.cell.get(ctx)
	switch {
	case err != nil:
		return own, unavailable(rules.ReasonUnreadable, err)
	case own.IsAlone():
		r.call() //nolint:contextcheck // it goes on without the caller
		return own, nil
	}
	return r.meet(ctx, false)
}

// meetSteps is more than two copies ever need; others may be writing meanwhile.
const meetSteps = 10

// meet brings the copies together, step by step. If the other manager does not answer,
// this one goes on alone, if it may. One that is alone has nothing to do here unless it
// seeks the other one.
func (r *Register) meet(ctx context.Context, seeks bool) (rules.Copy, error) {
	for range meetSteps {
		own, err := r.cell.get(ctx)
		if err != nil {
			return own, unavailable(rules.ReasonUnreadable, err)
		}
		switch {
		case own.Standing == rules.GivenUp:
			return own, unavailable(rules.ReasonGivenUp, r.Apart())
		case own.IsAlone() && !seeks:
			return own, nil
		}
		instance := r.Instance()
		a, left, err := r.ask(ctx, own)
		if err != nil || left {
			return r.cell.peek(), err
		}
		m := rules.Meet(r.o.switches, r.side(own), rules.Side{Copy: a.Copy, Met: a.Met})
		switch m.Step {
		case rules.StepNone:
			r.compare(instance, own, a.Copy)
			return own, nil
		case rules.StepOwn:
			if own, err = r.cell.swap(ctx, own, m.Copy, nil); err == nil {
				r.compare(instance, own, a.Copy)
			}
		case rules.StepPeer:
			_, err = r.exchange(ctx, Request{Old: &a.Copy, Next: &m.Copy})
		case rules.StepGiveUp:
			_, err = r.giveUp(ctx, own)
		case rules.StepKeep:
			r.keep()
			return own, nil
		case rules.StepStuck:
			return own, unavailable(m.Reason, futago.Errorf(futago.CodeUnavailable, "manager %s has a new data directory", r.o.Self.Peer()).
				WithAction("read about futago seize in futago help third-vote"))
		}
		if err != nil {
			return own, unavailable(m.Reason, err)
		}
	}
	return rules.Copy{}, unavailable(rules.ReasonRefused, nil)
}

// side is this manager's copy with what it knows of the other one.
func (r *Register) side(own rules.Copy) rules.Side {
	r.mu.Lock()
	defer r.mu.Unlock()
	return rules.Side{Copy: own, Met: r.met}
}

// compare takes note of two copies that are one record.
func (r *Register) compare(instance uint64, own, peer rules.Copy) {
	if own != peer || own.Standing != rules.Together {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if instance == r.fencing.instance { // otherwise it has told its peer since that it stays out
		r.met, r.agreed = true, rules.MarkOf(own.Record)
		r.fencing.paused = false
	}
}

// exchange asks the other manager.
func (r *Register) exchange(ctx context.Context, q Request) (Answer, error) {
	own := r.side(r.cell.peek())
	q.From, q.Mine, q.Met = r.o.Self, own.Copy, own.Met
	before := r.fencingNow()
	if q.Instance = before.instance; before.left {
		return Answer{}, errLeft
	}
	q.StepAside = r.wantsPeerAside(own.Copy)
	q.Faulty = r.unreliable() && r.wouldStepAside()
	start := r.now()
	a, err := r.o.Peer.Exchange(ctx, q)
	if err != nil {
		r.mu.Lock()
		r.fencing.missed = r.now()
		r.mu.Unlock()
		return a, err
	}
	if a.StepAside {
		return a, r.stepAside(ctx, q.Instance)
	}
	r.contact()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.fencing.answered(before, a)
	r.heard, r.refused = r.now(), nil
	r.prove(start)
	if r.out = a.Out || a.Copy.Standing == rules.GivenUp; r.out {
		r.outSince = r.contacts
	} else {
		r.contacts++ // what was seen before does not count any more
	}
	return a, nil
}

// prove takes note that this manager was not cut off from everything at a time. If it
// may have been before, the other one may have gone on alone. The caller holds mu.
func (r *Register) prove(at time.Time) {
	if at.Sub(r.proof) > r.o.Heartbeat*3/2 && !r.fenced() {
		r.met = false
	}
	if at.After(r.proof) {
		r.proof = at
	}
}

// ask gets the other manager's copy. If there is no answer soon it looks around
// meanwhile, and goes on alone if it may: then left is true.
func (r *Register) ask(ctx context.Context, own rules.Copy) (a Answer, left bool, err error) {
	if r.fenced() {
		return r.askFenced(ctx)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type result struct {
		Answer
		err error
	}
	answered := make(chan result, 1)
	go func() { // ends with ctx
		a, err := r.exchange(ctx, Request{})
		answered <- result{a, err}
	}()
	patience := time.NewTimer(r.o.Heartbeat / 10)
	defer patience.Stop()
	var l *look
	var looked <-chan struct{}
	look := func() { //nolint:contextcheck // it goes on without the caller
		if l == nil {
			l = r.lookAround(r.o.Heartbeat / 2)
			looked = l.done
		}
	}
	for answered != nil || looked != nil {
		select {
		case got := <-answered:
			if got.err == nil && !got.Out {
				return got.Answer, false, nil
			}
			answered = nil
			err = unavailable(rules.ReasonNoEvidence, cmp.Or(got.err, errOut))
			look()
		case <-patience.C:
			look()
		case <-looked:
			looked = nil
			if own.IsAlone() {
				continue // it is, and only wants to know
			}
			why, ok := r.leave(ctx, own, l)
			if ok {
				return a, true, nil
			}
			err = unavailable(why, errors.Join(err, l.outside))
			r.mu.Lock()
			r.refused = err
			r.mu.Unlock()
		case <-ctx.Done():
			r.mu.Lock()
			defer r.mu.Unlock()
			return a, false, cmp.Or(err, r.refused, unavailable(rules.ReasonNoEvidence, ctx.Err()))
		}
	}
	return a, false, err
}

// leave has this manager go on alone, if it may by what it saw.
func (r *Register) leave(ctx context.Context, own rules.Copy, l *look) (rules.Reason, bool) {
	if own.Empty() {
		return rules.ReasonUnreadable, false
	}
	sight, _ := r.sight(l)
	side := r.side(own)
	r.mu.Lock()
	agreed := r.agreed
	r.mu.Unlock()
	next, why, ok := rules.GoAlone(r.o.switches, side, agreed, sight)
	if !ok {
		return why, false
	}
	// A question of the other manager's is counted before the copy is shown to it. So
	// either it is seen here, or the other one sees that this one is alone.
	now, err := r.cell.swap(ctx, own, next, func() bool { return r.unasked(l) })
	switch {
	case err != nil:
		r.o.Logger.Warn("this manager cannot continue alone", "error", err)
		return rules.ReasonUnreadable, false
	case now != next:
		return rules.ReasonPeerThere, false
	}
	r.o.Logger.Warn("the other manager does not answer: using the local copy of the third vote", "record", own.Record.String())
	r.call() //nolint:contextcheck // it goes on without the caller
	return why, true
}

// call has a manager that is alone look for the other one, in the background and not
// all the time. Who comes back by itself asks at once.
func (r *Register) call() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ctx.Err() != nil || r.now().Sub(r.called) < r.o.Heartbeat {
		return
	}
	r.called = r.now()
	r.wg.Go(func() {
		ctx, cancel := context.WithTimeout(r.ctx, r.o.Heartbeat)
		defer cancel()
		_, err := r.meet(ctx, true)
		r.o.Logger.Debug("probed the other manager", "error", err)
	})
}

// giveUp marks this manager's history as one that was not kept.
func (r *Register) giveUp(ctx context.Context, own rules.Copy) (rules.Copy, error) {
	now, err := r.cell.swap(ctx, own, rules.Copy{Record: own.Record, Standing: rules.GivenUp}, nil)
	if err == nil && now.Standing == rules.GivenUp && own.Standing != rules.GivenUp {
		r.o.Logger.Error("this manager's history is abandoned", "error", r.Apart())
	}
	return now, err
}

// keep takes note that this manager's history was kept.
func (r *Register) keep() {
	r.mu.Lock()
	was := r.kept
	r.kept = true
	r.mu.Unlock()
	if !was {
		r.o.Logger.Error("both managers continued while the network between them was cut; this one's history is kept", "since", r.cell.since())
	}
}
