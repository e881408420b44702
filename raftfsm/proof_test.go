package raftfsm_test

import (
	"testing"
	"time"

	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/thirdvote/register"
)

// What a leader and a standby can prove, with both, with the standby dead, and with the
// leader dead.
func TestProof(t *testing.T) {
	kinds(t, func(t *testing.T, r *rig) {
		r.steady()
		l := r.leader()
		b := r.other(l)
		p, q := l.node.Proof(), b.node.Proof()
		if !p.Acting || p.Fit || p.Leader != l.id || p.Elected.IsZero() {
			t.Errorf("the leader: %+v", p)
		}
		if q.Acting || !q.Fit || q.Leader != l.id || q.Term != p.Term || !q.Elected.IsZero() || !q.ByPeer.IsZero() || !q.ByThird.IsZero() {
			t.Errorf("the standby: %+v", q)
		}
		later := func(what string, m *testMember, moment func(raftfsm.Proof) time.Time) {
			t.Helper()
			now := time.Now()
			wait(t, what, func() bool { return moment(m.node.Proof()).After(now) })
		}
		byPeer := func(p raftfsm.Proof) time.Time { return p.ByPeer }
		byThird := func(p raftfsm.Proof) time.Time { return p.ByThird }
		heard := func(p raftfsm.Proof) time.Time { return p.Heard }
		later("proof by the standby", l, byPeer)
		later("proof by the third vote", l, byThird)
		later("word of the leader", b, heard)

		r.kill(b.id)
		dead := time.Now()
		later("proof by the third vote alone", l, byThird)
		if p := l.node.Proof(); p.ByPeer.After(dead) {
			t.Errorf("proof by a dead manager: %+v", p)
		}
		if r.reg != nil {
			r.propose(l, user(1, "alone"))
			if r.reg.Current().Holders != register.HolderOf(l.id) {
				t.Fatalf("%v", r.reg.Current())
			}
			before := time.Now()
			if p := l.node.Proof(); p.ByThird.Before(before) {
				t.Errorf("the only holder has proof at any moment: %+v", p)
			}
		}
		if h := l.node.Proof().Heard; h.After(p.Elected) {
			t.Errorf("the leader has heard of another one at %v", h)
		}
	})
}
