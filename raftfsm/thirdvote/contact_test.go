package thirdvote

import (
	"testing"
	"time"

	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// An append that took long does not make a peer look silent that has answered
// heartbeats meanwhile.
func TestPeerTakes_SlowAppend(t *testing.T) {
	now := time.Now()
	v := &Voter{cfg: Config{
		HeartbeatTimeout: time.Second, DetectFailed: 100 * time.Millisecond, DetectSilent: 500 * time.Millisecond, DetectStalled: 4 * time.Second,
	}}
	v.waiting = &waiting{since: now.Add(-200 * time.Millisecond)}
	v.peerTook(now.Add(-50*time.Millisecond), 3, 3, 0, true)   // a heartbeat
	v.peerTook(now.Add(-900*time.Millisecond), 3, 3, 17, true) // the append
	if takes, again := v.peerTakes(now); !takes || again != 450*time.Millisecond {
		t.Errorf("takes %v, again in %v", takes, again)
	}
	if !v.contact.inTerm.Equal(now.Add(-50 * time.Millisecond)) {
		t.Error("the evidence of leadership went back")
	}
	if takes, _ := v.peerTakes(now.Add(450 * time.Millisecond)); takes {
		t.Error("a silent peer takes")
	}
}

// A leader with a slow disk learns late that an entry is committed. That is not the peer's fault.
func TestPeerTakes_OwnDiskIsSlow(t *testing.T) {
	now := time.Now()
	v := newVoter(Config{HeartbeatTimeout: time.Second, DetectFailed: time.Millisecond, DetectSilent: time.Hour, DetectStalled: time.Second}, memory{})
	v.peerTook(now, 3, 3, 17, true)
	for index, want := range map[uint64]bool{17: true, 18: false} {
		v.waiting = &waiting{term: 3, entryTerm: 3, index: index, since: now.Add(-2 * time.Second)}
		got, _ := v.peerTakes(now)
		if got != want {
			t.Errorf("the peer has entry 17, and %d waits: takes %t, want %t", index, got, want)
		}
	}
}

// A peer that is said to be dead is not waited for, until it answers something that was
// asked later.
func TestPeerTakes_Died(t *testing.T) {
	v := newVoter(Config{HeartbeatTimeout: time.Second, DetectFailed: time.Hour, DetectSilent: time.Hour, DetectStalled: time.Hour}, memory{})
	v.waiting = &waiting{since: time.Now()}
	takes := func(want bool) {
		t.Helper()
		if got, _ := v.peerTakes(time.Now()); got != want {
			t.Errorf("the peer takes entries: %v", got)
		}
	}
	before := time.Now()
	v.peerAnswered(before)
	takes(true)
	v.PeerDied()
	takes(false)
	v.peerAnswered(before) // asked when it lived
	takes(false)
	v.peerFailed()
	takes(false)
	v.peerAnswered(time.Now())
	takes(true)
}

// Evidence has the start of its read, and none is left once the register is in a higher
// term, though the library may still take this manager for the leader.
func TestVoter_Evidence(t *testing.T) {
	now := time.Now()
	read := now.Add(-time.Second)
	leader := rules.Local{Term: 7, Leader: true}
	solo := leader
	solo.Solo = 7
	for name, c := range map[string]struct {
		l          rules.Local
		term       uint64
		read, seen uint64 // terms of the last good read, and of the newest record
		want       time.Time
	}{
		"read":                       {leader, 7, 7, 7, read},
		"read before the election":   {leader, 7, 6, 6, read},
		"only holder":                {solo, 7, 7, 7, now},
		"only holder in other terms": {solo, 6, 7, 7, time.Time{}},
		"read shows a higher term":   {leader, 7, 8, 8, time.Time{}},
		"a higher term is known":     {leader, 7, 7, 8, time.Time{}},
		"follower":                   {rules.Local{Term: 7}, 7, 7, 7, time.Time{}},
		"leader of another term":     {leader, 8, 7, 7, time.Time{}},
	} {
		v := newVoter(Config{HeartbeatTimeout: time.Second}, memory{})
		v.readAt, v.goodTerm, v.rec.Term = read, c.read, c.seen
		if got := v.evidence(c.l, c.term, now); !got.Equal(c.want) {
			t.Errorf("%s: %v, not %v", name, got, c.want)
		}
	}
}
