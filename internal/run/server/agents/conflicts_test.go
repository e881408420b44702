package agents

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestConflictDoesNotWaitForALongPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		a, b := newHost(t, w, l, "hosta", "192.0.2.1", "192.0.2.9"), newHost(t, w, l, "hostb", "192.0.2.2", "192.0.2.9")
		a.poll.Hold = futago.Duration(10 * time.Minute)
		a.must()
		held, began := a.begin(), time.Now()
		time.Sleep(time.Second)
		b.must()
		if _, err := held(); err != nil || time.Since(began) > 2*time.Second {
			t.Fatalf("the poll was answered after %s: %v", time.Since(began), err)
		}
		a.poll.Hold = 0
		a.must()
		nodes, _ := l.Conflicts()
		want(t, nodes["X"], "hostb")
		a.move("192.0.2.1")
		a.must()
		if nodes, _ := l.Conflicts(); len(nodes) > 0 {
			t.Errorf("conflicts are left: %v", nodes)
		}
	})
}

func TestConflictEndsWhenACloneIsEnrolled(t *testing.T) {
	for _, enrolled := range []int{0, 1} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld()
			l := w.list()
			l.Begin()
			first := newHost(t, w, l, "hosta", "192.0.2.1")
			first.must()
			second := *first
			second.poll.Instance, second.from = "copy", first.from.Next()
			second.must()
			_, _ = first.ask() // refused
			time.Sleep(time.Second)
			newHost(t, w, l, "unrelated", "192.0.2.77").must()
			nodes, _ := l.Conflicts()
			want(t, nodes["A"], "enrol --force")
			hosts, renewed := []*host{first, &second}, newHost(t, w, l, "hostb", "192.0.2.2")
			renewed.from = hosts[enrolled].from
			renewed.must()
			hosts[1-enrolled].must()
			if nodes, _ := l.Conflicts(); len(nodes) > 0 || l.Status(w.enrolled)[0].Problem != "" {
				t.Errorf("host %d: conflicts %v, status %+v", enrolled, nodes, l.Status(w.enrolled))
			}
		})
	}
}

func TestTrialNamesRivalsUntilTheyLeave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		a, b := newHost(t, w, l, "hosta", "192.0.2.1", "192.0.2.9"), newHost(t, w, l, "hostb", "192.0.2.2", "192.0.2.9")
		a.must()
		a.begin()
		b.poll.Trial, b.poll.Instance = true, "check"
		o, _ := b.must()
		want(t, o.Problem, "agent hosta serves X, too")
		a.leave(false)
		want(t, l.Status(w.enrolled)[0].Problem, "it has not reconnected yet: its connection was closed")
		want(t, l.Monitored().Presence("A").Doubt, "its connection was closed")
		o, _ = b.must()
		if o.Problem != "" {
			t.Error(o.Problem)
		}
	})
}

func TestNewIdentityTakesOverAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		old := newHost(t, w, l, "hosta", "192.0.2.1")
		old.must()
		old.begin()
		old.leave(false)
		next := *old
		next.ID, next.poll.Instance = old.ID+"2", "next"
		next.must()
		if got := l.Status([]futago.Agent{old.Agent, next.Agent}); len(got[0].Serves) != 0 || len(got[1].Serves) != 1 {
			t.Errorf("%+v", got)
		}
		next.begin()
		time.Sleep(time.Minute)
		l.look(t.Context())
		wantReports(t, w)
		want(t, l.Status(w.enrolled)[0].Problem, "its host was enrolled again")
	})
}

func TestParkedPollIsNoSignOfLife(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		h := newParker(t, w, l)
		h.later()
		l.Begin()
		time.Sleep(time.Millisecond)
		want(t, l.Status(w.enrolled)[0].Problem, "it has not responded to the leader yet")
		before := l.Monitored().Presence("A")
		h.poll.Hold = 0
		h.must()
		if after := l.Monitored().Presence("A"); before.Doubt == "" || after.Doubt != "" || l.Status(w.enrolled)[0].Problem != "" {
			t.Errorf("%+v, then %+v", before, after)
		}
	})
}

func TestLateAgentIsReportedBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		time.Sleep(time.Second)
		l.Begin()
		time.Sleep(2 * comeBack)
		l.look(t.Context())
		h.must()
		l.look(t.Context())
		wantReports(t, w, "have not connected", "reconnected: hosta")
	})
}
