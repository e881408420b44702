package isolation

import (
	"context"
	"errors"

	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// A host that loses packets answers too seldom for the record to be written, and too often to be
// fenced. So on an unreliable link, a healthy manager asks its peer to step aside. A peer whose own
// network is faulty does: it ends its instance, which is a proof for F1. Its questions do not end
// its silence either, so it is fenced if no answer gets through.

// unreliableFor, in heartbeat timeouts, is how long one unanswered question makes the link unreliable.
const unreliableFor = 20

var errAside = errors.New("this host's network is faulty, so the other manager continues alone")

// unreliable reports whether a question has lately been unanswered.
func (r *Register) unreliable() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.now().Sub(r.fencing.missed) < unreliableFor*r.o.Heartbeat
}

// wantsPeerAside reports whether this manager would rather serve alone than with a faulty peer.
func (r *Register) wantsPeerAside(own rules.Copy) bool {
	if !r.fenced() || !r.unreliable() {
		return false
	}
	return (own.IsAlone() || r.facts(own).MayFence()) && !r.networkFaulty()
}

// wouldStepAside reports whether this manager would if its peer asked.
func (r *Register) wouldStepAside() bool { return r.fenced() && r.cell.together() && r.networkFaulty() }

func (r *Register) networkFaulty() bool {
	return r.hooks.NetworkFaulty != nil && r.hooks.NetworkFaulty()
}

// stepAside ends this manager's instance, and tells the peer.
func (r *Register) stepAside(ctx context.Context, instance uint64) error {
	if !r.stayOut() {
		return errAside
	}
	return errors.Join(errAside, r.sayEnded(ctx, instance))
}

// sayEnded tells the peer that an instance has ended.
func (r *Register) sayEnded(ctx context.Context, instance uint64) error {
	_, err := r.o.Peer.Exchange(ctx, Request{From: r.o.Self, Instance: instance, Leaving: true})
	return err
}
