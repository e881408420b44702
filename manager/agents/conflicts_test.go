package agents

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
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
		nodes, _ := l.Conflicts(private.Key{})
		want(t, nodes["X"], "hostb")
		a.move("192.0.2.1")
		a.must()
		if nodes, _ := l.Conflicts(private.Key{}); len(nodes) > 0 {
			t.Errorf("conflicts are left: %v", nodes)
		}
	})
}
