package raftfsm_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

// Who writes during planned switches sees no error, on either manager.
func TestSwitch_UnderLoad(t *testing.T) {
	kinds(t, func(t *testing.T, r *rig) {
		told := r.record()
		r.steady()
		begun, stop := r.writers(r.members["a"], r.members["b"])
		for range 6 {
			l := r.leader()
			term, before := l.node.Proof().Term, begun()
			if err := l.node.Switch(t.Context()); err != nil {
				t.Error(err)
			}
			wait(t, "the other manager to lead", func() bool { return r.other(l).node.Acting() && begun() > before+20 })
			require(t, "the old leader's word that it gave up the lead", func() bool { _, lost := told.of(term); return lost.Why == raftfsm.LostHandedOver })
			if _, g := told.next(t, term, r.other(l)); g.From != l.id || !g.Transferred {
				t.Errorf("the new one: %+v", g)
			}
		}
		r.hasWritten(r.leader(), stop())
		r.sameDatabases()
	})
}

// A switch that cannot be leaves the leader as it was.
func TestSwitch_Refused(t *testing.T) {
	t.Parallel()
	r := newRig(t, registertest.New())
	disks := map[futago.MemberID]*disk{"a": {}, "b": {}}
	r.configure = func(c *raftfsm.Config) { c.OpenLog = disks[c.Dir.Node().Member].open }
	r.steady()
	l := r.leader()
	b, term := r.other(l), l.node.Proof().Term
	works := func(n byte) {
		t.Helper()
		r.propose(l, user(n, string('a'+rune(n))))
		if p := l.node.Proof(); p.Term != term || !p.Acting {
			t.Errorf("the leader is another one: %+v", p)
		}
	}
	if err := b.node.Switch(t.Context()); futago.CodeOf(err) != futago.CodeNotLeader {
		t.Errorf("on the standby: %v", err)
	}
	works(1)

	t.Run("disk of the standby hangs", func(t *testing.T) {
		free := disks[b.id].hang()
		defer free()
		if err := l.node.Switch(t.Context()); futago.CodeOf(err) != futago.CodeUnavailable {
			t.Error(err)
		}
	})
	works(2)

	t.Run("standby is gone", func(t *testing.T) {
		r.kill(b.id)
		began := time.Now()
		if err := l.node.Switch(t.Context()); futago.CodeOf(err) != futago.CodeUnavailable {
			t.Error(err)
		}
		if time.Since(began) > patient {
			tier.Latef(t, "it waited for a manager that is not there")
		}
	})
	works(3)
}

// The end of a reign names what ended it.
func TestLoss(t *testing.T) {
	r := newRig(t, registertest.New())
	told := r.record()
	r.start("a")
	r.start("b")
	r.ready()
	ends := func(why raftfsm.LossReason, end func(l *testMember)) {
		t.Helper()
		l := r.leader()
		term := l.node.Proof().Term
		end(l)
		require(t, "the end of a reign", func() bool { _, lost := told.of(term); return lost.Term != 0 })
		if _, lost := told.of(term); lost.Why != why {
			t.Errorf("%q, not %q", lost.Why, why)
		}
	}
	ends(raftfsm.LostHandedOver, func(l *testMember) {
		wait(t, "a switch", func() bool { return l.node.Switch(t.Context()) == nil })
	})
	// A leader that has just gone solo, because its peer was slow, needs neither that nor the register.
	wait(t, "the loss of a register that names both", func() bool {
		r.reg.SetDown(false)
		r.ready()
		r.reg.SetDown(true)
		return r.reg.Current().Holders == register.Both
	})
	ends(raftfsm.LostMajority, func(l *testMember) { r.kill(l.id.Peer()) })
	r.reg.SetDown(false)
	ends(raftfsm.LostStopped, func(l *testMember) { r.stop(l.id) })
}
