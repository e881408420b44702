package thirdvote

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

func TestCluster_LeaderDies_PeerGoesOn(t *testing.T) {
	c := start(t)
	for range 3 {
		for range 5 {
			c.write()
		}
		l := c.leader()
		began := time.Now()
		l.crash()
		c.write()
		t.Logf("leader %s died: next write acknowledged after %v", l.id, time.Since(began).Round(time.Millisecond))
		if !c.reg.Current().Holders.Only(l.id.Peer()) {
			t.Fatalf("acknowledged alone with holders %v", c.reg.Current().Holders)
		}
		c.write()
		l.start()
		c.settled()
	}
	c.mustHaveAll()
}

func TestCluster_FollowerDies_LeaderGoesOn(t *testing.T) {
	c := start(t)
	for range 3 {
		c.write()
		l := c.leader()
		began := time.Now()
		l.peer().crash()
		c.write()
		t.Logf("follower died: next write acknowledged after %v", time.Since(began).Round(time.Millisecond))
		if c.leader() != l {
			t.Fatal("the leader changed")
		}
		if !c.reg.Current().Holders.Only(l.id) {
			t.Fatalf("acknowledged alone with holders %v", c.reg.Current().Holders)
		}
		l.peer().start()
		c.settled()
	}
	c.mustHaveAll()
}

// A leader that must go on alone writes on the record that it knows. If that has moved
// meanwhile it reads, and does not count the try as failed.
func TestCluster_FollowerDies_RecordMoved(t *testing.T) {
	c := start(t)
	c.write()
	c.settled()
	l := c.leader()
	var moved atomic.Bool
	l.client.SetFate(func(old, next register.Record) registertest.Fate {
		if next.Holders.Only(l.id) && moved.CompareAndSwap(false, true) {
			same := old
			same.Nonce = register.NewNonce()
			if _, err := c.reg.Client().CompareAndSet(t.Context(), old, same); err != nil {
				t.Error(err)
			}
		}
		return registertest.Do
	})
	term, stalls := l.raft.CurrentTerm(), tier.WatchStalls(t)
	l.peer().crash()
	c.write()
	if l.raft.CurrentTerm() != term {
		stalls.Blame(t, heartbeat/5, "the leader's lease timed out before it became the only holder")
	}
	if c.leader() != l || !moved.Load() || l.saw(EventSoloFailed) != 0 {
		t.Errorf("moved %v, failed %d times", moved.Load(), l.saw(EventSoloFailed))
		l.mu.Lock()
		defer l.mu.Unlock()
		t.Logf("events: %+v", l.events)
	}
}

// While nothing waits nobody becomes the only holder: the peer that is merely
// missing keeps its chance (R2, lazily).
func TestCluster_FollowerDies_IdleLeaderKeepsBoth(t *testing.T) {
	c := start(t)
	c.write()
	c.settled()
	l := c.leader()
	term, stalls := l.raft.CurrentTerm(), tier.WatchStalls(t)
	l.peer().crash()
	c.never("became the only holder with nothing to do", 5*heartbeat, func() bool {
		alone := c.reg.Current().Holders != register.Both
		if alone && l.raft.CurrentTerm() != term {
			stalls.Blame(t, heartbeat/5, "the leader's lease timed out, and its new term had an entry to commit")
		}
		return alone
	})
	c.write()
}
