package raftfsm_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

// patient is a heartbeat time-out that no test waits for: what happens before it has
// not waited for a timer.
const patient = 5 * time.Second

// kinds runs a test with either kind of third vote.
func kinds(t *testing.T, test func(t *testing.T, r *rig)) {
	t.Run("register", func(t *testing.T) { t.Parallel(); test(t, newRig(t, registertest.New())) })
	t.Run("manager", func(t *testing.T) { t.Parallel(); test(t, newRig(t, nil)) })
}

// ready waits until a manager leads, and everybody holds everything and has a say.
func (r *rig) ready() {
	r.t.Helper()
	wait(r.t, "a leader and others that could lead", func() bool {
		leaders := 0
		for _, m := range r.members {
			s, ok := m.node.VoteStatus()
			p := m.node.Proof()
			if ok && (s.Record.Holders != register.Both || !s.Admitted) || !p.Acting && !p.Fit {
				return false
			}
			if p.Acting && m.id != futago.MemberW {
				leaders++
			}
		}
		return leaders == 1
	})
}

// steady runs all members with a patient heartbeat time-out, after they have met with
// a short one.
func (r *rig) steady() {
	r.t.Helper()
	ids := []futago.MemberID{"a", "b"}
	if r.reg == nil {
		ids = append(ids, "w")
	}
	for _, id := range ids {
		r.start(id)
	}
	r.ready()
	for _, id := range ids {
		r.kill(id)
	}
	was := r.configure
	r.configure = func(c *raftfsm.Config) {
		c.Timing.Heartbeat = patient
		if was != nil {
			was(c)
		}
	}
	for _, id := range ids {
		r.start(id)
	}
	if err := r.members["a"].node.StandForTest(); err != nil {
		r.t.Fatal(err)
	}
	r.ready()
}

// reigns is what the members were told of who leads.
type reigns struct {
	mu     sync.Mutex
	reigns []raftfsm.Reign
	losses []raftfsm.Loss
}

// record has r's members report to the result.
func (r *rig) record() *reigns {
	var s reigns
	was := r.configure
	r.configure = func(c *raftfsm.Config) {
		if was != nil {
			was(c)
		}
		c.OnActing = func(g raftfsm.Reign) { s.mu.Lock(); defer s.mu.Unlock(); s.reigns = append(s.reigns, g) }
		c.OnLost = func(l raftfsm.Loss) { s.mu.Lock(); defer s.mu.Unlock(); s.losses = append(s.losses, l) }
	}
	return &s
}

// of returns the reign of a term, and its end, as far as they were reported.
func (s *reigns) of(term uint64) (g raftfsm.Reign, l raftfsm.Loss) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, x := range s.reigns {
		if x.Term == term {
			g = x
		}
	}
	for _, x := range s.losses {
		if x.Term == term {
			l = x
		}
	}
	return g, l
}

// next waits until one of some members acts after a term, and has reported that. It acts a moment before it reports.
func (s *reigns) next(t testing.TB, after uint64, among ...*testMember) (leader *testMember, g raftfsm.Reign) {
	t.Helper()
	wait(t, "report of the next leader", func() bool {
		for _, leader = range among {
			g, _ = s.of(leader.node.Proof().Term)
			if g.Term > after && leader.node.Acting() {
				return true
			}
		}
		return false
	})
	return leader, g
}

// writers make one change after another, each through one of the members, over whatever
// happens to the leader. begun returns how many there were so far, and stop in the end. Each
// one must have been acknowledged.
func (r *rig) writers(ms ...*testMember) (begun func() uint32, stop func() uint32) {
	var wg sync.WaitGroup
	var over atomic.Bool
	var n atomic.Uint32
	for range 8 {
		wg.Go(func() {
			for !over.Load() {
				i := n.Add(1)
				p := user(byte(i), writtenName(i))
				p.ID[2], p.ID[3] = byte(i>>8), byte(i>>16)
				ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
				if _, err := ms[i%uint32(len(ms))].node.Propose(ctx, p); err != nil {
					r.t.Errorf("change %d: %v", i, err)
				}
				cancel()
			}
		})
	}
	return n.Load, func() uint32 { over.Store(true); wg.Wait(); return n.Load() }
}

func writtenName(i uint32) string { return fmt.Sprintf("u%d", i) }

// hasWritten checks that m has the first n changes of writers.
func (r *rig) hasWritten(m *testMember, n uint32) {
	r.t.Helper()
	for i := range n {
		if !m.has(writtenName(i + 1)) {
			r.t.Errorf("change %d is lost", i+1)
		}
	}
}
