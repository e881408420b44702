package raftfsm_test

import (
	"context"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

// Extra checks start no election before a full timeout of silence, and leave the timers unchanged.
func TestCheckHeartbeat_NeverShortensTimeout(t *testing.T) {
	r := newRig(t, registertest.New())
	r.steady()
	l := r.leader()
	standby, term := r.other(l), l.node.Proof().Term
	check := func(when string) {
		t.Helper()
		for range 50 {
			c, err := standby.node.CheckHeartbeatForTest()
			if err != nil || c.HeartbeatTimeout != patient || c.ElectionTimeout != patient {
				t.Fatalf("%s: %+v, %v", when, c, err)
			}
			time.Sleep(2 * time.Millisecond)
		}
		if p := standby.node.Proof(); (p.Term != term || p.Leader != l.id) && time.Since(p.Heard) < patient {
			t.Fatalf("%s: the standby started an election: %+v", when, p)
		}
	}
	check("healthy leader")
	r.kill(l.id)
	check("dead leader")
}

// The standby campaigns one timeout after its last contact. The library's own timer is
// this early in one of six failovers.
func TestHostLoss_ElectionAfterOneTimeout(t *testing.T) {
	r := newRig(t, registertest.New())
	told := r.record()
	r.start("a")
	r.start("b")
	var took []time.Duration
	for range 7 {
		r.ready()
		l := r.leader()
		standby := r.other(l)
		r.kill(l.id)
		var reign raftfsm.Reign
		wait(t, "the standby to lead", func() bool {
			reign, _ = told.of(standby.node.Proof().Term)
			return reign.From == l.id && standby.node.Acting()
		})
		detect, _, _ := reign.Phases()
		if detect < heartbeat {
			t.Errorf("election after only %s of silence", detect)
		}
		took = append(took, detect)
		r.start(l.id)
	}
	slices.Sort(took)
	t.Log(took)
	if took[len(took)/2] > heartbeat*5/4 {
		tier.Latef(t, "elections began after %v, want about %s", took, heartbeat)
	}
}

func TestAcceptsConnections(t *testing.T) {
	r := newRig(t, registertest.New())
	a, b := r.start("a"), r.start("b")
	probe := func(what string, want bool) {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if got := raftfsm.AcceptsConnectionsForTest(ctx, a.link.Dialer, b.id); got != want {
			t.Errorf("%s: got %t, want %t", what, got, want)
		}
	}
	probe("running member", true)
	r.kill(b.id)
	probe("closed port", false)

	// The kernel completes connections that a frozen process never accepts.
	frozen, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer frozen.Close()
	a.link.SetAddress(b.id, frozen.Addr().String())
	probe("frozen process", true)

	_, port, _ := net.SplitHostPort(frozen.Addr().String())
	a.link.SetAddress(b.id, net.JoinHostPort("127.0.0.2", port))
	a.link.SetFurther(b.id, []string{"127.0.0.1"})
	probe("frozen process on the second path", true)
}
