package thirdvote

import (
	"os"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/internal/revert"
)

// copyDisk copies an idle node's disk, and returns a function that puts the copy back.
func (n *node) copyDisk() func() {
	must := func(err error) {
		if err != nil {
			n.c.t.Fatal(err)
		}
	}
	logs := raft.NewInmemStore()
	for i := range n.raft.LastIndex() {
		var l raft.Log
		must(n.logs.GetLog(i+1, &l))
		must(logs.StoreLog(&l))
	}
	must(logs.SetUint64(currentTermKey, n.raft.CurrentTerm()))
	mem, err := os.ReadFile(n.file())
	must(err)
	return func() {
		n.logs = logs
		must(os.WriteFile(n.file(), mem, 0o600))
	}
}

// revertB stops both nodes and reverts b to before the write that it returns.
func revertB(t *testing.T, floor bool) (c *cluster, key string) {
	t.Helper()
	c = start(t, func(nodes map[futago.MemberID]*node) {
		if floor {
			nodes["a"].floorInterval, nodes["b"].floorInterval = heartbeat, heartbeat
		}
	})
	back := c.nodes["b"].copyDisk()
	key = c.write()
	c.settled()
	index := c.nodes["a"].raft.LastIndex()
	c.wait("the floor rises", func() bool { return !floor || c.reg.Current().FloorIndex >= index })
	c.close()
	back()
	return c, key
}

func TestRule_R11_OldCopy(t *testing.T) {
	c, key := revertB(t, true)
	b := c.nodes["b"]
	b.revert.NoPeer = true
	b.start()
	if c.leadsWithout(b, key, 8*heartbeat) {
		t.Fatal("the old copy leads")
	}
	c.wait("the status explains it", func() bool { return b.voter.Status().Outdated != "" })
	c.nodes["a"].start()
	c.mustHaveAll()
}

func TestRule_R11_Overridden(t *testing.T) {
	for _, seize := range []bool{false, true} {
		c, key := revertB(t, true)
		b := c.nodes["b"]
		b.revert.NoFloor = !seize
		if seize {
			if _, err := Seize(t.Context(), b.client, 0, b.file(), b.id, b.identity, b.logs); err != nil {
				t.Fatal(err)
			}
		}
		b.start()
		c.wait("the old copy leads", func() bool { return c.leadsWithout(b, key, heartbeat) })
		if term := b.raft.CurrentTerm(); !seize && term <= termGap {
			t.Errorf("it leads term %d, in which it may have voted before (R13)", term)
		}
		c.close()
	}
}

func TestRule_R12_PeerAnswers(t *testing.T) {
	for _, off := range []bool{false, true} {
		c, key := revertB(t, false)
		a, b := c.nodes["a"], c.nodes["b"]
		b.revert = revert.Switches{NoFloor: true, NoPeer: off}
		a.passive = true
		a.start()
		b.start()
		if off {
			c.wait("the old copy leads", func() bool { return c.leadsWithout(b, key, heartbeat) })
		} else if c.leadsWithout(b, key, (silentPeerWait+6)*heartbeat) {
			t.Error("the old copy overrules its peer")
		}
		c.close()
	}
}
