package raftfsm_test

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

// A change that was sent to a leader which says nothing more goes to the next one as
// soon as there is one: well before anything to do with the connection times out.
func TestPropose_LeaderSilent(t *testing.T) {
	kinds(t, func(t *testing.T, r *rig) {
		r.steady()
		l := r.leader()
		b, term := r.other(l), l.node.Proof().Term
		silent, err := net.Listen("tcp", "127.0.0.1:0") //nolint:noctx // at once
		if err != nil {
			t.Fatal(err)
		}
		defer silent.Close()
		b.link.SetAddress(l.id, silent.Addr().String())
		b.node.CloseIdle()
		done := make(chan error, 1)
		go func() {
			ctx, cancel := context.WithTimeout(t.Context(), 4*time.Second) // a handshake may take five
			defer cancel()
			_, err := b.node.Propose(ctx, user(1, "late"))
			done <- err
		}()
		c, err := silent.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		r.kill(l.id)
		if err := b.node.Campaign(term, l.id); err != nil {
			t.Fatal(err)
		}
		if err := <-done; err != nil {
			t.Errorf("the change did not reach the next leader: %v", err)
		}
	})
}

// A standby whose clock is wrong does not move the time by which jobs start.
func TestPropose_WrongClock(t *testing.T) {
	r := newRig(t, registertest.New())
	r.start(futago.MemberA)
	r.start(futago.MemberB)
	r.ready()
	l := r.leader()
	p := user(1, "early")
	p.At = time.Now().Add(9 * time.Hour).UTC()
	r.propose(r.other(l), p)
	if at := time.Unix(0, l.mach.Applied().LogTime); time.Until(at) > time.Hour {
		t.Errorf("in the log it is %s", at)
	}
}
