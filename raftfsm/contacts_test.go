package raftfsm

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

// farMember is a transport to members that answer after a second.
type farMember struct {
	closableTransport
	term uint64 // of the answers
	err  error
}

func (f *farMember) AppendEntries(_ raft.ServerID, _ raft.ServerAddress, _ *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	time.Sleep(time.Second)
	a.Term = f.term
	return f.err
}

func (f *farMember) InstallSnapshot(_ raft.ServerID, _ raft.ServerAddress, _ *raft.InstallSnapshotRequest, a *raft.InstallSnapshotResponse, _ io.Reader) error {
	time.Sleep(time.Second)
	a.Term = f.term
	return f.err
}

func (f *farMember) RequestVote(_ raft.ServerID, _ raft.ServerAddress, _ *raft.RequestVoteRequest, a *raft.RequestVoteResponse) error {
	time.Sleep(time.Second)
	a.Term, a.Granted = f.term, true
	return f.err
}

// An answer proves the leadership for the moment at which its request began, and only
// if it was given in the leader's own term (R8).
func TestContacts_Proof(t *testing.T) {
	requests := map[string]func(*outbound) error{
		"append": func(o *outbound) error {
			return o.AppendEntries("b", "b", &raft.AppendEntriesRequest{Term: 7}, new(raft.AppendEntriesResponse))
		},
		"snapshot": func(o *outbound) error {
			return o.InstallSnapshot("b", "b", &raft.InstallSnapshotRequest{Term: 7}, new(raft.InstallSnapshotResponse), nil)
		},
		"vote": func(o *outbound) error {
			return o.RequestVote("b", "b", &raft.RequestVoteRequest{Term: 7}, new(raft.RequestVoteResponse))
		},
	}
	for _, c := range []struct {
		name, request string
		far           farMember
		proves        bool
	}{
		{"append", "append", farMember{term: 7}, true},
		{"snapshot", "snapshot", farMember{term: 7}, true},
		{"append answered in a higher term", "append", farMember{term: 8}, false},
		{"snapshot answered in a higher term", "snapshot", farMember{term: 8}, false},
		{"append without an answer", "append", farMember{term: 7, err: errors.New("cut")}, false},
		{"a vote hears of no leader", "vote", farMember{term: 7}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o := &outbound{&c.far, newContacts("a"), appendBytes}
				began := time.Now()
				if err := requests[c.request](o); !errors.Is(err, c.far.err) {
					t.Fatal(err)
				}
				want := time.Time{}
				if c.proves {
					want = began
				}
				if got := o.contacts.proof("b", 7); !got.Equal(want) {
					t.Errorf("proof of %v, not of %v", got, want)
				}
				if o.contacts.surpassed(7) != (c.far.term > 7) {
					t.Error("the answer's term is not noted")
				}
			})
		})
	}
}

// Answers come in any order, and those of an earlier leadership prove nothing for a later one.
func TestContacts_Proof_Order(t *testing.T) {
	c := newContacts("a")
	at := func(ms int) time.Time { return time.Unix(1e9, 0).Add(time.Duration(ms) * time.Millisecond) }
	c.answered("b", at(20), 7, 7)
	c.answered("b", at(10), 7, 7)
	c.answered("w", at(15), 7, 7)
	if got := c.proof("b", 7); !got.Equal(at(20)) {
		t.Errorf("b: %v", got)
	}
	c.answered("b", at(30), 8, 8)
	c.answered("b", at(40), 7, 7) // late
	if !c.proof("b", 8).Equal(at(30)) || !c.proof("b", 7).IsZero() || !c.proof("w", 8).IsZero() {
		t.Errorf("after another election: %v, %v, %v", c.proof("b", 8), c.proof("b", 7), c.proof("w", 8))
	}
}

// Whoever speaks as a leader may take the answer for a proof, so that it counts before
// it is answered, and in whatever term.
func TestContacts_Heard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newContacts("b")
		start := time.Now()
		heard := func(after time.Duration, q any) {
			t.Helper()
			time.Sleep(time.Second)
			c.cameIn(q)
			if got := c.heardPeer().Sub(start); got != after {
				t.Errorf("%T: the other manager heard after %v, not %v", q, got, after)
			}
		}
		from := func(m futago.MemberID) raft.RPCHeader { return raft.RPCHeader{ID: []byte(m)} }
		if !c.heardPeer().Equal(start) {
			t.Error("before the first request the start counts")
		}
		heard(1*time.Second, &raft.AppendEntriesRequest{RPCHeader: from("a"), Term: 7})
		heard(2*time.Second, &raft.InstallSnapshotRequest{RPCHeader: from("a"), Term: 7})
		heard(2*time.Second, &raft.AppendEntriesRequest{RPCHeader: from("w"), Term: 9})
		heard(4*time.Second, &raft.AppendEntriesRequest{RPCHeader: from("a"), Term: 7})
		heard(4*time.Second, &raft.RequestVoteRequest{RPCHeader: from("a"), Term: 10})
		if r := c.won(11, time.Now()); r.From != "w" || r.Heard.Sub(start) != 3*time.Second {
			t.Errorf("led last by %s, heard after %v", r.From, r.Heard.Sub(start))
		}
	})
}

// The time line of an election: from the last word of the leader over the first
// request for a vote, or the order to stand, to the victory.
func TestContacts_Won(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newContacts("b")
		start := time.Now()
		check := func(r Reign, from futago.MemberID, heard, campaign, elected int, transferred bool) {
			t.Helper()
			sec := func(t time.Time) int { return int(t.Sub(start) / time.Second) }
			if r.From != from || sec(r.Heard) != heard || sec(r.Campaign) != campaign || sec(r.Elected) != elected || r.Transferred != transferred {
				t.Errorf("from %q heard %d campaign %d elected %d transferred %v", r.From, sec(r.Heard), sec(r.Campaign), sec(r.Elected), r.Transferred)
			}
		}
		leader := &raft.AppendEntriesRequest{RPCHeader: raft.RPCHeader{ID: []byte("a")}, Term: 7}
		next := func(f func()) { time.Sleep(time.Second); f() }
		next(func() { c.cameIn(leader) }) // 1
		next(func() { c.asks(7, false) }) // 2: a pre-vote that is refused
		next(func() { c.cameIn(leader) }) // 3: and the leader lives
		next(func() { c.asks(7, false) }) // 4
		next(func() { c.asks(7, false) }) // 5: the next round
		next(func() { c.asks(8, false) }) // 6
		next(func() { c.cameIn(leader) }) // 7: nobody heeds it any more
		next(func() { check(c.won(8, time.Now()), "a", 3, 4, 8, false) })
		next(func() { c.lost(time.Now()) }) // 9
		next(func() { c.cameIn(&raft.TimeoutNowRequest{}) })
		next(func() { c.asks(9, true) }) // 11
		next(func() { check(c.won(9, time.Now()), "b", 9, 10, 12, true) })
	})
}

func TestContacts_DetectionStartsAtTheLastAnswer(t *testing.T) {
	c, start := newContacts("a"), time.Now()
	c.won(2, start)
	c.answered("b", start.Add(time.Second), 2, 2)
	c.lost(start.Add(3 * time.Second))
	if detect, _, _ := c.won(3, start.Add(4*time.Second)).Phases(); detect != 3*time.Second {
		t.Errorf("detect is %s", detect)
	}
}
