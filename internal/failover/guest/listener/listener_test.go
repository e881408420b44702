package listener

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/guest/wire"
	"github.com/futago/futago/internal/futago"
)

var web = guest.Probe{Name: "web", Process: &guest.Process{Names: []string{"httpd"}}}

// world is a hypervisor with one guest, and a leader. It runs on synctest's clock.
type world struct {
	t     *testing.T
	watch *Watch

	mu                 sync.Mutex
	stream, console    net.Conn // the guest's ends
	becomes            func(state string)
	stopped, frozen    bool
	libvirt, suspended bool
	loseQMP            context.CancelFunc
	state              wire.State
	missing            []string
	leaderErr          error
	stored             uint64
	events             []string
	status             guest.Status
	notified           int
}

func (w *world) with(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

func (*world) Guests() []string { return []string{"g"} }

func (w *world) Connect(context.Context, string) (io.ReadWriteCloser, string, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stopped {
		return nil, "", io.EOF
	}
	host, inside := net.Pipe()
	w.stream = inside
	go w.answer(inside)
	return host, "pipe", nil
}

func (w *world) answer(c net.Conn) {
	for requests := json.NewDecoder(c); ; {
		var r wire.Request
		if requests.Decode(&r) != nil {
			return
		}
		w.mu.Lock()
		if r.Set != nil {
			w.state.Revision = r.Set.Revision
		}
		s, frozen := w.state, w.frozen
		if s.Revision != "" {
			s.Probes = []guest.ProbeStatus{{Name: web.Name, Revision: web.Revision(), Missing: w.missing}}
		}
		w.mu.Unlock()
		if !frozen {
			_ = json.NewEncoder(c).Encode(wire.Message{State: &s})
		}
	}
}

func (w *world) Console(context.Context, string) (io.ReadCloser, error) {
	host, inside := net.Pipe()
	w.with(func() { w.console = inside })
	return host, nil
}

func (w *world) WatchState(ctx context.Context, _ string, notify func(string)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	w.with(func() {
		if w.libvirt {
			cancel()
		}
		w.becomes = notify
		w.loseQMP = cancel
	})
	<-ctx.Done()
	return nil
}

func (w *world) Paused(context.Context, string) (paused bool) {
	w.with(func() { paused = w.suspended })
	return paused
}

// report stores a batch once. With leaderErr, the reply is lost.
func (w *world) report(_ context.Context, r guest.Report) (reply guest.Reply, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i := 0; r.Number > w.stored && i < len(r.Events); i++ {
		w.events = append(w.events, r.Events[i].Text)
	}
	w.stored = r.Number
	plan := (&guest.Guest{Name: "g", Probes: []guest.Probe{web, {Name: "busy", Disk: &guest.NoOptions{}}}}).Plan()
	for _, w.status = range r.Guests {
		if w.status.Revision != plan.Revision {
			reply.Plans = []guest.Plan{plan}
		}
	}
	return reply, w.leaderErr
}

func inWorld(t *testing.T, test func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, state: wire.State{Instance: "1", Boot: "1", Uptime: 9999}}
		l := Start(t.Context(), Options{Hypervisor: w, Report: w.report, Logger: slog.New(slog.DiscardHandler)})
		t.Cleanup(l.Wait)
		w.after(2 * time.Second)
		w.watch = NewWatch(l.Attach(t.Context()), futago.MonitorGuestProbe{Guests: []string{"other", "g"}, Probes: []string{"web"}}, func() { w.notified++ })
		w.check("")
		test(w)
	})
}

func (w *world) after(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (w *world) send(c net.Conn, format string, args ...any) {
	_, _ = fmt.Fprintf(c, format+"\n", args...)
	synctest.Wait()
}

func (w *world) check(want string) {
	w.t.Helper()
	if err := w.watch.Check(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		w.t.Errorf("the monitor returns %v, want %q", err, want)
	}
}

func (w *world) count(text string, want int) {
	w.t.Helper()
	if got := len(slices.DeleteFunc(slices.Clone(w.events), func(e string) bool { return !strings.Contains(e, text) })); got != want {
		w.t.Errorf("%d events contain %q, want %d", got, text, want)
	}
}

const killed = `{"record":{"probe":"web","severity":"err","text":"killed by signal","pid":%d}}`

func TestExitOnTwoPathsIsOneEvent(t *testing.T) {
	inWorld(t, func(w *world) {
		const line = `[1.0] futago_exit_%s: (taskstats_exit+0x0/0x1) last=1 tgid=%d status=9 name="httpd" parent="init"`
		w.send(w.console, line, web.Revision(), 7)
		w.check("killed by signal 9")
		if w.notified == 0 {
			t.Error("the monitor was not notified")
		}
		w.send(w.stream, killed, 7)
		w.send(w.stream, killed, 8)
		w.send(w.console, line, web.Revision(), 8)
		w.send(w.stream, killed, 8) // the PID was reused
		w.count("killed by signal", 3)
		w.after(failureHold)
		w.check("")
	})
}

func TestWithoutLeader(t *testing.T) {
	inWorld(t, func(w *world) {
		w.with(func() { w.leaderErr = errors.New("no reply") })
		w.send(w.stream, killed, 1)
		w.send(w.stream, killed, 2)
		w.check("killed")

		w.with(func() { w.state, w.missing = wire.State{Instance: "2", Boot: "2"}, []string{"httpd"} })
		w.after(2 * time.Second)
		if w.state.Revision == "" {
			t.Error("the probes were not restored after a reboot")
		}
		w.check("")
		w.after(defaultBootTimeout)
		w.check("no process httpd")

		w.with(func() { w.leaderErr = nil })
		w.after(2 * time.Second)
		w.count("killed", 2)
	})
}

func TestGuestFailures(t *testing.T) {
	inWorld(t, func(w *world) {
		w.with(func() { w.missing = []string{"httpd"} })
		w.after(interval)
		w.check("no process httpd")
		w.with(func() { w.missing, w.state = nil, wire.State{Instance: "restarted", Boot: "1"} })
		w.after(interval)
		w.check("")

		w.with(func() { w.frozen = true })
		w.after(silenceLimit + interval)
		w.check("does not answer")
		w.becomes(guest.Panicked)
		w.check("Kernel panic, reported by the hypervisor")
		w.send(w.console, "[1.0] Kernel panic - not syncing: why")
		w.check("not syncing: why")
		w.after(interval)
		if w.status.State != guest.Panicked {
			t.Error(w.status)
		}
		w.with(func() { w.frozen, w.state = false, wire.State{Instance: "3", Boot: "3"} })
		w.after(interval)
		w.check("")

		w.with(func() { w.stopped = true })
		w.stream.Close()
		w.after(interval)
		w.check("other or g is not running")
		w.count("has stopped", 1)
	})
}

func TestFloodsAreCountedAndDisplaceNothing(t *testing.T) {
	inWorld(t, func(w *world) {
		w.with(func() { w.state.Lost = 5 })
		w.send(w.stream, `{"record":{"probe":"busy","text":"first"},"n":1}`+"\n"+`{"record":{"probe":"busy","text":"after a gap"},"n":12}`)
		w.send(w.stream, "%s", strings.Repeat(`{"record":{"probe":"busy","text":"flood"}}`+"\ngarbage\n", 1000))
		w.send(w.stream, killed, 1)
		w.after(lossInterval + interval)
		w.count("flood", eventBurst-2)
		w.count("killed", 1)
		w.count("records lost", 2)
		if want := uint64(5 + 10 + 1000 + 1000 - (eventBurst - 2)); w.status.Lost != want {
			t.Errorf("%d lost, want %d", w.status.Lost, want)
		}

		start := time.Now()
		w.send(w.stream, "%s", make([]byte, 10*readBudget))
		if d := time.Since(start); d < 8*readPeriod {
			t.Errorf("the host read an endless line without a limit, in %s", d)
		}
	})
}

func TestPausedGuest(t *testing.T) {
	inWorld(t, func(w *world) {
		w.with(func() { w.frozen = true })
		w.becomes(guest.Paused)
		w.after(25 * time.Second)
		w.check("")
		if w.status.State != guest.Paused {
			t.Errorf("the guest is %s, want paused", w.status.State)
		}
		w.after(pauseLimit)
		w.check("paused for too long")
		w.becomes(guest.Running)
		w.check("")
		w.after(silenceLimit)
		w.check("does not answer")
	})
}

func TestCommandWithTheServicesName(t *testing.T) {
	inWorld(t, func(w *world) {
		w.with(func() { w.state.Services = map[string]int{"httpd": 7} })
		w.after(2 * interval)
		const line = `[1.0] futago_exit_%s: (taskstats_exit+0x0/0x1) last=1 tgid=%d status=0 name="httpd" parent="sh"`
		w.send(w.console, line, web.Revision(), 8)
		w.send(w.console, strings.Replace(line, "status=0", "status=9", 1), web.Revision(), 9)
		w.count("exited", 0)
		w.count("killed", 0)
		w.send(w.console, line, web.Revision(), 7)
		w.count("exited", 1)
	})
}

func TestPausedUnderLibvirt(t *testing.T) {
	inWorld(t, func(w *world) {
		w.with(func() {
			w.libvirt = true
			w.suspended = true
			w.frozen = true
			w.loseQMP()
		})
		for range 60 {
			w.after(time.Second)
			w.check("")
		}
		w.with(func() { w.suspended = false })
		w.after(2 * silenceLimit)
		w.check("does not answer")
	})
}
