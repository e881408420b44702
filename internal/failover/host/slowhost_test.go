package host

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/failover/host/resource"
	"github.com/futago/futago/internal/futago"
)

// slowResource changes in place after some time. Any other call panics.
type slowResource struct {
	resource.Resource
	takes time.Duration
	ports []int
}

func (r *slowResource) Change(ctx context.Context, def futago.GroupResource) error {
	time.Sleep(r.takes)
	r.ports = append(r.ports, def.VirtualService.RealServers[0].Port)
	return ctx.Err()
}

func balancerOn(port int) futago.Group {
	servers := []futago.RealServer{{Port: port}}
	return files(0, futago.GroupResource{Name: "web", StartTimeout: futago.Duration(time.Minute), VirtualService: &futago.GroupVirtualService{RealServers: servers}})
}

func TestSlowChangeRestartsNothing(t *testing.T) {
	for name, c := range map[string]struct {
		takes    time.Duration
		then     int // the port of an order that arrives during the change
		want     []int
		restarts bool
	}{
		"slow":                  {takes: 5 * time.Second, then: 2, want: []int{2}},
		"edited again":          {takes: 500 * time.Millisecond, then: 3, want: []int{2, 3}},
		"reverted":              {takes: 5 * time.Second, then: 1, want: []int{2, 1}},
		"over the start's time": {takes: time.Minute + time.Millisecond, then: 2, want: []int{2}, restarts: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := &slowResource{takes: c.takes}
				g := &group{order: run(1, balancerOn(2))}
				g.members = []*member{{def: balancerOn(1).Resources[0], r: r, on: futago.ResourceOnHost{Phase: futago.GroupRunning}}}
				time.AfterFunc(100*time.Millisecond, func() {
					g.mu.Lock()
					defer g.mu.Unlock()
					g.order.Group = balancerOn(c.then)
				})
				restarts := false
				for !restarts && len(g.stale()) > 0 {
					to, began := g.order.Group, time.Now()
					restarts = len(g.change(t.Context(), &to)) > 0
					if took := time.Since(began); took > changeTime {
						t.Errorf("a stop would have waited for %s", took)
					}
				}
				if restarts != c.restarts || !slices.Equal(r.ports, c.want) {
					t.Errorf("got changes %v and restart %t, want %v and %t", r.ports, restarts, c.want, c.restarts)
				}
			})
		})
	}
}

func TestFailureDoesNotWaitForASlowChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &slowResource{takes: 30 * time.Second}
		to := balancerOn(2)
		g := &group{order: run(1, to)}
		g.members = []*member{{def: balancerOn(1).Resources[0], r: r, on: futago.ResourceOnHost{Phase: futago.GroupRunning}}}
		if len(g.change(t.Context(), &to)) != 0 {
			t.Error("a healthy group is restarted")
		}
		g.failing = "table"
		if len(g.change(t.Context(), &to)) != 1 {
			t.Error("a failed monitor waits for the change")
		}
		<-g.members[0].change.done
	})
}

// The monitor fails and recovers before the group's worker has acted.
func TestRecoveredMonitorBreaksNoGroup(t *testing.T) {
	def := files(0)
	def.Monitors = []futago.GroupMonitor{{Name: "recovered"}, {Name: "other"}}
	g := &group{h: &Host{}, order: run(1, def)}
	g.monitors = []futago.CheckStatus{{Name: "recovered", State: futago.CheckOK}, {Name: "other", State: futago.CheckFailing}}
	g.recoverMonitor(t.Context(), &action{verb: doGiveUp, monitor: &def.Monitors[0]})
	if g.state.mode == broken || g.failing != "other" {
		t.Errorf("got state %+v and next failure %q, want only the other monitor's failure", g.state, g.failing)
	}
}
