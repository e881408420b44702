package agents

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
)

// enrolledWorld knows which agents could serve a node.
type enrolledWorld struct {
	*world
	hasRival bool
}

func (w *enrolledWorld) Rival(futago.Agent, futago.FacilityID) (futago.Agent, bool) {
	return futago.Agent{}, w.hasRival
}

func (w *enrolledWorld) AgentsFor(node futago.FacilityID) []futago.Agent {
	return slices.DeleteFunc(slices.Clone(w.enrolled), func(a futago.Agent) bool { return !slices.Contains(a.Facilities, node) })
}

// movedHost returns the agent of node A, whose host has left that node's address.
func movedHost(t *testing.T) (*host, *enrolledWorld) {
	w := &enrolledWorld{world: newWorld()}
	l := w.list()
	l.o.Index = w
	l.Begin()
	h := newHost(t, w.world, l, "hosta", "192.0.2.99")
	h.Facilities, h.poll.Hold = []futago.FacilityID{"A"}, 0
	return h, w
}

func TestPoll_NewAddressKeepsTheNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, w := movedHost(t)
		if o, _ := h.must(); !slices.Equal(o.Facilities, h.Facilities) || o.Problem != "" {
			t.Errorf("with a new address: %+v", o)
		}
		w.hasRival = true
		if o, _ := h.must(); len(o.Facilities) > 0 {
			t.Errorf("a node that may have moved to another host is still served: %+v", o)
		}
		w.hasRival, h.poll.HostNames = false, []string{"renamed"}
		if o, _ := h.must(); len(o.Facilities) > 0 || !strings.HasSuffix(o.Problem, "run futago node set A --host renamed") {
			t.Errorf("with a new name: %+v", o)
		}
	})
}

func TestPoll_CloneAtAnotherAddressYields(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clone, _ := movedHost(t)
		clone.poll.StartedAt = time.Now().Add(-time.Hour)
		original := *clone
		original.poll.Instance, original.poll.StartedAt = "rebooted", time.Now()
		original.poll.Addresses = []netip.Addr{netip.MustParseAddr("192.0.2.1")}
		clone.must()
		for range 3 {
			if o, _ := original.must(); len(o.Facilities) != 1 {
				t.Errorf("the original serves %v", o.Facilities)
			}
			if _, err := clone.ask(); futago.CodeOf(err) != futago.CodeConflict {
				t.Errorf("the clone's poll: %v", err)
			}
		}
	})
}

func TestPresence_RenamedHostGetsTheWholeRepair(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		l := w.list()
		l.Begin()
		h := newHost(t, w, l, "hosta", "192.0.2.1")
		h.poll.HostNames, h.poll.Hold = []string{"renamed"}, 0
		h.must()
		got := monitored{l}.Presence("A").Mismatch
		if !strings.Contains(got, "futago node set A --host renamed") || !strings.HasSuffix(got, "futago token agent --facility A") {
			t.Errorf("got %q", got)
		}
	})
}
