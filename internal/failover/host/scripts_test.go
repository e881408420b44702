package host

import (
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/failover/host/monitor"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// clusterproScript is an exec resource that logs CLUSTERPRO's variables.
func (s *site) clusterproScript(after ...string) futago.GroupResource {
	r := s.script("smb", after...)
	r.Exec.Start = "echo start/$CLP_EVENT/$CLP_DISK >>" + s.path("log")
	r.Exec.Stop = "echo stop/$CLP_EVENT/$CLP_DISK >>" + s.path("log")
	return r
}

// failAndStop runs a group until its monitor fails after a fault, and then orders it to stop.
func (s *site) failAndStop(order futago.GroupOrder, target string, fault func()) {
	c := &scenes{}
	s.lease *= 30
	s.start(func(o *Options) { o.Watch = c.open })
	order.Group.Monitors = []futago.GroupMonitor{{Name: "m", Target: target}}
	s.orders(order)
	s.phase("files", 1, futago.GroupRunning)
	fault()
	c.say(s.t, "m", futago.CheckFailing)
	s.phase("files", 1, futago.GroupBroken)
	s.orders(futago.GroupOrder{Group: order.Group, Grant: 1})
	s.phase("files", 1, futago.GroupStopped)
}

func (s *site) wantLog(want ...string) {
	s.t.Helper()
	got := s.log()
	if !slices.Equal(got, want) {
		s.t.Errorf("the scripts got %q, want %q", got, want)
	}
}

func TestScripts_StopAfterAFailedMonitor(t *testing.T) {
	for word, event := range map[string]futago.GroupEvent{"START": futago.GroupStart, "FAILOVER": futago.GroupFailover} {
		t.Run(word, func(t *testing.T) {
			s := newSite(t)
			order := run(1, files(0, s.clusterproScript(), s.service("watch", "smb")))
			order.Event = event
			s.failAndStop(order, "", func() {})
			s.wantLog("start/"+word+"/SUCCESS", "stop/"+word+"/SUCCESS")
		})
	}
}

func TestScripts_StopAfterAFailedStart(t *testing.T) {
	for want, failing := range map[string]futago.GroupResource{
		"SUCCESS": {Exec: &futago.GroupExec{Start: "false"}},
		"FAILURE": {Mount: &futago.GroupMount{Device: t.TempDir() + "/absent", Path: t.TempDir(), Type: "ext4"}},
	} {
		t.Run(want, func(t *testing.T) {
			s := newSite(t)
			s.start(nil)
			failing.Name = "next"
			failing.After = []string{"smb"}
			s.orders(run(1, files(0, s.clusterproScript(), failing)))
			s.phase("files", 1, futago.GroupBroken)
			s.wantLog("start/START/SUCCESS", "stop/START/"+want)
		})
	}
}

func TestScripts_DiskFailsOnlyWhenUnmounted(t *testing.T) {
	tier.Lab(t)
	for want, unmount := range map[string]bool{"SUCCESS": false, "FAILURE": true} {
		t.Run(want, func(t *testing.T) {
			s := newSite(t)
			disk := futago.GroupResource{Name: "disk", Mount: &futago.GroupMount{Device: "scripts", Path: t.TempDir(), Type: "tmpfs"}}
			s.failAndStop(run(1, files(0, disk, s.clusterproScript("disk"))), "disk", func() {
				if !unmount {
					return
				}
				if err := unix.Unmount(disk.Mount.Path, 0); err != nil {
					t.Fatal(err)
				}
			})
			s.wantLog("start/START/SUCCESS", "stop/START/"+want)
		})
	}
}

func TestScripts_ExitReasonIsReported(t *testing.T) {
	const reason = "sambamon w: 74 no answer"
	for name, monitors := range map[string][]futago.GroupMonitor{
		"start":    nil,
		"process":  {{Name: "m", Process: &futago.MonitorProcess{Resource: "watch"}}},
		"resource": {{Name: "m", Resource: &futago.MonitorResource{Name: "watch"}, Interval: futago.DefaultMonitorInterval / 100, Timeout: futago.DefaultMonitorInterval}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.start(func(o *Options) { o.Watch = func(o monitor.Options) (Monitors, error) { return monitor.New(o) } })
			r := s.service("watch")
			r.Exec.Async = monitors != nil
			r.Exec.Start = "until test -e " + s.path("fail") + "; do sleep 0.02; done; echo " + reason + ` >"$FUTAGO_EXIT_REASON_FILE"; exit 5`
			g := files(0, r)
			g.Monitors = monitors
			s.orders(run(1, g))
			s.until("the monitors have checked", func() bool { return len(s.on("files").Monitors) == len(monitors) })
			note(s.dir, "fail", "")
			on := s.phase("files", 1, futago.GroupBroken)
			if strings.Count(on.Problem, reason) != 1 {
				t.Errorf("got the problem %q, want %q in it once", on.Problem, reason)
			}
		})
	}
}
