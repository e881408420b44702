package agents

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/private"
)

func TestProd_FindsAHungAgent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		h, agents := newHost(t, w, l, "hosta", "192.0.2.1"), l.Monitored(private.Key{})
		l.Begin()
		o, _ := h.must()
		answer, node := h.later(), o.Facilities[0]
		time.Sleep(time.Second)
		start := time.Now()
		agents.Prod(node)
		if _, err := answer(); err != nil || time.Since(start) > 0 {
			t.Fatalf("answered after %s: %v", time.Since(start), err)
		}
		for _, connected := range []bool{true, false} {
			time.Sleep(21 * time.Second)
			if l.look(t.Context()); agents.Presence(node).Connected != connected {
				t.Errorf("after %s, connected is %t", time.Since(start), !connected)
			}
		}
	})
}
