package thirdvote

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/test/tier"
)

// Both managers reach the register, but not each other. Without the look, the leader would continue alone.
func TestFaultyNetwork_ThePeerGetsTheThirdVote(t *testing.T) {
	c := start(t)
	c.write()
	sick := c.leader()
	sick.faulty.Store(true)
	c.link.set(linkState{cut: true})
	if sick.write("held back", 2*heartbeat) {
		t.Fatal("the faulty leader acknowledged a write alone")
	}
	c.wait("the healthy manager leads", func() bool { return c.leader() == sick.peer() })
	c.write()
	if holders := c.reg.Current().Holders; !holders.Only(sick.id.Peer()) {
		t.Errorf("the holders are %v", holders)
	}
	c.link.set(linkState{})
	c.settled()
	c.mustHaveAll()
}

// A failed look only delays: the last manager still continues, whether it led or not.
func TestFaultyNetwork_OnlyDelays(t *testing.T) {
	for name, led := range map[string]bool{"leader": true, "standby": false} {
		t.Run(name, func(t *testing.T) {
			c := start(t)
			c.write()
			last := c.leader()
			if !led {
				last = last.peer()
			}
			last.faulty.Store(true)
			began := time.Now()
			last.peer().crash()
			c.write()
			took := time.Since(began)
			if took >= 2*faultyDelay*heartbeat {
				tier.Latef(t, "it continued after %s, want only one delay", took)
			}
			if took < (faultyDelay-1)*heartbeat {
				t.Errorf("it continued after only %s", took)
			}
			last.peer().start()
			c.mustHaveAll()
		})
	}
}
