package agents

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

func TestProd_FindsAHungAgent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		h, agents := newHost(t, w, l, "hosta", "192.0.2.1"), l.Monitored()
		l.Begin()
		o, _ := h.must()
		answer, node := h.later(), o.Facilities[0]
		polled := time.Now() // the leader's answer to it is no contact
		time.Sleep(time.Second)
		start := time.Now()
		agents.Prod(node)
		if _, err := answer(); err != nil || time.Since(start) > 0 {
			t.Fatalf("answered after %s: %v", time.Since(start), err)
		}
		for _, connected := range []bool{true, false} {
			time.Sleep(21 * time.Second)
			l.look(t.Context())
			if agents.Presence(node).Connected != connected {
				t.Errorf("after %s, connected is %t", time.Since(start), !connected)
			}
		}
		gone := agents.Presence(node)
		if gone.Departure != monitoring.Silent || !gone.Heard.Equal(polled) {
			t.Errorf("got %+v, want an agent that has been silent since %s", gone, polled)
		}
	})
}

func TestPresence_AgentLeftBeforeFailover(t *testing.T) {
	for name, c := range map[string]struct {
		before, want time.Duration
		others       int
	}{
		"just before": {time.Second, 41 * time.Second, 0},
		"long before": {time.Hour, 71 * time.Second, 0},
		"one of many": {time.Second, 71 * time.Second, 10_000},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld()
			w.enrolled = make([]futago.Agent, c.others)
			l := w.list()
			h := newHost(t, w, l, "hosta", "192.0.2.1")
			h.poll.Park = h.poll.Hold
			h.later()
			h.leave(false)
			time.Sleep(c.before)
			l.look(t.Context())
			l.Begin()
			start := time.Now()
			awaited := func(node futago.FacilityID) time.Duration {
				for l.Monitored().Presence(node).Expected {
					time.Sleep(time.Second)
					l.look(t.Context())
				}
				return time.Since(start)
			}
			if left, unseen := awaited("A"), awaited("B"); left != c.want || unseen != 71*time.Second {
				t.Errorf("%s: awaited for %s, and an agent that never parked a poll for %s", name, left, unseen)
			}
		})
	}
}

func TestPresence_Mismatch(t *testing.T) {
	for _, c := range []struct {
		name, address string
		token         []futago.FacilityID
		resembles     bool
	}{
		{"hosta", "192.0.2.77", nil, true},
		{"other", "192.0.2.1", nil, true},
		{"other", "192.0.2.77", []futago.FacilityID{"A"}, true},
		{"other", "192.0.2.77", nil, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld()
			l := w.list()
			h, agents := newHost(t, w, l, c.name, c.address), l.Monitored()
			h.Facilities = c.token
			l.Begin()
			expect := func(mismatch, unmatched string) {
				t.Helper()
				if p := agents.Presence("A"); p.Connected || p.Mismatch != mismatch || p.Unmatched != unmatched || agents.Presence("B").Mismatch != "" {
					t.Errorf("%+v: got %+v", c, p)
				}
			}
			expect("", "")
			o, _ := h.must()
			if c.name == "hosta" {
				o.Problem = "its host now has the address 192.0.2.77; if that is the right host, run futago node set A --address 192.0.2.77"
			}
			if c.resembles {
				expect("agent "+c.name+" is connected, but does not match node A: "+o.Problem, c.name)
			} else {
				expect("", c.name)
			}
			time.Sleep(time.Minute)
			l.look(t.Context())
			expect("", "")
		})
	}
}
