package raftfsm_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

// other is the manager that does not lead.
func (r *rig) other(l *testMember) *testMember { return r.members[l.id.Peer()] }

// The leader's process is gone, and the standby leads before anybody's timer ends.
func TestCampaign_LeaderGone(t *testing.T) {
	kinds(t, func(t *testing.T, r *rig) {
		told := r.record()
		r.steady()
		l := r.leader()
		b, term := r.other(l), l.node.Proof().Term
		r.propose(l, user(1, "before"))
		require(t, "the entry on the standby", func() bool { return b.has("before") })
		r.kill(l.id)
		if err := b.node.Campaign(term, l.id); err != nil {
			t.Fatal(err)
		}
		wait(t, "the standby to lead", b.node.Acting)
		r.propose(b, user(2, "after"))
		_, g := told.next(t, term, b)
		if g.Acting.Sub(g.Heard) > patient {
			tier.Latef(t, "%+v: the election took longer than %s", g, patient)
		}
		if g.From != l.id && g.From != futago.MemberW || !g.Transferred {
			t.Errorf("%+v: it waited for a timer", g)
		}
		if g.Campaign.Before(g.Heard) || g.Elected.Before(g.Campaign) || g.Acting.Before(g.Elected) {
			t.Errorf("%+v: not in order", g)
		}
	})
}

// Only a follower of exactly that leader in exactly that term heeds the hint.
func TestCampaign_Refused(t *testing.T) {
	kinds(t, func(t *testing.T, r *rig) {
		r.steady()
		l := r.leader()
		b, term := r.other(l), l.node.Proof().Term
		refused := func(m *testMember, term uint64, leader futago.MemberID, why string) {
			t.Helper()
			if err := m.node.Campaign(term, leader); futago.CodeOf(err) != futago.CodeConflict || !strings.Contains(err.Error(), why) {
				t.Errorf("member %s, leader %s of term %d: %v", m.id, leader, term, err)
			}
		}
		refused(b, term-1, l.id, "is in term")
		refused(b, term+1, l.id, "is in term")
		refused(b, term, b.id, "follows")
		refused(b, term, futago.MemberW, "follows")
		refused(l, term, l.id, "not a follower")
		if p := l.node.Proof(); p.Term != term || !p.Acting {
			t.Errorf("refused hints ended the lead: %+v", p)
		}
		r.kill(l.id)
		if err := b.node.Campaign(term, l.id); err != nil {
			t.Fatal(err)
		}
		wait(t, "the standby to lead", b.node.Acting)
		term = b.node.Proof().Term
		refused(b, term-1, l.id, "not a follower") // the old hint comes once more
		if p := b.node.Proof(); p.Term != term || !p.Acting {
			t.Errorf("an old hint ended the lead: %+v", p)
		}
	})
}

// A data directory that was never recorded ignores the hint (R6).
func TestCampaign_Unadmitted(t *testing.T) {
	r := newRig(t, registertest.New())
	r.configure = func(c *raftfsm.Config) {
		c.Timing.Heartbeat = patient
		c.Vote.Register.(*registertest.Client).SetFate(func(_, next register.Record) registertest.Fate {
			if next.Holders == register.Both {
				return registertest.Lose // b is never taken in
			}
			return registertest.Do
		})
	}
	a, b := r.start("a"), r.start("b")
	if err := a.node.StandForTest(); err != nil {
		t.Fatal(err)
	}
	r.propose(a, user(1, "before"))
	require(t, "the entry on b", func() bool { return b.has("before") })
	r.kill("a")
	term := b.node.Proof().Term
	if err := b.node.Campaign(term, "a"); futago.CodeOf(err) != futago.CodeConflict || !strings.Contains(err.Error(), "never recorded") {
		t.Error(err)
	}
	if p := b.node.Proof(); p.Term != term || p.Fit || r.reg.Current().VotedFor != "a" {
		t.Errorf("%+v, %v", p, r.reg.Current())
	}
}

// A wrong hint costs an election, and no change that was acknowledged.
func TestCampaign_LeaderAlive(t *testing.T) {
	kinds(t, func(t *testing.T, r *rig) {
		told := r.record()
		r.steady()
		l := r.leader()
		b, term := r.other(l), l.node.Proof().Term
		r.propose(l, user(1, "before"))
		wait(t, "a standby that could lead", func() bool { return b.node.Proof().Fit })
		if err := b.node.Campaign(term, l.id); err != nil {
			t.Fatal(err)
		}
		r.propose(l, user(2, "after"))
		n, g := told.next(t, term, l, b)
		if !g.Transferred {
			tier.Latef(t, "%s leads after an election timeout: %+v", n.id, g)
		}
		if !n.has("before") || !n.has("after") {
			t.Errorf("%s leads: %+v", n.id, g)
		}
		require(t, "the old leader's word that it lost", func() bool { _, lost := told.of(term); return lost.Why == raftfsm.LostSurpassed })
	})
}

// The dead leader's last entry has reached the third member alone: that one refuses its
// vote, and stands itself.
func TestCampaign_ThirdMemberHasMore(t *testing.T) {
	r := newRig(t, nil)
	told := r.record()
	r.steady()
	l := r.leader()
	b, term := r.other(l), l.node.Proof().Term
	q := &raft.RequestVoteRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(b.id), Addr: []byte(b.id)},
		Term:      term + 1, LastLogTerm: term, LastLogIndex: 1, LeadershipTransfer: true,
	}
	if a, err := raftfsm.AskVoteForTest(b.link, futago.MemberW, q); err != nil || a.Granted || a.Term != term+1 {
		t.Fatalf("%+v, %v", a, err)
	}
	wait(t, "the third member to lead", func() bool { g, _ := told.of(term + 2); return g.Term != 0 })
	if g, _ := told.of(term + 2); !g.Transferred {
		tier.Latef(t, "%+v: it waited for its timer", g)
	}
	wait(t, "it to hand over", func() bool { _, lost := told.of(term + 2); return lost.Why == raftfsm.LostHandedOver })
	r.propose(r.leader(), user(1, "after"))
}

// The leader dies while changes are under way: somebody leads before any timer ends,
// however much the third member has to do, and no change that was acknowledged is lost.
func TestCampaign_UnderLoad(t *testing.T) {
	kinds(t, func(t *testing.T, r *rig) {
		told := r.record()
		r.steady()
		l := r.leader()
		b, term := r.other(l), l.node.Proof().Term
		begun, stop := r.writers(b)
		wait(t, "work under way", func() bool { return begun() > 100 })
		r.kill(l.id)
		if err := b.node.Campaign(term, l.id); err != nil {
			t.Error(err)
		}
		wait(t, "the standby to lead", b.node.Acting)
		before := begun()
		wait(t, "more work", func() bool { return begun() > before+100 })
		r.hasWritten(b, stop())
		for at := term + 1; at <= b.node.Proof().Term; at++ {
			if g, _ := told.of(at); g.Term != 0 && !g.Transferred {
				tier.Latef(t, "%+v: it waited for a timer", g)
			}
		}
	})
}

// The winner's own vote request arrives after its first entries.
func TestCampaign_LateVoteRequest(t *testing.T) {
	kinds(t, func(t *testing.T, r *rig) {
		r.steady()
		l := r.leader()
		b, term := r.other(l), l.node.Proof().Term
		r.propose(l, user(1, "before"))
		require(t, "the entry on the standby", func() bool { return b.has("before") })
		b.node.RefusedVoteForTest(&raft.RequestVoteRequest{Term: term, LastLogTerm: term - 1, LastLogIndex: 1, LeadershipTransfer: true})
		r.propose(b, user(2, "after"))
		require(t, "the next entry on the standby", func() bool { return b.has("after") })
		if now := b.node.Proof().Term; now != term {
			t.Errorf("the standby started an election: term %d, want %d", now, term)
		}
	})
}
