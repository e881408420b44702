package host

import (
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// steadySite has a running host whose lease outlasts a busy machine.
func steadySite(t *testing.T) (*site, *Host) {
	t.Helper()
	t.Parallel()
	s := newSite(t)
	s.lease = 9 * time.Second
	h, _ := s.start(nil)
	return s, h
}

func (s *site) kill(service string) (pid int) {
	s.t.Helper()
	s.until("the service runs", func() bool { pid = s.pid(service); return pid != 0 })
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		s.t.Fatal(err)
	}
	return pid
}

func TestHost_RestartsAndRetriesWithoutAMonitor(t *testing.T) {
	s, _ := steadySite(t)
	s.orders(run(1, files(0, s.script("disk"), s.service("web", "disk"))))
	s.phase("files", 1, futago.GroupRunning)
	for retries := range 2 {
		s.kill("web")
		s.until("it runs again", func() bool {
			on := s.on("files")
			return on.Phase == futago.GroupRunning && on.Problem == "" && on.Restarts == 1 && on.Retries == retries && on.Resources[1].Phase == futago.GroupRunning
		})
	}
	s.wantLog("+disk")
}

func TestHost_RetriesOnlyWithoutAFinalAction(t *testing.T) {
	s, _ := steadySite(t)
	web := s.script("web")
	web.Exec.Start = "test -e " + s.path("repaired")
	retried, left := files(0, web), files(0, web)
	left.Name, left.Resources[0].Final = "left", groupdef.NoRetry
	s.orders(run(1, retried), run(1, left))
	s.phase("left", 1, futago.GroupBroken)
	s.until("a retry has failed", func() bool { on := s.on("files"); return on.Retrying && on.Retries > 0 })
	note(s.dir, "repaired", "")
	s.phase("files", 1, futago.GroupRunning)
	on := s.on("left")
	if on.Phase != futago.GroupBroken || on.Retrying || on.Retries > 0 {
		t.Errorf("got %+v, want no retry with final: none", on)
	}
}

func TestHost_StartsUntilTheMonitorsPass(t *testing.T) {
	s, _ := steadySite(t)
	slow := files(0, s.script("web"))
	slow.Monitors = []futago.GroupMonitor{{Name: "m", Interval: futago.Duration(time.Hour), Command: &futago.MonitorCommand{Command: "test -e " + s.path("ready")}}}
	late := files(0, s.script("db"))
	late.Name, late.Monitors = "late", slow.Monitors
	late.Resources[0].StartTimeout = futago.Duration(time.Second)
	s.orders(run(1, slow), run(1, late))
	if s.phase("late", 1, futago.GroupBroken).Retrying {
		t.Error("a monitor that fails beside running resources must restart nothing")
	}
	s.phase("files", 1, futago.GroupStarting)
	note(s.dir, "ready", "")
	s.phase("files", 1, futago.GroupRunning)
}

func TestHost_FailedStopBlocksWhileTheResourceRuns(t *testing.T) {
	s, h := steadySite(t)
	db := s.script("db")
	db.Exec.Start += "; touch " + s.path("primary")
	db.Exec.Status = "test -e " + s.path("primary")
	g := files(0, db)
	s.orders(run(1, g))
	s.phase("files", 1, futago.GroupRunning)
	db.Exec.Stop = "exit 1"
	s.orders(run(1, g))
	s.until("the change has arrived", func() bool { return s.report().Seen == "2" })
	s.orders(futago.GroupOrder{Group: g, Grant: 1})
	s.until("the stop is blocked", func() bool { return s.on("files").Blocked })
	if s.on("files").Phase != futago.GroupStopping || h.group("files").hopeless() != 0 {
		t.Errorf("got %+v, want it stopping without a reset", s.on("files"))
	}
	if err := os.Remove(s.path("primary")); err != nil {
		t.Fatal(err)
	}
	on := s.phase("files", 1, futago.GroupStopped)
	if !strings.Contains(on.StopFailed, "status 1") {
		t.Errorf("got %+v, want the failed stop", on)
	}
	s.wantLog("+db") // the new stop script needed no restart
	note(s.dir, "primary", "")
	h.group("files").surveyOnce(t.Context(), true)
	s.until("the standby reports it", func() bool { return s.on("files").Stray != "" && s.on("files").StrayRuns })
}

// After the lease, a stop script is cut short in favour of force. If force fails, the script gets its time.
func TestHost_BlockedStopRunsAfterTheLease(t *testing.T) {
	s := newSite(t)
	h, err := New(options(s.dir))
	if err != nil {
		t.Fatal(err)
	}
	defer h.Close()
	note(s.dir, "primary", "")
	db := s.script("db")
	db.MayOverlap = true
	db.Exec.Stop = "sleep 0.1; rm " + s.path("primary")
	db.Exec.Status = "test -e " + s.path("primary")
	g := h.add("files")
	running := []futago.ResourceOnHost{{Name: "db", Phase: futago.GroupRunning}}
	if err := g.resume(&entry{Order: run(1, files(0, db)), Resources: running}); err != nil {
		t.Fatal(err)
	}
	g.enter(forcing)
	for _, m := range g.members {
		m.blocked = true
		if err := g.stopInOrder(t.Context(), m); err != nil {
			t.Errorf("the retried stop: %v", err)
		}
	}
	if _, err := os.Stat(s.path("primary")); !os.IsNotExist(err) {
		t.Errorf("the resource still runs: %v", err)
	}
}

func TestHost_HoldOutlastsTheLeaseAndTheService(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	service := s.spawn()
	held := run(1, files(0, s.service("web")))
	other := run(1, files(0, s.script("disk")))
	other.Group.Name = "other"
	other.Group.Resources[0].Exec.Stop = "echo stopped-on-$FUTAGO_HOST >>" + s.path("log")
	s.orders(held, other)
	s.phase("files", 1, futago.GroupRunning)
	s.phase("other", 1, futago.GroupRunning)
	held.Held = true
	s.orders(held, other)
	s.until("the hold is confirmed", func() bool { return s.on("files").Held })
	if err := service.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	s.until("the guard has stopped the other group", func() bool {
		return slices.Contains(s.log(), "stopped-on-a") && !locked(s.path("run"), lockName)
	})
	if s.pid("web") == 0 {
		t.Fatal("the guard has stopped the held group")
	}
	s.orders(held)
	s.start(nil)
	s.kill("web")
	s.phase("files", 1, futago.GroupBroken)
	held.Held = false
	s.orders(held)
	s.until("the release restarts it", func() bool { return s.pid("web") != 0 })
}

func TestHost_KeepsAPromiseAcrossARestart(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	h, stop := s.start(nil)
	request := []grant.Request{{Group: "files", Grant: 1, For: time.Minute}}
	if h.promise(request) == nil {
		t.Fatal("an idle host refuses the promise")
	}
	stop()
	h, _ = s.start(nil)
	order := run(2, files(0, s.script("disk")))
	order.Lapsed = futago.Duration(time.Millisecond)
	other := run(1, files(0, s.service("web")))
	other.Group.Name = "other"
	s.orders(order, other)
	s.phase("other", 1, futago.GroupRunning)
	s.wantLog()
	if h.promise(request) != nil {
		t.Error("it promises for an earlier grant")
	}
	order.Lapsed = 0
	s.orders(order)
	s.phase("files", 2, futago.GroupRunning)
}

func TestHost_HeldGroupStopsAtAShutdown(t *testing.T) {
	s, h := steadySite(t)
	held := run(1, files(0, s.script("disk"), s.script("db", "disk")))
	s.orders(held)
	s.phase("files", 1, futago.GroupRunning)
	held.Held = true
	s.orders(held)
	s.until("the hold is confirmed", func() bool { return s.on("files").Held })
	h.mu.Lock()
	h.final.halting = true
	h.mu.Unlock()
	h.depart()
	s.phase("files", 1, futago.GroupStopped)
	s.wantLog("+disk", "+db", "-db", "-disk")
}

// After a reboot, the start waits for a promise that the host may have forgotten.
func TestHost_ReleaseIsNoFailure(t *testing.T) {
	s, _ := steadySite(t)
	held := run(1, files(0, s.script("disk")))
	held.Held, held.Lapsed = true, futago.Duration(time.Hour)
	s.orders(held)
	s.phase("files", 1, futago.GroupBroken)
	held.Held = false
	s.orders(held)
	s.until("the release is acknowledged", func() bool { return !s.on("files").Held })
	if s.on("files").Phase != futago.GroupStopped {
		t.Errorf("got %+v, want it stopped", s.on("files"))
	}
}

func TestHost_ReportsAHoldAtOnceAfterARestart(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	_, stop := s.start(nil)
	held := run(1, files(0, s.script("disk")))
	s.orders(held)
	s.phase("files", 1, futago.GroupRunning)
	held.Held = true
	s.orders(held)
	s.until("the hold is confirmed", func() bool { return s.on("files").Held })
	stop()
	h := s.still(time.Minute) // whose worker has not run yet
	if on := h.group("files").status(); !on.Held {
		t.Errorf("got %+v, want the hold", on)
	}
}
