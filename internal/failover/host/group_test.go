package host

import (
	"context"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/host/resource"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// still returns a host without a leader whose groups do only what the test has them do.
func (s *site) still(lease time.Duration) *Host {
	s.t.Helper()
	o := options(s.dir)
	o.Leader, o.Guard = nil, nil
	h, err := New(o)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() {
		if err := h.Close(); err != nil {
			s.t.Error(err)
		}
	})
	h.tenure.Answered(controllerlink.Now(), futago.GroupOrders{Revision: "1", Lease: futago.Duration(lease)})
	return h
}

// A definition that changes between a worker's look at its order and the start does not have
// it forget what runs.
func TestGroup_OrderComesBeforeStart(t *testing.T) {
	s := newSite(t)
	g := s.still(time.Minute).add("files")
	ctx := t.Context()
	settle := func(o futago.GroupOrder) {
		g.set(&o)
		for g.step(ctx) {
		}
	}
	settle(run(1, files(0, s.service("web"), s.service("old"))))
	s.until("they run", func() bool { return s.pid("web") != 0 && s.pid("old") != 0 })
	next := run(1, files(0, s.service("web")))
	next.Group.Revision++
	d, _ := g.decide()
	g.set(&next)
	g.perform(ctx, &d)
	g.start(ctx, &d.order)
	settle(next)
	if s.pid("old") != 0 || s.pid("web") == 0 {
		t.Errorf("web is process %d, and old, which is not wanted any more, is %d", s.pid("web"), s.pid("old"))
	}
	settle(futago.GroupOrder{Grant: 1})
	if s.pid("web") != 0 {
		t.Error("it still runs")
	}
}

// The journal is written while the group goes on, so it must not have the group's own maps.
func TestGroup_Entry(t *testing.T) {
	g := newSite(t).still(time.Minute).add("files")
	g.restarts["web"] = 1
	e, _ := g.entry()
	g.restarts["web"]++
	if e.Restarts["web"] != 1 {
		t.Errorf("the entry changes with the group: %v", e.Restarts)
	}
}

// hanging is a resource that cannot be stopped before it is let go.
type hanging struct{ free chan struct{} }

func (hanging) Find(context.Context) bool { return true }

func (hanging) Start(context.Context) error { return nil }

func (hanging) State() resource.State { return resource.State{} }

func (r hanging) Force(ctx context.Context) error {
	return r.Stop(ctx)
}

func (r hanging) Stop(context.Context) error {
	select {
	case <-r.free:
		return nil
	default:
		return syscall.EBUSY
	}
}

// That another resource of the group has stopped does not give one that cannot be stopped more
// time.
func TestGroup_Hopeless(t *testing.T) {
	g := newSite(t).still(time.Minute).add("files")
	stuck, slow := hanging{make(chan struct{})}, hanging{make(chan struct{})}
	for name, r := range map[string]resource.Resource{"stuck": stuck, "slow": slow} {
		g.members = append(g.members, &member{
			def: futago.GroupResource{Name: name}, r: r, on: futago.ResourceOnHost{Name: name, Phase: futago.GroupRunning},
		})
	}
	end := make(chan error, 1)
	go func() { end <- g.stop(t.Context(), nil) }()
	s := site{t: t}
	since := func(name string) controllerlink.Instant {
		g.mu.Lock()
		defer g.mu.Unlock()
		return g.members[slices.IndexFunc(g.members, func(m *member) bool { return m.def.Name == name })].stuck
	}
	s.until("it is known that both stops fail", func() bool { return since("stuck") != 0 && since("slow") != 0 })
	want := since("stuck").After(g.limit())
	close(slow.free)
	s.until("the slow one has stopped", func() bool {
		return slices.ContainsFunc(g.status().Resources, func(r futago.ResourceOnHost) bool { return r.Phase == futago.GroupStopped })
	})
	time.Sleep(2 * forcePause) // the other one is tried again
	if got := g.hopeless(); got != want {
		t.Errorf("the host was to be reset at %d, and now at %d", want, got)
	}
	close(stuck.free)
	if err := <-end; err != nil || g.hopeless() != 0 {
		t.Errorf("after the stop: %v, %d", err, g.hopeless())
	}
}

// A process that starts anew keeps what runs, and starts nothing before the leader has said
// what is to run now.
func TestHost_StartsNothingByOldOrders(t *testing.T) {
	s := newSite(t)
	s.lease = 20 * time.Second
	cmd := s.spawn()
	s.orders(run(1, files(10*time.Second, s.script("disk"), s.service("web", "disk"))))
	s.phase("files", 1, futago.GroupRunning)
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait()
	if err := syscall.Kill(s.pid("web"), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	s.until("its service has ended", func() bool { return s.pid("web") == 0 })
	if err := os.Rename(s.path("orders"), s.path("unheard")); err != nil {
		t.Fatal(err)
	}
	h, _ := s.start(nil)
	s.until("it has found out", func() bool {
		on := h.group("files").status()
		return len(on.Resources) == 2 && on.Resources[0].Phase == futago.GroupRunning && on.Resources[1].Phase == futago.GroupStopped
	})
	time.Sleep(500 * time.Millisecond) // it would start at once
	if s.pid("web") != 0 || !h.permits("files") {
		t.Fatal("it starts by orders of the past")
	}
	if err := os.Rename(s.path("unheard"), s.path("orders")); err != nil {
		t.Fatal(err)
	}
	s.until("it runs by new orders", func() bool { return s.pid("web") != 0 })
}

// leased notes until when it is held.
type leased struct {
	resource.Resource
	until controllerlink.Instant
}

func (l *leased) Hold(until controllerlink.Instant) { l.until = until }

// The right to what the kernel ends by itself is renewed while that starts, too: an address may wait for it.
func TestGroup_Hold(t *testing.T) {
	g := newSite(t).still(time.Minute).add("files")
	for phase, held := range map[futago.GroupPhase]bool{
		futago.GroupStarting: true, futago.GroupRunning: true, futago.GroupStopping: false, futago.GroupStopped: false,
	} {
		l := &leased{}
		g.members = []*member{{r: l, on: futago.ResourceOnHost{Phase: phase}}}
		if g.hold(controllerlink.Now()); (l.until != 0) != held {
			t.Errorf("%s: held until %v", phase, l.until)
		}
	}
	g.members = nil
}

// A resource that ends before the leader has answered a new process starts with that answer,
// although the order is the one in the journal.
func TestHost_FirstAnswerStartsWhatHasEnded(t *testing.T) {
	s := newSite(t)
	s.lease = time.Minute
	_, stop := s.start(nil)
	order := run(1, files(0, s.service("web")))
	s.orders(order)
	s.phase("files", 1, futago.GroupRunning)
	s.until("it runs", func() bool { return s.pid("web") != 0 })
	stop()
	s.silence()
	h, _ := s.start(nil)
	g := h.group("files")
	s.until("it is taken up", func() bool { return g.status().Phase == futago.GroupRunning })
	if err := syscall.Kill(s.pid("web"), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	s.until("its end is handled", func() bool { return !g.live() && len(g.wake) == 0 })
	time.Sleep(100 * time.Millisecond) // the worker goes to sleep
	s.orders(order)
	s.until("it runs again", func() bool { return s.pid("web") != 0 })
}
