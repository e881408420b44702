package host

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/integration/vm"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/host/sleep"
)

// A host that has lost the leader, and cannot stop its group, truly resets itself, and does so
// before the leader gives the group to the other host.
func TestReset(t *testing.T) {
	if !vm.Inside() {
		vm.Run(t, vm.Options{Limit: 4 * time.Minute, Run: "^TestReset$", Programs: []string{"mount", "umount"}, Resets: true})
		return
	}
	dir := t.TempDir()
	disk := filepath.Join(dir, "disk")
	g := files(20*time.Second, futago.GroupResource{Name: "disk", Mount: &futago.GroupMount{Device: "tmpfs", Type: "tmpfs", Path: disk}})
	l := &planningLeader{w: placement.World{
		Leader: futago.MemberB, Elected: time.Now(), Lease: 10 * time.Second,
		Groups: []futago.Group{g}, States: []futago.GroupState{{Group: g.Name, Wanted: true}},
	}}
	o := options(dir)
	o.Leader, o.Guard, o.Logger = l, nil, slog.New(slog.NewTextHandler(os.Stdout, nil))
	o.Fence = func(_ string, left time.Duration) error { return Reset(left) }
	h, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = h.Run(t.Context()) }() // it ends with the machine
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		r, _ := h.report()
		if len(r.Groups) == 1 && r.Groups[0].Phase == futago.GroupRunning {
			break
		}
		if time.Now().After(end) {
			t.Fatalf("it does not run: %+v", r)
		}
	}
	// The disk cannot be unmounted, because the host never kills its own process.
	busy, err := os.Open(disk)
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	l.cut(futago.MemberA)
	for began := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		if on := l.host(); on != futago.MemberA {
			t.Fatalf("after %s host %q has the group, and host a was not reset", time.Since(began), on)
		}
	}
}

// planningLeader plans as the leader does. Host b reports that it has nothing whenever somebody
// asks where the group is.
type planningLeader struct {
	mu   sync.Mutex // guards what follows
	w    placement.World
	lost futago.MemberID // is not heard
}

func (l *planningLeader) cut(h futago.MemberID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lost = h
}

func (l *planningLeader) host() futago.MemberID {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.hear(futago.GroupReport{Host: futago.MemberB, Instance: "b", Seen: l.w.Orders(futago.MemberB).Revision})
	return l.w.States[0].Host
}

func (l *planningLeader) hear(r futago.GroupReport) {
	now := time.Now()
	l.w.Hear(r, now)
	steps, _ := placement.Plan(&l.w, now)
	for _, s := range steps {
		if s.Group != nil {
			l.w.States = []futago.GroupState{*s.Group}
		}
	}
}

// Report implements [Leader].
func (l *planningLeader) Report(ctx context.Context, r futago.GroupReport) (futago.GroupOrders, controllerlink.Instant, error) {
	sent := controllerlink.Now()
	sleep.For(ctx, 100*time.Millisecond)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.lost == r.Host {
		return futago.GroupOrders{}, sent, errors.New("the leader is not heard")
	}
	l.hear(r)
	return l.w.Orders(r.Host), sent, ctx.Err()
}
