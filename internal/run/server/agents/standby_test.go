package agents

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
)

func (h *host) problem() string { return h.l.Status([]futago.Agent{h.Agent})[0].Problem }

func TestIdleStandby(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		active := newHost(t, w, l, "hosta", "192.0.2.71", "192.0.2.9")
		standby := newHost(t, w, l, "hosta", "192.0.2.72")
		standby.ID += "2"
		standby.must()
		want(t, standby.problem(), "no node fits")
		active.must()
		if standby.problem() != "" {
			t.Errorf("got %q, want no problem", standby.problem())
		}
		active.move("192.0.2.1") // a host's only address does not move
		active.must()
		want(t, standby.problem(), "no node fits")
	})
}

func TestStoppedStandby(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		hosts := []*host{newHost(t, w, l, "hosta", "192.0.2.1"), newHost(t, w, l, "hostb", "192.0.2.2")}
		for _, h := range hosts {
			h.Facilities = []futago.FacilityID{"X"}
			h.poll.Facilities = h.Facilities
		}
		for i := range 6 {
			active, standby := hosts[i%2], hosts[1-i%2]
			active.poll.Instance += "+"
			active.must()
			active.begin()
			problems := active.problem() + standby.problem()
			if problems != "" {
				t.Errorf("move %d: got %q, want no problem", i, problems)
			}
			active.leave(false)
			want(t, active.problem(), "its connection was closed")
			time.Sleep(9 * time.Second)
		}
		wantReports(t, w)
	})
}
